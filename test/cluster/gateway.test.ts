// Files by links, from end to end: `share` in a process, a gateway in another, and curl on the other side.

import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { truncate } from 'node:fs/promises';
import { promisify } from 'node:util';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { requireProgram } from '../support/skip.ts';
import { hashFile, withCluster, writeRandomFile } from './live-cluster.ts';

const runFile = promisify(execFile);

async function curl(...args: readonly string[]): Promise<string> {
  requireProgram('curl');
  return (await runFile('curl', ['--silent', '--show-error', ...args])).stdout;
}

test('somebody with curl and a link gets a file, in parts too, and sends one; nobody else does, and no log has the link', async () => {
  await withCluster({ trackers: 1, seeders: 1, gateways: 1, shell: 'in-process' }, async (cluster) => {
    // More than two chunks.
    const hash = await writeRandomFile(cluster.path('film'), 9 * 1024 * 1024 + 7);
    await cluster.must(['put', cluster.path('film'), '/film.mp4']);
    const share = async (...words: readonly string[]): Promise<string> => (await cluster.must(['share', ...words])).stdout.trim();

    const link = await share('/film.mp4');
    assert.ok(link.startsWith(`${cluster.url('gateway-1')}/shared/`), link);
    await curl('--output', cluster.path('got'), link);
    assert.is(await hashFile(cluster.path('got')), hash);
    // A download that broke off goes on from where it was.
    await truncate(cluster.path('got'), 5_000_000);
    await curl('--continue-at', '-', '--output', cluster.path('got'), link);
    assert.is(await hashFile(cluster.path('got')), hash);

    const upload = await share('--method', 'PUT', '/back.mp4');
    const status = ['--output', '/dev/null', '--write-out', '%{http_code}'];
    // There is no beginning that the rest could be put behind.
    assert.is(await curl('--continue-at', '5000000', '--upload-file', cluster.path('film'), ...status, upload), '400');
    assert.is(await curl('--upload-file', cluster.path('film'), ...status, upload), '201');
    assert.is(await curl('--upload-file', cluster.path('film'), ...status, upload), '410');
    await cluster.must(['cmp', '/film.mp4', '/back.mp4']);

    const short = await share('--expires', '1ms', '/film.mp4');
    assert.is(await curl(...status, short), '410');
    assert.is(await curl(...status, link.replace(/.{8}\/film/, 'AAAAAAAA/film')), '403');
    await cluster.must(['share', '--revoke-all', '--yes']);
    assert.is(await curl(...status, link), '410');

    const token = link.split('/')[4] ?? '';
    for (const node of ['tracker-1', 'seeder-1', 'gateway-1']) assert.not(readFileSync(`${cluster.dir}/logs/${node}.log`, 'utf8').includes(token), node);
    assert.is((await cluster.cluster('stop', 'gateway-1')).code, 0);
  });
});

test.run();
