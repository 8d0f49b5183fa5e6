// The entry point of the commands that the Helm chart runs: parses their options, and reports their failures.

import { parseArgs } from 'node:util';
import { isOffshoreError, messageOf } from '../base/errors.ts';
import { explain } from '../csi/csi-error.ts';
import type { Command } from './command.ts';
import { csiController, csiNode } from './csi-commands.ts';
import { initNode } from './init-node.ts';
import { prepare } from './prepare.ts';

const commands = new Map<string, Command>([
  ['csi controller', csiController],
  ['csi node', csiNode],
  ['kubernetes prepare', prepare],
  ['kubernetes init', initNode],
]);

export async function run(argv: readonly string[], version: string): Promise<number> {
  const name = argv.slice(0, 2).join(' ');
  const command = commands.get(name);
  const wantsHelp = argv.includes('--help') || argv.includes('-h');
  if (command === undefined || wantsHelp) {
    (wantsHelp ? process.stdout : process.stderr).write(helpOf(command === undefined ? `${argv[0]} ` : name));
    return wantsHelp ? 0 : 2;
  }
  const log = (text: string): void =>
    void process.stderr.write(`offshore: ${name}: ${text.replace(/\p{Cc}/gu, ' ')}\n`);
  const options = parseOptions(command, argv.slice(2));
  if (typeof options === 'string') {
    log(`${options}. Try 'offshore ${name} --help'.`);
    return 2;
  }
  const stopping = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => stopping.abort());
  try {
    await command.run(options, { version, signal: stopping.signal, log });
    return 0;
  } catch (error) {
    if (!isOffshoreError(error)) throw error;
    log(explain(error));
    return error.row.exit;
  }
}

/** Returns the problem as a string. */
function parseOptions(command: Command, args: string[]): Record<string, string> | string {
  const options = Object.fromEntries(
    Object.entries(command.options).map(([name, option]) => [name, { ...option, type: 'string' } as const]),
  );
  try {
    const { values } = parseArgs({ args, options });
    const missing = Object.keys(options).find((name) => !values[name]);
    return missing === undefined ? (values as Record<string, string>) : `--${missing} is required`;
  } catch (error) {
    return messageOf(error);
  }
}

function helpOf(prefix: string): string {
  const sections = [...commands]
    .filter(([name]) => name.startsWith(prefix))
    .map(([name, { about, options }]) => {
      const lines = Object.entries(options).map(([flag, option]) => {
        const note = option.default === undefined ? 'required' : `default: ${option.default}`;
        return `  --${flag} ${option.value}\n        ${option.about} (${note})\n`;
      });
      return `offshore ${name}: ${about}\n\n${lines.join('')}\n`;
    });
  return `${sections.join('')}The Helm chart runs these commands; see docs/kubernetes.md.\n`;
}
