// help: every command on a line, one command in full, and topics. Needs no tracker.

import { wrapWords } from '../../../base/wrap-words.ts';
import { errorCodes } from '../../../base/error-codes.ts';
import { Option, ShellCommand, type Category, type ShellCommandClass } from '../../framework/base-command.ts';
import { commonOptions, helpText, helpWidthMax } from '../../framework/command-help.ts';
import { wrapRows, wrapText } from '../../core/wrap-text.ts';
import { suggest } from '../../core/suggest.ts';
import { exitStatus, quoteName } from '../../failure.ts';

const categories: readonly Category[] = ['Inspect', 'Transfer', 'Change', 'Cluster', 'Access', 'Session'];

const topics: Readonly<Record<string, string>> = {
  'quoting': `Spaces separate words. 'Single quotes' preserve every character literally, and "double quotes" every character except $ and \\. A backslash escapes the next character. # begins a comment.
;  separates commands, like a newline
&&  runs the next command if the previous one succeeded, || if it failed
|  pipes the output to the next command
> FILE  writes a local file, >> FILE appends to it, < FILE reads it
> offshore:/path  writes a file in the cluster atomically, if the command succeeds
$NAME, \${NAME}, \${NAME:-default}, $?  expand variables; NAME=value sets one. Values are never split into words.
Background jobs (&), command substitution with $(…), conditionals (if) and loops (for) are not supported.`,
  'pipes': `ls | grep txt | wc -l
The built-in filters are grep, wc, sort, uniq, cut, tee, head, tail, cat and checksum.
With offshore --allow-local-shell, a pipeline can include local programs: cat /log | ! less
From the system shell: tar c dir | offshore put - /dir.tar, and offshore cat /dir.tar | tar x
All commands in a pipeline run concurrently, and $? is the exit status of the last one. On a terminal, control characters in the final output are escaped, as in \\x1b.`,
  'scripts': `Run commands from a file with offshore shell -f FILE, from the command line with offshore shell -c COMMAND, or from standard input.
  test -d /backup || mkdir /backup
  put -r notes /backup && echo done || exit 1
-e, or set -e in the script, exits at the first failure. Otherwise, the script exits with the status of its last command.
--json prints JSON lines, with errors on standard error. Commands that list --dry-run in their help can show what they would do.
The prompts of -i read their answer from standard input, which may be the next line of the script. Commands such as undo do not prompt without a terminal, and require --yes instead.
Patterns are matched against paths in the cluster, so rm '/old/*' works from any shell.`,
  'sides': `Paths refer to the cluster by default. lls, lcd and lpwd operate on the local file system. put takes a local path followed by a cluster path, and get takes them in the opposite order.
cp, mv, sync, diff and cmp accept both kinds: local:PATH and file:///PATH are local, and offshore:PATH is in the cluster.
  cp local:notes.txt /notes
  mv /logs/old local:archive
  sync --delete local:photos /photos
  cmp local:a /a
A move to or from the cluster removes each source file only after its copy is durable and verified.`,
  'observing': `status  shows data redundancy and which nodes are up
explain PATH  shows where a file is stored
what-if --lose NODE  predicts the effect of losing a node
fsck  checks that every file has all its copies
events -f  follows cluster events
logs --level warn  prints warnings and errors from node logs
top, metrics  show current node activity and metrics
trace COMMAND  shows where a command spends its time
doctor  diagnoses problems with using the cluster from this machine
log, versions, watch  show who changed which files`,
  'globbing': `*  matches any sequence of characters
?  matches any single character
[a-z]  matches one character in the set, [!a-z] one character not in it
**  matches any number of directory levels
{a,b}  expands to two words
A leading dot must be matched explicitly. Patterns match cluster paths, except where a command expects a local path (put, lcd, lls).
A pattern that matches nothing is an error; after set +o failglob, it is passed on unchanged. Quote a pattern to prevent its expansion: find -name '*.log'`,
  'cluster': `offshore cluster up --detach  starts a cluster on this machine
offshore cluster --help  lists the other subcommands, which stop, kill and restart nodes`,
  'config': `An option that is not on the command line is read from an environment variable or, failing that, from the active profile.
Variables: OFFSHORE_TRANSFERS sets --transfers for all commands, and OFFSHORE_PUT_TRANSFERS for put only. Options that can destroy data or widen access, such as --force, --yes, --recursive, --delete and --remove-source, can only be set per command, as in OFFSHORE_RM_FORCE.
Profiles are stored in $XDG_CONFIG_HOME/offshore/config.json. Manage them with config local set OPTION VALUE, config profiles, config path and config edit. Select a profile with --profile or OFFSHORE_PROFILE; otherwise the profile named default is used.
Tracker addresses are taken from the first of these that is set: --tracker URL,URL, OFFSHORE_TRACKER, the profile's tracker option, and cluster.json in OFFSHORE_DISKS (default: .disks). The fallback is http://127.0.0.1:7001, :7002 and :7003.
OFFSHORE_CWD sets the initial working directory in the cluster.
Command history is saved in $XDG_STATE_HOME/offshore/history, which only you can read. XDG_STATE_HOME defaults to ~/.local/state.
NO_COLOR, FORCE_COLOR and --color=auto|always|never control colored output.`,
};

