// `npm run prove -- folders [PART…]` syncs a folder between two laptops of an ordinary user. Requires root.

import { pathOfProgram } from '../../support/installed.ts';
import { toldOptions, whole, wrongUse } from '../../support/told-options.ts';
import { inIsolatedNetwork } from '../../three-pcs/isolated-network.ts';
import { proveKills, proveSetback } from './bad-days.ts';
import { proveEditors, proveFoldingDisk, proveTraps } from './everyday.ts';
import { createLaptopNetwork, Home } from './home.ts';
import { proveDelta, proveFirstSync, proveManyFiles, proveScans } from './speed.ts';

type Options = { readonly kills: number; readonly rounds: number };

/** Each with the programs that it requires. */
const parts: Record<
  string,
  readonly [prove: (home: Home, options: Options) => Promise<string>, ...programs: string[]]
> = {
  traps: [proveTraps],
  editors: [proveEditors, 'soffice', 'vim', 'git', 'unzip'],
  'folding-disk': [proveFoldingDisk, 'mkfs.exfat', 'mount.exfat-fuse'],
  kills: [(home, { kills }) => proveKills(home, kills)],
  restored: [(home) => proveSetback(home, 'restored')],
  recovered: [(home) => proveSetback(home, 'recovered')],
  small: [(home, { rounds }) => proveFirstSync(home, 'small', rounds), 'syncthing', 'curl'],
  large: [(home, { rounds }) => proveFirstSync(home, 'large', rounds), 'syncthing', 'curl'],
  delta: [proveDelta],
  many: [proveManyFiles],
  scans: [proveScans],
};

const options = toldOptions(
  { name: 'folders', names: Object.keys(parts), about: 'Syncs a folder between two laptops in network namespaces.' },
  { kills: whole(200, 'kills: the number of SIGKILLs'), rounds: whole(3, 'small, large: the turns of each program') },
);
const chosen = Object.entries(parts).filter(([name]) => options.names.includes(name));
const missing = chosen.flatMap(([, [, ...programs]]) => programs).filter((name) => !pathOfProgram(name));
if (missing.length > 0) wrongUse('folders', `these programs are required: ${missing.join(', ')}`);

await inIsolatedNetwork(async () => {
  createLaptopNetwork();
  let failed = 0;
  for (const [name, [prove]] of chosen) {
    await using home = new Home();
    try {
      await home.start();
      process.stdout.write(`ok ${name}: ${await prove(home, options)}\n`);
    } catch (error) {
      process.stdout.write(`FAILED ${name}: ${(error as Error).message}\n`);
      failed += 1;
    }
  }
  const summary = `${chosen.length - failed} passed, ${failed} failed`;
  if (failed > 0) throw new Error(summary);
  process.stdout.write(`${summary}\n`);
});
