// The words after `offshore`: options of the shell itself, wherever they stand before `--`, and what is to be run.

export interface ShellArguments {
  readonly tracker: string | undefined;
  readonly profile: string | undefined;
  /** Commands read these directories instead of a cluster. */
  readonly disks?: readonly string[];
  /** Commands read this backup instead of a cluster. */
  readonly backup?: { readonly target: string; readonly point: string | undefined };
  readonly colour: 'auto' | 'always' | 'never';
  readonly debug: 'off' | 'stacks';
  readonly failFast: 'on' | 'off';
  readonly localShell: 'allowed' | 'refused';
  /** Options that stood before the command and hold for every one, as variables: `OFFSHORE_TIMEOUT`. */
  readonly variables: Readonly<Record<string, string>>;
  readonly mode:
    | { readonly kind: 'shell'; readonly commands: readonly string[]; readonly file: string | undefined }
    | { readonly kind: 'one-shot'; readonly words: readonly string[] };
}

export type ShellArgumentsResult =
  | { readonly kind: 'ok'; readonly arguments: ShellArguments }
  | { readonly kind: 'help' }
  | { readonly kind: 'wrong'; readonly message: string };

export const shellUsage = `Usage: offshore shell [OPTION]… [-c COMMAND]… [-f FILE]
       offshore [OPTION]… COMMAND [ARGUMENT]…

The first form opens a prompt; with -c, -f or a pipe it runs a script. The second
runs one command.

  --tracker URL,URL    tracker addresses (for the default, see help config)
  --profile NAME       use this profile in your configuration file (help config)
  --backup TARGET      read an off-site backup instead of a cluster (help backup)
  --disks DIRECTORY…   read the disks of a machine that is not running
  --point NUMBER|TIME  with --backup: read this point instead of the newest
  -c COMMAND           run this command; can be repeated
  -f FILE              run the commands in this file
  -e, --fail-fast      stop at the first command that fails
  --allow-local-shell  allow ! COMMAND to run local programs
  --debug              print stack traces for errors
  --json, -q, -v, --color WHEN, --timeout TIME, --retries N
                       options common to all commands (help options)

Examples:
  offshore shell                              open a prompt
  offshore ls -l /                            run one command
  offshore shell -c 'mkdir /a' -c 'put x /a'  run two commands
  offshore help                               list all commands
`;

/** Options of the shell itself, for TAB. */
export const shellOptions = [
  '--allow-local-shell', '--backup', '--color', '--debug', '--disks', '--fail-fast', '--help', '--json', '--point', '--profile', '--quiet', '--retries', '--timeout', '--tracker', '--verbose',
] as const;

const valued = ['--tracker', '--backup', '--disks', '--point', '--profile', '--color', '--timeout', '--retries', '-c', '-f'] as const;
/** In a one-shot only these are ours: `ls -f` and `head -c` are the command's, and so is `--json`. */
const oursEverywhere = ['--tracker', '--profile', '--color', '--debug', '--fail-fast'] as const;

/** The first command ends the list of `--disks`. */
export function parseShellArguments(argv: readonly string[], isCommand: (word: string) => boolean = () => true): ShellArgumentsResult {
  const reader = new Reader(argv);
  return reader.read(isCommand);
}

class Reader {
  readonly #argv: readonly string[];
  #tracker: string | undefined;
  #profile: string | undefined;
  #backup: string | undefined;
  #point: string | undefined;
  readonly #disks: string[] = [];
  #colour: ShellArguments['colour'] = 'auto';
  #debug: ShellArguments['debug'] = 'off';
  #failFast: ShellArguments['failFast'] = 'off';
  #localShell: ShellArguments['localShell'] = 'refused';
  #file: string | undefined;
  readonly #variables: Record<string, string> = {};
  readonly #commands: string[] = [];
  #problem: ShellArgumentsResult | undefined;

  constructor(argv: readonly string[]) {
    this.#argv = argv;
  }

