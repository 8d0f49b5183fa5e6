// Runs the manual's commands as root on a disposable machine with a closed cluster, and checks exit codes and effects.
// The machine has its own file system and no route out, so examples can use any path, port or address.

import { missingProgram } from '../support/skip.ts';
import { Machine } from '../three-pcs/home-network.ts';
import type { PageCommand } from './page-commands.ts';
import { type Scenario, scenarios } from './scenarios.ts';

type Result = 'passed' | 'failed' | 'skipped';
export type Counts = Record<Result, number>;

/** The commands of a block run in order, and each block starts with the files of fixture.sh. */
export async function runCommands(
  blocks: readonly (readonly PageCommand[])[],
  { folder, verbose }: { readonly folder: string; readonly verbose: boolean },
): Promise<Counts> {
  const machine = new Machine('tour', '192.168.1.10', folder);
  await machine.powerOn();
  await machine.must(withFixture('prepare_machine'));
  const counts = { passed: 0, failed: 0, skipped: 0 };
  for (const block of blocks) {
    for (const result of await runBlock(machine, block, { verbose })) counts[result] += 1;
  }
  return counts;
}

async function runBlock(
  machine: Machine,
  block: readonly PageCommand[],
  { verbose }: { readonly verbose: boolean },
): Promise<Result[]> {
  await machine.must(withFixture('reset_files'));
  const results: Result[] = [];
  for (const { location, text } of block) {
    const scenario = scenarios[text] ?? {};
    const skip = scenario.skip ?? (scenario.program && missingProgram(scenario.program)?.reason);
    const execution = skip === undefined ? await machine.run(withFixture(toScript(text, scenario))) : undefined;
    const result = execution === undefined ? 'skipped' : execution.code === 0 ? 'passed' : 'failed';
    results.push(result);
    if (verbose || result !== 'passed') {
      const report = `${result.toUpperCase()} ${location}: ${text}\n${execution?.text ?? `  ${skip}`}`;
      process.stdout.write(`${report.trimEnd()}\n`);
    }
  }
  return results;
}

function toScript(text: string, { before = '', after = '', exit = 0, ...scenario }: Scenario): string {
  const line = scenario.placeholder === undefined ? text : text.replace(scenario.placeholder, '$VALUE');
  const isForSystemShell = /^(aws|curl) |\boffshore /.test(line);
  const shell = scenario.shell ?? (isForSystemShell ? 'bash -o pipefail' : 'offshore --allow-local-shell shell');
  let command = `${shell} -c ${quote(line)}`;
  if (scenario.typed !== undefined) command = `script -qec ${quote(command)} /dev/null <<< "${scenario.typed}"`;
  if (scenario.until !== undefined) command = `run_until ${quote(command)} ${quote(scenario.until)}`;
  // These only read, and give each node a fixed 3 s, which an overloaded machine can exceed.
  if (/^(logs|metrics|events|top|ping) /.test(line)) command = `retry ${command}`;
  return `cd ~/tour
export VALUE
${before}
status=0
${command} > ~/output || status=$?
cat ~/output
[ $status = ${exit} ] || { echo "exit code $status, expected ${exit}"; exit 1; }
${after}`;
}

function withFixture(script: string): string {
  const prelude = `trap 'echo "failed: $BASH_COMMAND"' ERR; source "$REPOSITORY/test/tour/fixture.sh"`;
  return `REPOSITORY=${quote(process.cwd())} timeout -v 10m bash -eEc ${quote(`${prelude}\n${script}`)}`;
}

function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
