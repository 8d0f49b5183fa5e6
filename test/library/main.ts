// `npm run prove -- library` streams a large file through the installed package, from strict TypeScript and from CommonJS.
// The leader is killed during each upload and each download.

import { createInterface } from 'node:readline';
import * as assert from 'uvu/assert';
import { withCluster } from '../cluster/live-cluster.ts';
import { toldOptions } from '../support/told-options.ts';
import { installLibrary } from './consumer.ts';

toldOptions({ name: 'library', about: 'Streams 2 GB through the installed library while the leader is killed.' }, {});

const source = `import { createHash, randomBytes } from 'node:crypto';
import { pipeline } from 'node:stream/promises';
import { connect } from 'offshore';

connect().then(async (fs) => {
  const [written, read] = [createHash('sha1'), createHash('sha1')];
  await pipeline(async function* () {
    for (let megabytes = 0; megabytes < 2000; megabytes += 1) {
      if (megabytes === 1000) console.log('kill');
      const part = randomBytes(1e6);
      written.update(part);
      yield part;
    }
  }, fs.createWriteStream('/large'));
  let bytes = 0;
  for await (const part of fs.createReadStream('/large')) {
    if (bytes === 0) console.log('kill');
    bytes += part.length;
    read.update(part);
  }
  const isEqual = written.digest().equals(read.digest());
  console.log(JSON.stringify({ bytes, isEqual, peakMiB: Math.ceil(process.resourceUsage().maxRSS / 1024) }));
});`;

void withCluster({}, async (cluster) => {
  const project = await installLibrary(cluster);
  project.write('typescript.mts', source);
  project.write('commonjs.cjs', source.replaceAll(/^import (.*) from (.*);/gm, 'const $1 = require($2);'));
  await project.compile('typescript.mts');
  for (const program of ['typescript.mjs', 'commonjs.cjs']) {
    const running = project.node(program);
    for await (const line of createInterface(running.child.stdout as NodeJS.ReadableStream)) {
      if (line !== 'kill') continue;
      const leader = await cluster.leader();
      assert.is((await cluster.cluster('kill', leader)).code, 0);
      assert.is(running.child.exitCode, null, 'the program must still be running');
      assert.is((await cluster.cluster('start', leader)).code, 0);
    }
    const { stdout, stderr } = await running;
    const { bytes, isEqual, peakMiB } = JSON.parse(stdout.replaceAll('kill\n', ''));
    assert.equal([bytes, isEqual, stderr], [2e9, true, '']);
    process.stdout.write(
      `${program}: 2 GB stored and read back in ${peakMiB} MiB, with two leaders killed; it exited by itself\n`,
    );
    assert.ok(peakMiB <= 300, 'it must stay within 300 MiB');
  }
});
