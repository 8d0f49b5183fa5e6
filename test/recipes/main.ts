// `npm run prove -- recipes`: runs the commands of the operator's manual, taken from the pages themselves, on closed
// clusters. The machines are made of namespaces. A complete run also fails if a recipe was neither run nor skipped
// with a reason.

import { text, toldOptions } from '../support/told-options.ts';
import { inIsolatedNetwork } from '../three-pcs/isolated-network.ts';
import { gateway, users } from './access.ts';
import { backups, oldBackup } from './backups.ts';
import { createCluster } from './cluster.ts';
import { closing, local, severalRoles, systemd } from './installations.ts';
import { Manual } from './manual.ts';
import { monitoring } from './monitoring.ts';
import { seeders, trackers } from './nodes.ts';
import { Site } from './site.ts';

const program = 'dist/offshore';
const pages = ['docs/operations.md', 'docs/security.md', 'docs/repair.md'];
/** These run in this order on one cluster, which is created again after a failure. The others get fresh machines. */
const onSharedCluster = { backups, gateway, monitoring, 'old-backup': oldBackup, trackers, users, seeders };
const scenarios: Readonly<Record<string, (site: Site) => Promise<void>>> = {
  ...onSharedCluster,
  systemd: (site) => systemd(site, { from, to: program }),
  'several-roles': severalRoles,
  closing,
  local,
};

const { names, from } = toldOptions(
  {
    name: 'recipes',
    about: `Runs the commands of ${pages.join(', ')}. Needs root, curl and jq; uses prometheus and nginx.`,
    names: Object.keys(scenarios),
  },
  { from: text(program, 'the dist/offshore from which the scenario systemd upgrades') },
);

await inIsolatedNetwork(async (directory) => {
  const manual = new Manual(pages);
  const site = new Site(manual, directory);
  const failures: string[] = [];
  let hasCluster = false;
  for (const name of names) {
    process.stdout.write(`${new Date().toISOString().slice(11, 19)}  ${name}\n`);
    try {
      const isShared = name in onSharedCluster;
      if (!isShared || !hasCluster) await site.reset(program);
      if (isShared && !hasCluster) await createCluster(site);
      await scenarios[name]?.(site);
      hasCluster = isShared;
    } catch (error) {
      hasCluster = false;
      process.stdout.write(`${String(error)}\n${await site.logs()}`);
      failures.push(`scenario ${name}`);
    }
  }
  if (names.length === Object.keys(scenarios).length) {
    manual.skip(manual.inlineMatching(/^docker/), 'needs a container engine; see ./scripts/test-compose');
    manual.skip(manual.inlineMatching(/^offshore backup refill$/), 'needs an off-site backup; see test/backup/');
    manual.skip(
      manual.inlineMatching(/^offshore machine$/),
      'needs machines of serve; see test/recovery/machines.test.ts',
    );
    failures.push(...manual.untested().map((recipe) => `${recipe.source}: not run: ${recipe.text}`));
  }
  const report = [
    ...[...manual.skipped].map(
      ([recipe, reason]) => `SKIPPED: ${recipe.source}: ${recipe.text.split('\n')[0]}: ${reason}`,
    ),
    ...failures.map((failure) => `FAILED: ${failure}`),
    `${manual.passed.size} passed, ${failures.length} failed, ${manual.skipped.size} skipped`,
  ].join('\n');
  if (failures.length > 0) throw new Error(report);
  process.stdout.write(`${report}\n`);
});
