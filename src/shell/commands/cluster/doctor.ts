// doctor: why does it not work from here? Looks at this machine and at the way to every node, changes nothing, and says what to do.

import { isOffshoreError } from '../../../base/errors.ts';
import { GiB } from '../../../base/limits.ts';
import { ShellCommand } from '../../framework/base-command.ts';
import { diagnoseNodes, sortFindings, type Finding } from '../../core/diagnosis.ts';
import { formatSize } from '../../core/format.ts';
import { exitStatus, toFailure } from '../../failure.ts';
import { headlineOf } from '../../reports/health-text.ts';
import { findLocal, localSpace } from '../../files/local-files.ts';

export class Doctor extends ShellCommand {
  static override readonly names = ['doctor'];
  static override readonly side = 'none';
  static readonly help = {
    category: 'Cluster',
    description: 'Diagnose problems with using the cluster from this machine',
    details: `Checks configuration, addresses, ports, versions, clocks and the local disk.
Exit status: 0 if no problems were found, 1 if something needs attention, 5 if the cluster is unreachable or the configuration is invalid.`,
  } as const;

  override get saysOfCluster(): 'cluster-status' {
    return 'cluster-status';
  }

  async execute(): Promise<number> {
    // With options that cannot be read it may be another cluster than the one that is meant.
    const cluster = this.session.options.configuration.problem === undefined ? await this.#cluster() : [];
    const findings = sortFindings([...await this.#configuration(), ...cluster, ...await this.#localDisk()]);
    for (const { state, about, text } of findings) {
      if (this.json) await this.jsonLine({ type: 'finding', state, about, text });
      else if (state !== 'well' || !this.quiet) await this.line(`${this.paint(state.padEnd(5), state === 'well' ? 'green' : state === 'look' ? 'yellow' : 'red')}  ${this.safe(`${about}: ${text}`)}`);
    }
    if (findings.some(({ state }) => state === 'wrong')) return exitStatus.unavailable;
    return findings.some(({ state }) => state === 'look') ? exitStatus.failed : exitStatus.ok;
  }

  async #configuration(): Promise<Finding[]> {
    const { path, profile, problem } = this.session.options.configuration;
    if (problem !== undefined) return [{ state: 'wrong', about: 'configuration', text: `${problem}. Other commands cannot run until this is fixed: config edit` }];
    const file = path === undefined ? undefined : await findLocal(path, 'final-symlink');
    if (file === undefined) return [{ state: 'well', about: 'configuration', text: 'no configuration file; using the command line and environment' }];
    if (file.permissions !== 'none' && (file.mode & 0o077) !== 0) return [{ state: 'look', about: 'configuration', text: `${path} is accessible to other users: restrict it with chmod 600` }];
    return [{ state: 'well', about: 'configuration', text: `profile ${profile} in ${path}` }];
  }

  async #cluster(): Promise<Finding[]> {
    try {
      const remote = await this.remote();
      const nodes = await remote.nodes.facts(this.signal);
      const found = diagnoseNodes(nodes, this.session.deps);
      if (nodes.every(({ error }) => error !== undefined)) return found.filter(({ state }) => state !== 'well');
      const { alarm, word, text } = headlineOf(await remote.status(this.signal));
      return [...found, { state: alarm === 'none' ? 'well' : 'look', about: 'cluster', text: `${word}: ${text}` }];
    } catch (error) {
      if (!isOffshoreError(error) || this.signal.aborted) throw error;
      const { text, hint } = toFailure(error);
      return [{ state: 'wrong', about: 'cluster', text: `${text}${hint === undefined ? '' : `. ${hint}`}` }];
    }
  }

  async #localDisk(): Promise<Finding[]> {
    const { localCwd } = this.session;
    const space = await localSpace(localCwd);
    if (!space.isWritable) return [{ state: 'look', about: 'local disk', text: `${localCwd} is not writable. Before you use get, change to another directory: lcd` }];
    return [{ state: space.freeBytes < GiB ? 'look' : 'well', about: 'local disk', text: `${formatSize(space.freeBytes, 'binary')} free in ${localCwd}` }];
  }
}
