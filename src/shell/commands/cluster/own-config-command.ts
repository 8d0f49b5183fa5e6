// The half of `config` that is about this machine: the configuration file, its profiles and their options. The settings of the cluster
// are the other half (config.ts).

import { OffshoreError } from '../../../base/errors.ts';
import { ShellCommand } from '../../framework/base-command.ts';
import { shapeOf } from '../../framework/command-options.ts';
import { Configuration } from '../../configuration.ts';
import { toTable } from '../../core/format.ts';
import { needsCommandName } from '../../core/general-options.ts';
import { longName, toFlags, type CommandOption } from '../../core/option-defaults.ts';
import { formatProfiles } from '../../core/profiles.ts';
import { exitStatus, quoteName, UsageProblem } from '../../failure.ts';
import { findLocal, replacePrivateText } from '../../files/local-files.ts';
import { localRules } from '../../files/local-paths.ts';
import { profileOnlyOptions } from '../../options/ignored-options.ts';
import { parseTrackers } from '../../cluster/trackers.ts';

export abstract class OwnConfigCommand extends ShellCommand {
  abstract readonly dryRun: boolean;

  protected get configuration(): Configuration {
    return this.session.options.configuration;
  }

  /** Undefined when the words are not about this machine. */
  protected async own(words: readonly string[]): Promise<number | undefined> {
    const [verb, action = 'show', name, value, ...more] = words;
    if (verb === 'path' && words.length === 1) return this.#path();
    if (verb === 'edit' && words.length === 1) return this.#edit();
    if (verb === 'profiles' && words.length === 1) return this.#profiles();
    if (verb !== 'local') return undefined;
    const given = [name, value, ...more].filter((word) => word !== undefined).length;
    if (action === 'show' && given === 0) return this.#show();
    if (action === 'get' && given === 1 && name !== undefined) return this.#get(name);
    if (action === 'set' && given === 2 && name !== undefined && value !== undefined) return this.#change(name, value);
    if (action === 'unset' && given === 1 && name !== undefined) return this.#change(name, undefined);
    throw new UsageProblem('config local must be followed by show, get OPTION, set OPTION VALUE, or unset OPTION');
  }

  async #path(): Promise<number> {
    const path = this.#mustPath();
    if (this.json) await this.jsonLine({ type: 'configuration', path, profile: this.configuration.profile });
    else await this.line(this.safe(path));
    return exitStatus.ok;
  }

  async #edit(): Promise<number> {
    if (this.dryRun) throw new UsageProblem('--dry-run does not apply to config edit');
    const path = this.#mustPath();
    if ((await findLocal(path, 'final-symlink')) === undefined) await replacePrivateText(path, formatProfiles(new Map([[this.configuration.profile, new Map()]])));
    const editor = [this.session.lookup('VISUAL'), this.session.lookup('EDITOR')].find((each) => each !== undefined && each !== '') ?? (localRules === 'windows' ? 'notepad' : 'vi');
    const status = await this.session.lendTerminal(() => this.session.deps.runLocal({ line: editor, words: [path], cwd: this.session.localCwd }, this.signal));
    if (status !== 0) throw new OffshoreError('local-io', {}, { message: `${editor} exited with status ${status}` });
    const { problem } = await Configuration.load({ HOME: this.session.lookup('HOME'), XDG_CONFIG_HOME: this.session.lookup('XDG_CONFIG_HOME') }, undefined);
    if (problem !== undefined) throw new UsageProblem(problem);
    await this.note('Changes take effect in new shells');
    return exitStatus.ok;
  }

  async #profiles(): Promise<number> {
    const { names, profile } = this.configuration;
    if (names.length === 0) this.#mustBeValid();
    for (const name of names) {
      if (this.json) await this.jsonLine({ type: 'profile', name, inUse: name === profile });
      else await this.line(`${name === profile ? '*' : ' '} ${name}`);
    }
    return exitStatus.ok;
  }

  async #show(): Promise<number> {
    this.#mustBeValid();
    const rows = [...this.configuration.options].sort(([left], [right]) => (left < right ? -1 : 1));
    if (this.json) for (const [option, value] of rows) await this.jsonLine({ type: 'option', profile: this.configuration.profile, option, value });
    else for (const line of toTable(rows, ['left', 'left'])) await this.line(this.safe(line));
    return exitStatus.ok;
  }

  async #get(name: string): Promise<number> {
    this.#mustBeValid();
    const value = this.configuration.options.get(name);
    if (value === undefined) throw new OffshoreError('not-found', {}, { message: `Profile ${this.configuration.profile} has no option ${quoteName(name)}` });
    if (this.json) await this.jsonLine({ type: 'option', profile: this.configuration.profile, option: name, value });
    else await this.line(this.safe(value));
    return exitStatus.ok;
  }

  async #change(name: string, value: string | undefined): Promise<number> {
    if (value !== undefined) this.#check(name, value);
    if (!this.dryRun) await this.configuration.change(name, value);
    await this.note(`${name} ${this.dryRun ? 'would be ' : ''}${value === undefined ? 'reset to its default' : `set to ${value}`} in profile ${this.configuration.profile}`);
    return exitStatus.ok;
  }

  #check(name: string, value: string): void {
    if (name === 'tracker') return void parseTrackers(value);
    if (profileOnlyOptions.includes(name)) return;
    const [command, long] = name.includes('.') ? name.split('.', 2) : [undefined, name];
    const option = this.#optionOf(command, long ?? '');
    if (option === undefined) throw new UsageProblem(`no command has an option ${quoteName(name)}`);
    if (command === undefined && needsCommandName(name)) throw new UsageProblem(`${name} must be prefixed with a command name: COMMAND.${name}`);
    if (toFlags(option, value) === undefined) throw new UsageProblem(`${name} must be true or false`);
  }

  #optionOf(command: string | undefined, long: string): CommandOption | undefined {
    const { classes } = this.run.interpreter.registry;
    return classes.filter((each) => command === undefined || each.names[0] === command).flatMap((each) => shapeOf(each).options).find((option) => longName(option) === long);
  }

  #mustBeValid(): void {
    const { problem } = this.configuration;
    if (problem !== undefined) throw new OffshoreError('bad-option', { hint: 'To fix it: config edit' }, { message: problem });
  }

  #mustPath(): string {
    const { path } = this.configuration;
    if (path === undefined) throw new OffshoreError('not-found', {}, { message: 'Cannot locate the configuration file: HOME is not set' });
    return path;
  }
}
