// The scripts of expected behaviour as a detector: etcd's, where they are beside the project, and our own.

import { existsSync } from 'node:fs';
import { bundle } from './bundle.ts';
import type { Detector } from './detector.ts';
import { runProgram } from './run-program.ts';

const folders = [process.env['OFFSHORE_CONFORMANCE'] ?? '../shared/conformance/etcd-raft', 'test/raft-script/cases'];

export const scripts: Detector = async (bug) => {
  const program = await bundle('test/raft-script/main.ts', bug);
  const { output, seconds } = await runProgram(program, folders.filter((folder) => existsSync(folder)), { secondsMax: 30 });
  const total = /(\d+) passed, (\d+) failed\s*$/.exec(output);
  if (total === null) return { kind: 'no-verdict', why: `the scripts did not finish: ${output.slice(-500)}` };
  const tried = Number(total[1]) + Number(total[2]);
  const failure = /^(?:.*\/)?([\w-]+\.txt):(\d+): (.*?) {2}\(/m.exec(output);
  if (failure === null) return { kind: 'missed', tried, seconds };
  return { kind: 'noticed', says: `${failure[1]} expects a different result from \`${failure[3]}\` at line ${failure[2]}`, tried, seconds };
};
