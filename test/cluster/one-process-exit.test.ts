// Processes with several roles: the failures that make them exit, and the migration from one process per node.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HandStarted } from '../support/hand-started.ts';
import { requireProgram, skip } from '../support/skip.ts';
import { until, untilWhole } from './cluster-status.ts';
import { withCluster } from './live-cluster.ts';
import { Machines, names, rolesOf } from './machines.ts';

test('when one role fails, the process logs the reason and exits', async () => {
  await Machines.use(async (machines) => {
    const first = machines.start('pc1', 'tracker,seeder');
    await first.until('role.listening');
    // The gateway is given the port on which the first process's tracker already listens.
    const second = new HandStarted('second', [
      '--role=tracker,gateway',
      '--id=pc1',
      `--listen=127.0.0.1:${machines.portOf('pc2')}`,
      `--gateway-listen=127.0.0.1:${machines.portOf('pc1')}`,
      `--peers=pc1=http://127.0.0.1:${machines.portOf('pc2')}`,
      `--data=${machines.dataOf('pc2')}`,
    ]);
    try {
      assert.equal(await second.ended, { code: 2, signal: null });
      const failure = second.log().find((line) => line.event === 'role.failed');
      assert.is(failure?.['role'], 'gateway');
      assert.match(String(failure?.['error']), 'the port is already in use');
    } finally {
      await second.end();
    }
  });
});

test("a tracker's disk error stops the whole process, even though its seeder is healthy", async () => {
  requireProgram('strace');
  // If strace can attach, it runs until `timeout` stops it, and the exit code is 124.
  const probe = 'sleep 60 & timeout 1 strace -p $!; status=$?; kill -9 $!; wait; exit $status';
  if (spawnSync('sh', ['-c', probe], { stdio: 'ignore' }).status !== 124) skip('privilege', 'ptrace is not permitted');
  await Machines.use(async (machines) => {
    const started = names.map((name) => machines.start(name, 'tracker,seeder'));
    await machines.untilSeeders();
    const [, machine] = started;
    assert.ok(machine !== undefined);

    const directory = `${machines.dataOf('pc2')}/tracker`;
    const onlyTracker = readdirSync(directory, { recursive: true, encoding: 'utf8' }).flatMap((file) => [
      '-P',
      `${directory}/${file}`,
    ]);
    const tracer = spawn(
      'strace',
      [
        '-f',
        '-qq',
        '-o',
        '/dev/null',
        '-p',
        String(machine.pid),
        '-e',
        'trace=fsync,fdatasync',
        '-e',
        'inject=fsync,fdatasync:error=EIO',
        ...onlyTracker,
      ],
      { stdio: 'ignore' },
    );
    const traced = once(tracer, 'close');
    for (let file = 0; machine.running && file < 50; file += 1)
      await machines.run(['put', '-', `/file-${file}`], { stdin: 'x' });
    const { code } = await machine.ended;
    await traced;

    assert.ok(code !== 0 && code !== null, `exit ${code}`);
    assert.equal(rolesOf(machine, 'role.failed'), ['tracker']);
    await machines.must(['put', '-', '/after'], { stdin: 'x' });
  });
});

test('separate trackers and seeders can be merged into shared processes, and keep their data, names and addresses', async () => {
  await withCluster({ shell: 'in-process' }, async (cluster) => {
    await cluster.must(['put', '-', '/old'], { stdin: 'o'.repeat(300_000) });
    await untilWhole(cluster);
    const peers = [1, 2, 3].map((n) => `tracker-${n}=${cluster.url(`tracker-${n}`)}`).join(',');
    const started: HandStarted[] = [];
    try {
      // The third pair stays separate, to check that both arrangements work in one cluster.
      for (const n of [1, 2]) {
        const [tracker, seeder] = [`tracker-${n}`, `seeder-${n}`];
        const stopped = await cluster.cluster('stop', seeder, tracker);
        assert.is(stopped.code, 0, stopped.stderr);
        const machine = new HandStarted(`pc${n}`, [
          '--role=tracker,seeder',
          `--peers=${peers}`,
          ...[tracker, seeder].flatMap((name) => {
            const role = name.replace(/-\d$/, '');
            return [
              `--${role}-id=${name}`,
              `--${role}-listen=${new URL(cluster.url(name)).host}`,
              `--${role}-data=${cluster.dir}/${name}`,
            ];
          }),
          `--seeder-host=${seeder}`,
        ]);
        started.push(machine);
        await until(`${seeder} is back`, 60, async () => {
          const { code, stdout } = await cluster.run(['repair', '--wait']);
          return code === 0 || stdout;
        });
      }
      assert.is((await cluster.must(['cat', '/old'])).stdout.length, 300_000);
      assert.match((await cluster.must(['status'])).stdout, /^OK/);
    } finally {
      for (const each of started) await each.end();
    }
  });
});

test.run();