export const topicNames = ['exit-codes', 'options', ...Object.keys(topics), 'admin'];

/** `help admin`: commands that take `admin` before them look after the cluster. */
const adminTopic = 'admin';

export function helpClass(classes: () => readonly ShellCommandClass[]): ShellCommandClass {
  return class Help extends ShellCommand {
    static override readonly names = ['help', 'h', '?'];
    static override readonly side = 'command';
    static readonly help = { category: 'Session', description: 'List all commands, or show help for a command or topic', details: `Topics: ${topicNames.join(', ')}` } as const;

    topicOperand = Option.String({ name: 'COMMAND|TOPIC', required: false });
    all = Option.Boolean('--all', false, { description: 'Include all aliases' });

    async execute(): Promise<number> {
      if (this.topicOperand === undefined) return this.#overview(categories);
      const name = this.literal(this.topicOperand);
      if (name === adminTopic) return this.#overview(['Cluster', 'Access']);
      const topic = topicText(name, this.#width);
      const found = classes().find((each) => each.names.includes(name));
      // A name may be both.
      if (found !== undefined) await this.print(helpText(found, this.run.stdout.columns));
      if (topic !== undefined) await this.print(found === undefined ? topic : `\n${topic}`);
      if (topic === undefined && found === undefined) {
        const meant = suggest(name, [...classes().flatMap((each) => each.names), ...topicNames]);
        await this.fail(`no help for ${quoteName(name)}${meant === undefined ? '' : ` (did you mean ${meant}?)`}`, { exit: exitStatus.failed });
        return exitStatus.failed;
      }
      return exitStatus.ok;
    }

    get #width(): number {
      return Math.min(this.run.stdout.columns, helpWidthMax);
    }

    async #overview(shown: readonly Category[]): Promise<number> {
      if (this.json) {
        for (const each of classes().filter((one) => shown.includes(one.help.category))) await this.jsonLine({ type: 'command', name: each.names[0], aliases: each.names.slice(1), category: each.help.category, description: each.help.description });
        return exitStatus.ok;
      }
      for (const category of shown) {
        await this.line(this.paint(category, 'bold'));
        const rows: [string, string][] = [];
        for (const each of classes().filter((one) => one.help.category === category)) {
          const names = this.all ? each.names.join(', ') : shownNames(each);
          rows.push([names, each.help.description]);
        }
        for (const line of wrapRows(rows, this.#width)) await this.line(line);
      }
      await this.line('');
      for (const line of wrapText(`Run help COMMAND or help TOPIC for details. Topics: ${topicNames.join(', ')}`, this.#width)) await this.line(line);
      return exitStatus.ok;
    }
  };
}

/** The name and the original shell's word for it. */
function shownNames(commandClass: ShellCommandClass): string {
  return commandClass.names.slice(0, 3).join(', ');
}

export function topicText(name: string, width: number): string | undefined {
  if (name === 'exit-codes') return exitCodes(width);
  const lines = name === 'options' ? ['Every command accepts these options, unless its help says otherwise:', ...wrapRows(commonOptions, width)] : Object.hasOwn(topics, name) ? wrapText(topics[name] ?? '', width) : undefined;
  return lines === undefined ? undefined : `${lines.join('\n')}\n`;
}

function exitCodes(width: number): string {
  const meanings: readonly (readonly [number, string])[] = [
    [0, 'success'], [1, 'general failure, or some of the files failed'], [2, 'usage error'], [3, 'not a directory, or is a directory'],
    [4, 'not found'], [5, 'temporarily unavailable (no leader, no quorum or timeout); try again later'], [6, 'permission denied'], [7, 'already exists, or modified concurrently'],
    [8, 'no space left, or quota exceeded'], [9, 'damaged data detected'], [126, 'command cannot be executed'], [127, 'command not found'], [130, 'interrupted by Ctrl-C'], [141, 'broken pipe'], [143, 'terminated'],
  ];
  return meanings.map(([exit, meaning]) => {
    const codes = exit >= 3 && exit <= 9 ? Object.entries(errorCodes).filter(([, row]) => row.exit === exit).map(([code]) => code) : [];
    return `${String(exit).padStart(3)}  ${meaning}\n${codes.length === 0 ? '' : `${wrapWords(`     ${codes.join(', ')}`, { width, hanging: 5 }).join('\n')}\n`}`;
  }).join('');
}
