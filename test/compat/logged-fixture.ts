// A tracker backup with a body that was still in the log, with the cluster's secret and the disks of its seeders.

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { withCluster } from '../cluster/live-cluster.ts';
import { S3User } from '../s3/s3-user.ts';

export const loggedArchive = 'logged.tar.gz';
export const loggedPath = '/s3/logged/body';
export const loggedBody = Array.from({ length: 1000 }, (_, number) => `${number}\n`).join('');

export function writeLoggedFixture(fixture: string): Promise<void> {
  return withCluster({ s3: 1, capacity: '256M', shell: 'in-process' }, async (cluster) => {
    const seeders = ['seeder-1', 'seeder-2', 'seeder-3'];
    const user = await S3User.add(cluster, 'anna');
    await user.must('PUT', '/logged');
    await user.must('PUT', '/logged/body', { body: loggedBody });
    await cluster.cluster('kill', ...seeders);
    await cluster.must(['tracker', 'backup', `${cluster.dir}/state.backup`]);
    assert.ok(readFileSync(`${cluster.dir}/state.backup`).includes(loggedBody), 'the body was moved early: try again');
    const options = ['--create', '--gzip', '--owner=0', '--group=0', '--exclude=LOG*'];
    const paths = ['state.backup', 'tracker-1/secrets', ...seeders];
    execFileSync('tar', [...options, `--file=${fixture}/${loggedArchive}`, ...paths], { cwd: cluster.dir });
  });
}
