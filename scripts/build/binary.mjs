// `npm run build:binary`: dist/offshore-linux-x64, the whole program in one file that needs no Node.js, and the hashes of what is to be
// published. The same bundle as dist/offshore, inside of the Node.js that packaging/runtime names.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from '../../build.mjs';
import { root } from '../source-files.mjs';
import { kubernetesBundleName } from './kubernetes.mjs';
import { binaryLauncher, compiledForm } from './launcher.mjs';
import { licenceText } from './licences.mjs';
import { installedRuntime, putProgramInto, withoutSymbols } from './runtime.mjs';
import { thumbnailerBundleName } from './thumbnailer.mjs';

const dist = join(root, 'dist');
const name = 'offshore-linux-x64';
const work = join(root, `.build/binary-${process.pid}`);
process.once('exit', () => rmSync(work, { recursive: true, force: true }));

mkdirSync(work, { recursive: true });
const runtime = installedRuntime();
const { addons: bySystem, bundle, inputs, others } = await build();
const addons = Object.values(bySystem).flatMap((names) => names['linux-x64'] ?? []);
const assets = [...addons, kubernetesBundleName, thumbnailerBundleName];
for (const file of [...assets, bundle]) copyFileSync(join(dist, file), join(work, file));
const node = write('node', withoutSymbols(readFileSync(runtime.executable)), 0o755);
write('launcher.cjs', binaryLauncher);
write('compiled', compiledForm({ folder: work, bundle, node }));
write('LICENCES.txt', licenceText(inputs, [...others, runtime.part]));
// Names without folders: errors show them.
write('config.json', JSON.stringify({
  main: 'launcher.cjs',
  output: 'program',
  disableExperimentalSEAWarning: true,
  // Its own form would hold what is compiled before anything ran, which is little.
  useCodeCache: false,
  assets: { bundle, compiled: 'compiled', ...Object.fromEntries(assets.map((file) => [file, file])), 'LICENCES.txt': 'LICENCES.txt' },
}));
const { status, stdout, stderr } = spawnSync(node, ['--experimental-sea-config', 'config.json'], { cwd: work, encoding: 'utf8' });
if (status !== 0) throw new Error(`Node.js could not build the single executable: ${stdout}${stderr}`);
await putProgramInto(node, readFileSync(join(work, 'program')));
renameSync(node, join(dist, name));
const hash = createHash('sha256').update(readFileSync(join(dist, name))).digest('hex');
writeFileSync(join(dist, 'SHA256SUMS'), `${hash}  ${name}\n`);
process.stdout.write(`dist/${name}  ${hash}\n`);

function write(file, content, mode = 0o644) {
  const path = join(work, file);
  writeFileSync(path, content, { mode });
  return path;
}
