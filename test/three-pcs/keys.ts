// Checks that the cluster of docs/three-pcs.md refuses machines without a valid key, and follows the page's
// instructions for revoking keys.

import { shellWord } from '../../src/base/shell-word.ts';
import type { Machine } from './home-network.ts';

const accessDeniedCode = 6;

export async function checkKeylessRefused(machine: Machine, addresses: readonly string[]): Promise<void> {
  for (const address of addresses)
    for (const command of ['ls /', 'cat /home/family/first.txt', 'mkdir /new', 'mount "$(mktemp -d)"'])
      await mustBeRefused(machine, `timeout 60 offshore --tracker http://${address}:7000 ${command}`);
}

export async function savedKey(machine: Machine): Promise<string> {
  return (await machine.must('cat .config/offshore/clusters/*')).trim();
}

export async function revokeReplacedKey(pcs: readonly [Machine, ...Machine[]], oldKey: string): Promise<void> {
  const [pc] = pcs;
  const inUse = (await Promise.all(pcs.map((each) => each.must('offshore whoami -v')))).join('');
  const unused = idsNamed('debian', await pc.must('offshore key ls')).filter((id) => !inUse.includes(id));
  await pc.must(`offshore key remove ${unused.join(' ')}`);
  await mustBeRefused(pc, `OFFSHORE_KEY=${shellWord(oldKey)} offshore ls /`);
}

export async function revokeLaptopKey({ pc, laptop }: Readonly<Record<'pc' | 'laptop', Machine>>): Promise<void> {
  await laptop.must('offshore ls /home/family');
  await mustBeRefused(laptop, 'offshore user add guest');
  const ids = idsNamed('laptop', await pc.must('offshore key ls --user family'));
  await pc.must(`offshore key remove ${ids.join(' ')}`);
  await mustBeRefused(laptop, 'offshore ls /home/family');
}

function idsNamed(name: string, table: string): readonly string[] {
  const rows = table.split('\n').map((line) => line.trim().split(/\s+/));
  return rows.flatMap(([id = '', ...cells]) => (cells.includes(name) ? [id] : []));
}

async function mustBeRefused(machine: Machine, command: string): Promise<void> {
  const { code, text } = await machine.run(command);
  if (code !== accessDeniedCode)
    throw new Error(`${machine.name}: ${command} must be refused, but exits ${code}:\n${text}`);
}
