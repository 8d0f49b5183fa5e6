// Tries what format levels 5 and 6 offer on a cluster that is being upgraded. Each feature must either do what it says,
// or be refused with a message that names what is missing. At the newest level, every feature must work.

import { strict as assert } from 'node:assert';
import { mkdirSync } from 'node:fs';
import { link, open, unlink } from 'node:fs/promises';
import { constants } from 'node:os';
import type { ShellHost } from '../access/shell-user.ts';
import { pause } from '../cluster/live-cluster.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';

export interface Round {
  /** Unique, and usable in the names of files and users. */
  readonly name: string;
  readonly level: 'old' | 'newest';
  /** An old leader still makes the decisions that no format level covers. */
  readonly leader: 'old' | 'new';
}

/** Resolves with a remark, if it has one. */
export type Feature = (round: Round) => Promise<string | undefined>;

const namedRefusal =
  /^.*(?:format.level|upgrade|older (?:release|program|version)|cluster (?:is open|has no secret)|closed cluster).*$/im;

/** Returns one line for each feature. A failure sets the exit code, and the other features are still tried. */
export async function tryFeatures(features: Readonly<Record<string, Feature>>, round: Round): Promise<string> {
  const lines: string[] = [];
  for (const [name, feature] of Object.entries(features)) {
    const result = await feature(round).then(
      (remark) => remark ?? 'works',
      (cause: unknown) => {
        // The first line has the command, and not what it printed.
        const refusal =
          cause instanceof assert.AssertionError ? null : namedRefusal.exec(String(cause).replace(/^.*/, ''));
        if (refusal !== null && round.level === 'old') return `refused: ${refusal[0]}`;
        process.exitCode = 1;
        return `FAILED: ${String(cause).trim().replaceAll('\n', '\n      ')}`;
      },
    );
    lines.push(`  ${name}: ${result}`);
  }
  return lines.join('\n');
}

/** These need no users, so they also apply to an open cluster. */
export function featuresOfRoot(host: ShellHost): Record<string, Feature> {
  const script = async (stdin: string): Promise<string> =>
    (await host.must(['shell', '--fail-fast'], { stdin })).stdout;

  async function withOpenFile(
    { name }: Round,
    use: (top: string, point: string, append: (text: string) => Promise<unknown>) => Promise<unknown>,
  ) {
    assert.equal(whyNoMount(), undefined);
    const [point, top] = [host.path('upgrade-mount'), `/open-${name}-${Date.now()}`];
    mkdirSync(point, { recursive: true });
    await script(`mkdir -p ${top}/folder`);
    await host.must(['mount', '--detach', point]);
    try {
      const file = await open(`${point}${top}/folder/log`, 'a');
      try {
        await use(top, point, (text) => file.write(text));
        await file.sync();
      } finally {
        await file.close().catch(() => undefined);
      }
    } finally {
      await host.run(['umount', point]);
    }
    return top;
  }

  return {
    'restore and undo': async ({ name }) => {
      const top = `/restored-${name}`;
      await script(
        `mkdir -p ${top}/deep; echo one | put - ${top}/deep/file; chown -R 7:8 ${top}; snapshot create s-${name}`,
      );
      const printed = await script(
        `rm -r ${top}; restore -q ${top} --at s-${name}; rm -r ${top}/deep; undo -q -y; cat ${top}/deep/file; stat -c %u:%g ${top}/deep/file`,
      );
      assert.match(printed, /one\n7:8\n$/);
      return undefined;
    },
    'a file that stays open on a mount is written back': async (round) => {
      await withOpenFile(round, async (top, _point, append) => {
        await append('first\n');
        for (let waits = 0; (await host.run(['cat', `${top}/folder/log`])).stdout !== 'first\n'; waits += 1) {
          assert.ok(waits < 20, 'it must be written back');
          await pause(1000);
        }
      });
      return undefined;
    },
    'an open file loses one of two names': async (round) => {
      const top = await withOpenFile(round, async (top, point, append) => {
        await append('first\n');
        await link(`${point}${top}/folder/log`, `${point}${top}/other`);
        await unlink(`${point}${top}/folder/log`);
        await append('second\n');
      });
      assert.equal(await script(`cat ${top}/other`), 'first\nsecond\n');
      return undefined;
    },
    "another client moves an open file's folder": async (round) => {
      const top = await withOpenFile(round, async (top, _point, append) => {
        await append('first\n');
        await script(`mv ${top}/folder ${top}/moved`);
        await append('second\n');
      }).catch((error: NodeJS.ErrnoException) => {
        if (round.leader === 'new' || error.errno !== -constants.errno.ESTALE) throw error;
      });
      if (top === undefined) return 'fsync reports ESTALE, because the old leader cannot find a file by its inode';
      assert.equal(await script(`cat ${top}/moved/log`), 'first\nsecond\n');
      return undefined;
    },
  };
}
