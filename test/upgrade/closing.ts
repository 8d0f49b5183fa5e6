// Converts an open cluster to a closed one under load, node by node as described in docs/security.md, and then reopens
// it. No command of the background workload may fail.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { BackgroundWorkload, type Offshore } from './background-workload.ts';

export interface ClosingDeps {
  /** The data directory of the cluster. */
  readonly dir: string;
  readonly offshore: Offshore;
  /** A client on another machine that never receives a key. */
  readonly keyless: Offshore;
  readonly say: (line: string) => void;
}

export async function closeAndOpen({ dir, offshore, keyless, say }: ClosingDeps): Promise<void> {
  const restart = async (node: string, file: string, text: string): Promise<void> => {
    mkdirSync(join(dir, node, file, '..'), { recursive: true });
    writeFileSync(join(dir, node, file), text);
    for (const verb of ['stop', 'start']) await offshore(['cluster', verb, node, '--dir', dir]);
    await offshore(['repair', '--wait', '--quiet', '--timeout', '180s']);
  };
  const outcome = (running: Promise<string>): Promise<string> => running.catch(String);
  const work = new BackgroundWorkload('closing', offshore, { tries: 1 });
  work.start();
  try {
    assert.match(await outcome(offshore(['status'])), /^OPEN/);
    const secret = await offshore(['secret', 'make']);
    for (const tracker of ['tracker-1', 'tracker-2', 'tracker-3']) await restart(tracker, 'secrets/1', secret);
    while (!(await offshore(['secure'])).includes('offshore login'));
    await offshore(['login'], secret);
    assert.match(await outcome(offshore(['secure', 'on', '--yes'])), /ended with .*seeder-1/s);
    const nodes = [
      ['seeder', 'seeder-1'],
      ['seeder', 'seeder-2'],
      ['seeder', 'seeder-3'],
      ['gateway', 'gateway-1'],
    ] as const;
    // In the older release, `cluster up` did not start a gateway.
    await offshore(['cluster', 'up', '--detach', '--s3', '0', '--dir', dir]);
    let link = '';
    while (!link.startsWith('http')) link = (await outcome(offshore(['share', '/work-closing']))).trim();
    for (const [role, node] of nodes) await restart(node, 'invitation', await offshore(['invite', role, node]));
    await keyless(['put', '-', '/while-open'], 'x'.repeat(100_000));
    assert.is((await fetch(link)).status, 200);
    await offshore(['secure', 'on', '--yes']);
    assert.match(await outcome(keyless(['cat', '/while-open'])), /ended with 6/);
    assert.is((await fetch(link)).status, 410);
    assert.is(await (await fetch((await offshore(['share', '/while-open'])).trim())).text(), 'x'.repeat(100_000));
    say('closed node by node: a client without a key is refused, and old links are revoked');
    await offshore(['secure', 'off', '--yes']);
    await keyless(['put', '-', '/open-again'], 'y'.repeat(100_000));
    assert.is((await keyless(['cat', '/while-open', '/open-again'])).length, 200_000);
  } finally {
    await work.stop();
  }
  say(`reopened; all background writes are intact: ${await work.check(offshore)}`);
}
