// A write of the tracker that finds no space, although the disk has some again when the failure is noticed.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ServedCluster } from '../serve/served-cluster.ts';
import { requireProgram, skip } from '../support/skip.ts';

test('serve starts its roles again, and the write succeeds', async () => {
  requireProgram('strace');
  const cluster = await ServedCluster.up();
  try {
    const { child } = cluster.machine().process;
    const folder = `${cluster.path('pc1')}/tracker/raft-log`;
    const files = readdirSync(folder).flatMap((name) => ['-P', `${folder}/${name}`]);
    const inject = ['-e', 'trace=write,pwrite64,pwritev', '-e', 'inject=write,pwrite64,pwritev:error=ENOSPC'];
    const strace = spawn('strace', ['-f', ...files, ...inject, '-p', String(child.pid)]);
    const ended = once(strace, 'exit');
    let traced = '';
    strace.stderr.on('data', (text) => {
      traced += text;
      if (traced.includes('INJECTED')) strace.kill();
    });
    await once(strace.stderr, 'data');
    if (!traced.includes('attached')) skip('privilege', 'needs ptrace');
    await cluster.must(['put', '-', '/file', '--timeout=200s'], { stdin: 'kept' });
    await ended;
    assert.match(traced, 'INJECTED');
    assert.equal([child.exitCode, (await cluster.must(['cat', '/file'])).stdout], [null, 'kept']);
  } finally {
    await cluster.down();
  }
});

test.run();