  read(isCommand: (word: string) => boolean): ShellArgumentsResult {
    const words: string[] = [];
    let kind: 'unknown' | 'shell' | 'one-shot' = 'unknown';
    for (let at = 0; at < this.#argv.length && this.#problem === undefined; at += 1) {
      const word = this.#argv[at] ?? '';
      if (word === '--' && kind === 'one-shot') {
        words.push(...this.#argv.slice(at));
        break;
      }
      const name = word.startsWith('--') ? word.split('=', 1)[0] ?? word : word;
      const isOurs = kind === 'one-shot' ? oursEverywhere.some((each) => each === name) || (name === '--point' && this.#backup !== undefined) : word.startsWith('-');
      if (isOurs) at += this.#option(name, { bound: word.includes('=') && name !== word ? word.slice(name.length + 1) : undefined, next: this.#argv[at + 1] });
      else if (kind === 'unknown' && word === 'shell') kind = 'shell';
      else if (kind === 'unknown' && this.#disks.length > 0 && !isCommand(word)) this.#disks.push(word);
      else if (kind === 'shell') this.#problem = { kind: 'wrong', message: `unexpected argument '${word}'` };
      else {
        kind = 'one-shot';
        words.push(word);
      }
    }
    if (this.#problem !== undefined) return this.#problem;
    if (kind === 'one-shot' && (this.#commands.length > 0 || this.#file !== undefined)) return { kind: 'wrong', message: '-c and -f cannot be combined with a command' };
    if (this.#point !== undefined && this.#backup === undefined) return { kind: 'wrong', message: '--point requires --backup' };
    if (this.#disks.length > 0 && this.#backup !== undefined) return { kind: 'wrong', message: '--disks cannot be used with --backup' };
    return {
      kind: 'ok',
      arguments: {
        tracker: this.#tracker, profile: this.#profile, colour: this.#colour, debug: this.#debug, failFast: this.#failFast, localShell: this.#localShell, variables: this.#variables,
        ...(this.#backup === undefined ? {} : { backup: { target: this.#backup, point: this.#point } }),
        ...(this.#disks.length === 0 ? {} : { disks: this.#disks }),
        mode: kind === 'one-shot' ? { kind: 'one-shot', words } : { kind: 'shell', commands: this.#commands, file: this.#file },
      },
    };
  }

  /** Returns how many further words the option took. */
  #option(name: string, value: { readonly bound: string | undefined; readonly next: string | undefined }): number {
    const isValued = valued.some((each) => each === name);
    const text = value.bound ?? (isValued ? value.next : undefined);
    if (isValued && text === undefined) this.#problem = { kind: 'wrong', message: `${name} needs a value` };
    switch (name) {
      case '--tracker': this.#tracker = text; break;
      case '--backup': this.#backup = text; break;
      case '--disks': this.#disks.push(text ?? ''); break;
      case '--point': this.#point = text; break;
      case '--profile': this.#profile = text; break;
      case '--color': this.#setColour(text ?? ''); break;
      case '--timeout': this.#variables['OFFSHORE_TIMEOUT'] = text ?? ''; break;
      case '--retries': this.#variables['OFFSHORE_RETRIES'] = text ?? ''; break;
      case '--json': this.#variables['OFFSHORE_JSON'] = '1'; break;
      case '-q':
      case '--quiet': this.#variables['OFFSHORE_QUIET'] = '1'; break;
      case '-v':
      case '--verbose': this.#variables['OFFSHORE_VERBOSE'] = String(Number(this.#variables['OFFSHORE_VERBOSE'] ?? 0) + 1); break;
      case '-c': this.#commands.push(text ?? ''); break;
      case '-f': this.#file = text; break;
      case '-e':
      case '--fail-fast': this.#failFast = 'on'; break;
      case '--allow-local-shell': this.#localShell = 'allowed'; break;
      case '--debug': this.#debug = 'stacks'; break;
      case '-h':
      case '--help': this.#problem = { kind: 'help' }; break;
      default: this.#problem = { kind: 'wrong', message: `unknown option ${name}` };
    }
    return isValued && value.bound === undefined ? 1 : 0;
  }

  #setColour(text: string): void {
    if (text === 'auto' || text === 'always' || text === 'never') {
      this.#colour = text;
      this.#variables['OFFSHORE_COLOR'] = text;
    } else {
      this.#problem = { kind: 'wrong', message: '--color must be auto, always or never' };
    }
  }
}
