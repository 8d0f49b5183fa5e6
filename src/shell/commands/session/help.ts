// help: every command on a line, one command in full, and topics. Needs no tracker.

import { wrapWords } from '../../../base/wrap-words.ts';
import { errorCodes } from '../../../base/error-codes.ts';
import { Option, ShellCommand, type Category, type ShellCommandClass } from '../../framework/base-command.ts';
import { commonOptions, helpText, helpWidthMax } from '../../framework/command-help.ts';
import { wrapRows, wrapText } from '../../core/wrap-text.ts';
import { suggest } from '../../core/suggest.ts';
import { exitStatus, quoteName } from '../../failure.ts';

const categories: readonly Category[] = ['Look', 'Transfer', 'Change', 'Cluster', 'Access', 'Session'];

const topics: Readonly<Record<string, string>> = {
  'quoting': `Spaces separate words. 'Single quotes' keep everything as it is; "double quotes" keep everything but $ and \\; a backslash keeps the next character. # begins a comment.
;  separates commands, as the end of a line does
&&  runs the next command if the one before succeeded, || if it failed
|  sends the output to the next command
> FILE  writes a local file, >> FILE adds to it, < FILE reads it
> offshore:/path  writes a file in the cluster, whole, when the command succeeds
$NAME, \${NAME}, \${NAME:-default}, $?  stand for values; NAME=value sets one. A value is never split into words.
There are no background jobs (&), no $(…), no if and for.`,
  'pipes': `ls | grep txt | wc -l
Filters are grep, wc, sort, uniq, cut, tee, head, tail, cat and checksum.
With offshore --allow-local-shell, programs of this machine work too: cat /log | ! less
From your own shell: tar c dir | offshore put - /dir.tar, and offshore cat /dir.tar | tar x
All commands of a pipe run at once; $? is the status of the last one. On a terminal, control characters at the end of a pipe are shown as \\x1b.`,
  'scripts': `Run commands from a file with offshore shell -f FILE, from the line with offshore shell -c COMMAND, or from standard input.
  test -d /backup || mkdir /backup
  put -r notes /backup && echo done || exit 1
-e, or set -e in the script, stops at the first failure; otherwise the exit status is that of the last command.
--json prints JSON lines, and errors as JSON lines on standard error. --dry-run prints what a command would do. A question takes the next line of the script as its answer.
The cluster matches patterns, so rm '/old/*' works from any shell.`,
  'sides': `Paths are those of the cluster. Commands that begin with l (lls, lcd, lpwd) work on this machine. put takes a path here and then one in the cluster, get the other way round.
cp, mv, sync, diff and cmp take both: local:PATH or file:///PATH is on this machine, offshore:PATH in the cluster.
  cp local:notes.txt /notes
  mv /logs/old local:archive
  sync --delete local:photos /photos
  cmp local:a /a
A move between the two removes a file only after it was compared with its durable copy.`,
  'observing': `status  how safe the data is, and which nodes are up
explain PATH  where a file is stored
what-if --lose NODE  what would happen without a node
fsck  whether every file has all its copies
events -f  what happens in the cluster
logs --level warn  what nodes report
top, metrics  what nodes do now, and what they count
trace COMMAND  where the time of a command goes
doctor  why the cluster does not work from this machine
log, versions, watch  who changed which files`,
  'globbing': `*  any characters
?  one character
[a-z]  one of these, [!a-z] none of these
**  any directories
{a,b}  makes two words
A leading dot must be written out. Paths in the cluster are matched there, local paths (put, lcd, lls) here.
A pattern without a match is an error; after set +o failglob it stays as it is. Quote a pattern to keep it: find -name '*.log'`,
  'cluster': `offshore cluster up --detach  starts a cluster on this machine
offshore cluster --help  tells what else it does: stop nodes, end them as a crash would, start them again`,
  'config': `An option that is not given comes from a variable, else from the profile in use.
Variables: --transfers is OFFSHORE_TRANSFERS, or for one command OFFSHORE_PUT_TRANSFERS. Dangerous options (--force, --yes, --recursive) need the command's name: OFFSHORE_RM_FORCE.
Profiles are in $XDG_CONFIG_HOME/offshore/config.json. Use config local set OPTION VALUE, config profiles, config path and config edit. The profile in use is --profile, else OFFSHORE_PROFILE, else default.
Trackers: --tracker URL,URL, else OFFSHORE_TRACKER, else tracker of the profile, else the cluster.json in OFFSHORE_DISKS (default .disks), else http://127.0.0.1:7001, :7002 and :7003.
OFFSHORE_CWD is the first directory in the cluster.
The history is in $XDG_STATE_HOME/offshore/history (default ~/.local/state); only you can read it.
NO_COLOR, FORCE_COLOR and --color=auto|always|never switch colours.`,
};

export const topicNames = ['exit-codes', 'options', ...Object.keys(topics), 'admin'];

/** `help admin`: commands that take `admin` before them look after the cluster. */
const adminTopic = 'admin';

export function helpClass(classes: () => readonly ShellCommandClass[]): ShellCommandClass {
  return class Help extends ShellCommand {
    static override readonly names = ['help', 'h', '?'];
    static override readonly side = 'command';
    static readonly help = { category: 'Session', description: 'List all commands, or explain one command or topic', details: `Topics: ${topicNames.join(', ')}` } as const;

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
      for (const line of wrapText(`help COMMAND explains a command. Topics: ${topicNames.join(', ')}`, this.#width)) await this.line(line);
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
  const lines = name === 'options' ? ['Every command takes these, except where its help says otherwise:', ...wrapRows(commonOptions, width)] : Object.hasOwn(topics, name) ? wrapText(topics[name] ?? '', width) : undefined;
  return lines === undefined ? undefined : `${lines.join('\n')}\n`;
}

function exitCodes(width: number): string {
  const meanings: readonly (readonly [number, string])[] = [
    [0, 'success'], [1, 'failed, or some of several files failed'], [2, 'wrong usage'], [3, 'not a directory, or is one'],
    [4, 'not found'], [5, 'not available now: no leader, no quorum, time-out; try again later'], [6, 'permission denied'], [7, 'exists already, or changed in the meantime'],
    [8, 'no space or quota left'], [9, 'damaged data detected'], [126, 'cannot run'], [127, 'command not found'], [130, 'interrupted by Ctrl-C'], [141, 'the reader of a pipe ended'], [143, 'terminated'],
  ];
  return meanings.map(([exit, meaning]) => {
    const codes = exit >= 3 && exit <= 9 ? Object.entries(errorCodes).filter(([, row]) => row.exit === exit).map(([code]) => code) : [];
    return `${String(exit).padStart(3)}  ${meaning}\n${codes.length === 0 ? '' : `${wrapWords(`     ${codes.join(', ')}`, { width, hanging: 5 }).join('\n')}\n`}`;
  }).join('');
}
