// config: the settings of the whole cluster. Names, values and what fits are the trackers' matter; this command only passes words on.
// What begins with path, edit, profiles or local is about this machine (own-config-command.ts).

import { OffshoreError } from '../../../base/errors.ts';
import type { Setting } from '../../../protocol/settings-api.ts';
import { Option } from '../../framework/base-command.ts';
import { isBareNumber, toTable } from '../../core/format.ts';
import { exitStatus, UsageProblem } from '../../failure.ts';
import { confirmShortening, missingUnitWarning } from '../history/confirm-shortening.ts';
import { OwnConfigCommand } from './own-config-command.ts';

export class Config extends OwnConfigCommand {
  static override readonly names = ['config'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Show and change cluster settings and local options',
    details: `Cluster settings are stored by the trackers (\`config cluster …\` is a synonym):
config [show]                  list all settings; for a changed setting, also show its default
config get NAME                print the value of a setting
config set NAME VALUE          change a setting immediately; write durations as 90s, 12h or 7d
If a change shortens history, config reports how much would be deleted. It asks for confirmation on a terminal, and prints a warning in a script.
Local options are stored in a configuration file on this machine, grouped by profile:
config local [show]            list the options of the current profile, or of --profile NAME
config local get OPTION        print the value of an option
config local set OPTION VALUE  set an option for new shells
config local unset OPTION      reset an option to its default
config profiles                list the profiles
config path                    print the path of the configuration file
config edit                    open the configuration file in your editor`,
    examples: [
      ['keep removed files longer', 'config set history-age 30d'],
      ['preview a change', 'config set rest-factor 0 --dry-run'],
      ['read a setting in a script', 'config get down'],
      ['create a profile for another cluster', 'offshore --profile work config local set tracker 10.0.0.1:7001'],
    ],
  } as const;

  words = Option.Rest({ name: 'show|get|set|local|path|edit|profiles …' });
  dryRun = Option.Boolean('-n,--dry-run', false, { description: 'Show what would be done without changing anything' });
  yes = Option.Boolean('-y,--yes', false, { description: 'Shorten history without asking for confirmation' });

  async execute(): Promise<number> {
    const words = this.words.map((word) => this.literal(word));
    const own = await this.own(words);
    if (own !== undefined) return own;
    const [verb = 'show', name, value, ...more] = words[0] === 'cluster' ? words.slice(1) : words;
    const given = [name, value, ...more].filter((word) => word !== undefined).length;
    if (verb === 'show' && given === 0) return this.#show();
    if (verb === 'get' && given === 1 && name !== undefined) return this.#get(name);
    if (verb === 'set' && given === 2 && name !== undefined && value !== undefined) return this.#set(name, value);
    throw new UsageProblem('expected show, get NAME, set NAME VALUE, local, path, edit or profiles');
  }

  async #show(): Promise<number> {
    const settings = await this.#read();
    if (this.json) for (const setting of settings) await this.jsonLine({ type: 'setting', ...setting });
    else {
      const rows = settings.map(({ name, value, usual, about }) => [name, value, value === usual ? '' : `(${usual})`, about]);
      for (const line of toTable(rows, ['left', 'left', 'left', 'left'])) await this.line(this.safe(line));
    }
    return exitStatus.ok;
  }

  async #get(name: string): Promise<number> {
    const settings = await this.#read();
    const found = settings.find((setting) => setting.name === name);
    if (found === undefined) throw new OffshoreError('not-found', { setting: name }, { message: `Unknown setting ${name}. Valid settings are ${settings.map((setting) => setting.name).join(', ')}` });
    if (this.json) await this.jsonLine({ type: 'setting', ...found });
    else await this.line(this.safe(found.value));
    return exitStatus.ok;
  }

  async #set(name: string, value: string): Promise<number> {
    const { settings } = await this.remote();
    const plan = await settings.change({ name, value, mode: 'plan' }, this.signal);
    const { expires: loss } = plan;
    // A person who types `history-age 30` means days, and would give up all history after 30 seconds. Programs have always told seconds so.
    const lacksUnit = isBareNumber(value) && Number(value) !== 0 && /^\d+(?:ms|s|m)$/.test(plan.after.value) && /[hd]$/.test(plan.before.value);
    if (this.run.stderr.isTerminal && lacksUnit) throw new UsageProblem(`${name} ${value}: add a unit, such as ${value}h or ${value}d${missingUnitWarning(value, loss)}`);
    if (loss !== undefined) {
      const what = `${plan.after.name} from ${plan.before.value} to ${plan.after.value}`;
      const mode = this.session.options.stdin.isTerminal && !this.yes && !this.dryRun ? 'ask' : 'warn';
      if (!(await confirmShortening({ what, loss, mode }, { confirm: (question) => this.confirm(question), warn: (text) => this.warn(text) }))) return exitStatus.failed;
    }
    const { before, after } = this.dryRun ? plan : await settings.change({ name, value, mode: 'run' }, this.signal);
    if (this.json) await this.jsonLine({ type: 'setting', ...after, before: before.value, dryRun: this.dryRun, expires: loss });
    else if (before.value === after.value) await this.note(`${after.name} is already ${after.value}`);
    else await this.note(`${after.name} ${this.dryRun ? 'would change' : 'changed'} from ${before.value} to ${after.value}`);
    return exitStatus.ok;
  }

  async #read(): Promise<readonly Setting[]> {
    return (await this.remote()).settings.list(this.signal);
  }
}
