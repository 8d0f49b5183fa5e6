// metrics, logs, events and trace: what the shell makes of what nodes tell.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { openLog } from '../../src/observe/log.ts';
import { exchangeTable, waitedMs } from '../../src/shell/core/exchange-table.ts';
import { MemoryRemoteFiles } from '../support/memory-remote-files.ts';
import { run } from './shell-run.ts';

function world() {
  const remote = new MemoryRemoteFiles();
  let second = 0;
  const log = openLog({ node: 'tracker-1', level: 'info' }, { sink: remote.nodes.log.remembering(() => undefined), clock: { wallMs: () => (second += 1) * 1000 } });
  return { remote, log, say: (...words: string[]) => run(words, { remote, cwd: '/' }) };
}

test('metrics has a column a node, times as their mean, and says which node did not answer', async () => {
  const { say } = world();
  const { stdout, stderr, status } = await say('metrics');
  assert.is(stdout, 'METRIC                  tracker-1  seeder-1\noffshore_apply_seconds  4 x 50 ms         -\noffshore_raft_term              3         -\n');
  assert.match(stderr, 'seeder-1: Connection failed');
  assert.is(status, 1);
  assert.is((await say('metrics', '--node', 'tracker-1', '--json', '*open*')).stdout, '{"type":"metric","node":"tracker-1","name":"process_open_fds","labels":"","value":20}\n');
  assert.is((await say('metrics', '--node', 'nobody')).status, 2);
});

test('logs shows the last lines by level, oldest first; control characters in them do not reach a terminal', async () => {
  const { log, remote, say } = world();
  log.info('role.stopped', { role: 'a' });
  log.warn('tracker.unreachable', { url: 'x\x1b[2J' });
  log.info('role.stopped', { role: 'b' });
  const lines = (await say('logs', '-2', 'tracker-1')).stdout.split('\n');
  assert.match(lines[0] ?? '', /tracker-1  warn  tracker\.unreachable  url=x/);
  assert.match(lines[1] ?? '', /tracker-1  info  role\.stopped  role=b$/);
  assert.is((await say('logs', '--level', 'warn', 'tracker-1')).stdout.split('\n').length, 2);
  assert.not.match((await run(['logs', 'tracker-1'], { remote, cwd: '/', terminal: 'yes' })).stdout, '\x1b[2J');
});

test('events tells what concerns the cluster, newest first, elections by their winner, jobs included', async () => {
  const { log, remote, say } = world();
  log.info('raft.role-changed', { role: 'candidate', term: 2 });
  log.info('raft.role-changed', { role: 'leader', term: 2 });
  log.info('chunk.fetched', { chunk: 'c' });
  log.warn('seeder.state-changed', { name: 'seeder-1', state: 'down' });
  await remote.jobs.start({ kind: 'scrub' });
  const told = (await say('events', '--json')).stdout.trim().split('\n').map((line) => (JSON.parse(line) as { event: string }).event);
  assert.equal([...told].sort(), ['job.started', 'raft.role-changed', 'seeder.state-changed']);
  assert.ok(told.indexOf('seeder.state-changed') < told.indexOf('raft.role-changed'));
});

test('what concerns the cluster outlasts the noise of a node', () => {
  const { log, remote } = world();
  log.info('raft.role-changed', { role: 'leader', term: 2 });
  for (let i = 0; i < 2000; i += 1) log.info('role.stopped', { role: 'x' });
  const wanted = { level: 'debug', after: 0, limit: 5000 } as const;
  assert.is(remote.nodes.log.read({ ...wanted, scope: 'cluster' }).length, 1);
  assert.is(remote.nodes.log.read({ ...wanted, scope: 'node' }).length, 1001);
});

test('trace runs the command, keeps its output and status, and tells the time', async () => {
  const { say } = world();
  const traced = await say('trace', 'ls', '/none');
  assert.is(traced.status, 4);
  assert.match(traced.stderr, /cannot access '\/none'.*\n0 ms: 0 ms in the client, 0 ms waiting for 0 requests\n$/);
});

test('time with requests under way is counted once, however many there are; a row says where theirs went', () => {
  const exchange = { to: 'http://t', route: 'batch', bytesOut: 10, bytesIn: 20 };
  const exchanges = [{ ...exchange, beganMs: 0, endedMs: 10, nodeMs: 8, raftMs: 5 }, { ...exchange, beganMs: 5, endedMs: 20, nodeMs: 10 }, { ...exchange, beganMs: 30, endedMs: 31 }];
  assert.is(waitedMs(exchanges), 21);
  assert.equal(exchangeTable(exchanges, () => 'tracker-1')[1], ['tracker-1', 'batch', '3', '26 ms', '8 ms', '13 ms', '5 ms', '30', '60']);
});

test.run();
