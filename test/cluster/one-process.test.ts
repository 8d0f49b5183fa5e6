// Machines that each run a tracker, a seeder and optionally a gateway in a single process.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Machines, names, rolesOf } from './machines.ts';

test('three processes with a tracker and a seeder each form a cluster that survives the loss of one process', async () => {
  await Machines.use(async (machines) => {
    const started = names.map((name) =>
      machines.start(name, name === 'pc1' ? 'tracker,seeder,gateway' : 'seeder,tracker'),
    );
    await machines.untilSeeders();
    await machines.must(['put', '-', '/before'], { stdin: 'b'.repeat(300_000) });

    started[1]?.kill('SIGKILL');
    await machines.must(['put', '-', '/meanwhile'], { stdin: 'm'.repeat(300_000) });
    assert.is((await machines.must(['cat', '/before'])).stdout.length, 300_000);
    machines.start('pc2', 'tracker,seeder');
    await machines.untilHealthy();

    assert.is((await machines.must(['cat', '/meanwhile'])).stdout.length, 300_000);
  });
});

test('each role has its own port and metrics, and SIGTERM stops the roles in order and exits with 0', async () => {
  await Machines.use(async (machines) => {
    const started = names.map((name) => machines.start(name, 'tracker,seeder,gateway'));
    await machines.untilSeeders();
    const { stdout: advice } = await machines.must(['secure']);
    for (const name of names) assert.match(advice, `${name}: ${machines.dataOf(name)}/tracker/secrets/1\n`);
    const port = machines.portOf('pc1');
    for (const [at, role] of ['tracker', 'seeder', 'gateway'].entries()) {
      await machines.must(['health', '--url', `http://127.0.0.1:${port + at}`, '--timeout', '60s']);
      const metrics = await (await fetch(`http://127.0.0.1:${port + at}/metrics`)).text();
      assert.match(metrics, `offshore_ready{role="${role}"} 1`);
      assert.is(metrics.match(/^offshore_ready\{/gm)?.length, 1, 'one role');
      assert.is(metrics.includes('offshore_raft_term'), role === 'tracker');
    }

    const lines = (await machines.must(['logs', '--json', '-n', '1000', 'pc1'])).stdout.trimEnd().split('\n');
    const listening = lines.filter((line) => line.includes('"role.listening"'));
    assert.is(listening.length, 2, 'one event each for the tracker and the seeder');
    assert.is(lines.filter((line) => line.includes('"process.started"')).length, 1);

    const { leader } = await machines.status();
    const machine = started.find((each) => each.name === leader);
    assert.ok(machine !== undefined);

    machine.kill('SIGTERM');
    const exit = await machine.ended;

    assert.equal(exit, { code: 0, signal: null }, JSON.stringify(machine.log().slice(-5)));
    assert.equal(rolesOf(machine, 'role.stopped'), ['gateway', 'seeder', 'tracker']);
    // The seeder entered maintenance while its tracker was still the leader. The tracker then transferred leadership.
    const after = await machines.status();
    assert.is(after.seeders.find((each) => each.name === leader)?.state, 'maintenance');
    assert.is.not(after.leader, leader);
  });
});

test.run();
