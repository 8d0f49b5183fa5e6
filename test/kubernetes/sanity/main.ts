// `npm run prove -- csi-sanity` runs kubernetes-csi/csi-test against the driver, with a real cluster and real mounts. A
// test may be skipped only for a capability that the driver does not announce.

import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { withCluster } from '../../cluster/live-cluster.ts';
import { toldOptions } from '../../support/told-options.ts';
import { Driver } from '../driver.ts';

toldOptions({ name: 'csi-sanity', about: 'Runs csi-sanity, which must be in PATH. Requires root and /dev/fuse.' }, {});

const unannounced =
  /GetCapacity|ListVolumes|ListSnapshots|GetSnapshot|Controller ?(Publish|Unpublish)|Modify|Node(Stage|Unstage|Expand)|GroupController|SnapshotMetadata|Health|ACCESSIBILITY_CONSTRAINTS/i;

await withCluster({}, async (cluster) => {
  await using driver = new Driver(cluster);
  await driver.startController();
  const node = await driver.startNode('node');
  const output = await node.bash(
    `csi-sanity --csi.endpoint=unix://${node.socket} --csi.controllerendpoint=unix://${driver.socket} --csi.mountdir=$PWD/targets --csi.stagingdir=$PWD/staging --ginkgo.no-color --ginkgo.json-report=report.json`,
  );
  assert.ok(output.includes('SUCCESS!'), output);
  console.log(output.slice(output.lastIndexOf('\nRan ') + 1));
  const skips = new Map<string, number>();
  for (const { State, Failure, ContainerHierarchyTexts } of JSON.parse(
    readFileSync(`${node.folder}/report.json`, 'utf8'),
  )[0].SpecReports) {
    if (State === 'passed') continue;
    const reason = `${ContainerHierarchyTexts.at(-1)}: ${Failure?.Message ?? State}`;
    skips.set(reason, (skips.get(reason) ?? 0) + 1);
  }
  for (const [reason, count] of skips) console.log(`${count} skipped in ${reason}`);
  assert.equal(
    [...skips.keys()].filter((reason) => !unannounced.test(reason)),
    [],
  );
  console.log('no skip concerns an announced capability');
});
