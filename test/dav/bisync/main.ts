// `npm run prove -- bisync` follows the recipe for two-way sync in docs/mac-and-windows.md over HTTPS, and checks each
// row of its table. Requires curl, jq, and rclone 1.66 or later, which conda-forge has.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { ShellUser } from '../../access/shell-user.ts';
import { ServedCluster } from '../../serve/served-cluster.ts';
import { toldOptions } from '../../support/told-options.ts';
import { readFences } from '../../three-pcs/page-blocks.ts';

toldOptions({ name: 'bisync', about: 'Runs the recipe for two-way sync with rclone.' }, {});

const page = readFileSync('docs/mac-and-windows.md', 'utf8');
const variants = {
  'with checksums': page,
  'for large folders': page.replace('vendor=owncloud', 'vendor=rclone').replaceAll(' --download-hash', ''),
};

for (const [variant, recipe] of Object.entries(variants)) {
  process.stdout.write(`${variant}:\n`);
  const cluster = await ServedCluster.up();
  try {
    const anna = await ShellUser.add(cluster, 'anna');
    const { id, secret } = JSON.parse(
      (await anna.must(['key', 'add', 'rclone', '--webdav', '--path', '/home/anna', '--json'])).stdout,
    );
    const recipes = readFences(recipe).map(({ tags: [name], text }) => [
      `recipe_${name}`,
      text
        .replace(':7001', `:${cluster.basePort + 1}`)
        .replace(
          'url=URL user=NAME pass=PASSWORD',
          `url=${cluster.gatewayUrl().replace('http:', 'https:')}/dav/home/anna user=${id} pass=${secret}`,
        ),
    ]);
    const env = {
      ...anna.env,
      ...Object.fromEntries(recipes),
      PATH: `${resolve('dist')}:${process.env['PATH']}`,
      HOME: cluster.path(''),
      OFFSHORE_TRACKER: cluster.trackerUrls.join(),
    };
    process.exitCode ||=
      spawnSync('bash', [resolve('test/dav/bisync/edits.sh')], { cwd: env.HOME, env, stdio: 'inherit' }).status ?? 1;
  } finally {
    await cluster.down();
  }
}
