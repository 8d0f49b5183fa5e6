// State of one shell from its first line to its last: both current directories, variables, aliases, options, history, `$?`.
// Owns the connection to the cluster, which is made at the first command that needs it.

import { OffshoreError } from '../base/errors.ts';
import { limits } from '../base/limits.ts';
import type { UndoOrigin } from '../client/history/last-operation.ts';
import type { RemoteFiles } from '../client/remote-files.ts';
import { TrackerContact } from '../client/wire/tracker-contact.ts';
import type { Exchange } from '../client/wire/traced-send.ts';
import { generateOperationId, generateSessionTag } from '../model/operation-origin.ts';
import { OutageReporter } from './cluster/outage-reporter.ts';
import { parseDuration } from './core/format.ts';
import { type Defaults, findDefault } from './core/option-defaults.ts';
import type { Configuration } from './configuration.ts';
import { UsageProblem } from './failure.ts';
import type { Input } from './streams/input.ts';
import { startVariables } from './options/variable-names.ts';
import type { ShellDeps } from './shell-io.ts';
import type { Sink } from './streams/sink.ts';
import { type Accounts, withClusterNames } from './core/accounts.ts';
import { readAccounts } from './files/local-files.ts';

export interface SessionOptions {
  /** Asked once, when the first command needs them. */
  trackers(): Promise<readonly string[]>;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly configuration: Configuration;
  readonly localCwd: string;
  readonly cwd: string;
  readonly stdin: Input;
  readonly stdout: Sink;
  readonly stderr: Sink;
  readonly colour: 'auto' | 'always' | 'never';
  readonly debug: 'off' | 'stacks';
  readonly failFast: 'on' | 'off';
  /** Whether `!` may run programs of this machine. */
  readonly localShell: 'allowed' | 'refused';
  readonly mode: 'interactive' | 'script' | 'one-shot';
}

export class ShellSession {
  readonly options: SessionOptions;
  readonly deps: ShellDeps;
  cwd: string;
  previousCwd: string | undefined;
  localCwd: string;
  lastStatus = 0;
  /** Set by `exit`: the shell ends with it after the command. */
  exitStatus: number | undefined;
  failFast: 'on' | 'off';
  failGlob: 'on' | 'off' = 'on';
  /** `set -v`: a script shows its lines on stderr before they run. */
  showLines: 'on' | 'off' = 'off';
  readonly variables = new Map<string, string>();
  readonly aliases = new Map<string, string>();
  readonly history: string[] = [];
  /** What `undo` without a name looks for. */
  readonly origin: UndoOrigin;
  /** Requests to the cluster since `trace` began to listen. */
  exchanges: Exchange[] | undefined;
  /** Empties the history's file; the terminal sets it. */
  forgetHistory: () => Promise<void> = async () => undefined;
  /** Gives the terminal to another program while `call` runs; the prompt sets it. */
  lendTerminal: <T>(call: () => Promise<T>) => Promise<T> = (call) => call();
  readonly trouble: OutageReporter;
  readonly #contact: TrackerContact;
  #trackers: readonly string[] | undefined;
  /** One client for each combination of retries and timeout that was asked for. */
  readonly #remotes = new Map<string, Promise<RemoteFiles>>();
  /** The `--timeout` of each running command. */
  readonly #timeouts = new Set<{ readonly ms: number }>();

  constructor(options: SessionOptions, deps: ShellDeps) {
    this.options = options;
    this.deps = deps;
    this.#contact = new TrackerContact(deps.clock);
    this.trouble = new OutageReporter(this.#contact, deps.clock);
    this.origin = { machine: deps.machine, session: generateSessionTag(deps.rng), beganMs: deps.clock.wallMs() };
    this.cwd = options.cwd;
    this.localCwd = options.localCwd;
    this.failFast = options.failFast;
    for (const [name, value] of Object.entries(options.env)) if (value !== undefined) this.variables.set(name, value);
  }

  /** Value of `$NAME`; `?` is the last status, PWD and LPWD follow the two directories. */
  readonly lookup = (name: string): string | undefined => {
    if (name === '?') return String(this.lastStatus);
    if (name === 'PWD') return this.cwd;
    if (name === 'LPWD') return this.localCwd;
    return this.variables.get(name);
  };

  /** Value that an option has when the line does not give it. */
  readonly defaults: Defaults = {
    variable: (name) => this.variables.get(name),
    profile: (name) => this.options.configuration.options.get(name),
  };

  /** Sets or unsets a variable. A change that would be ignored is refused: the script would go on with another key or cluster than it names. */
  assign(name: string, value: string | undefined): void {
    if (startVariables.includes(name) && (value ?? '') !== (this.options.env[name] ?? '')) {
      throw new UsageProblem(`${name} cannot be changed in a running shell; set it before you start offshore`);
    }
    if (value === undefined) this.variables.delete(name);
    else this.variables.set(name, value);
  }

  async trackers(): Promise<readonly string[]> {
    return this.#trackers ?? this.options.trackers();
  }

  /** After a login. */
  async useTrackers(trackers: readonly string[]): Promise<void> {
    this.#trackers = trackers;
    await this.close();
  }

  /** Names of owners: the cluster's own, and for other numbers those of this machine. */
  async accounts(signal: AbortSignal): Promise<Accounts> {
    const [local, cluster] = await Promise.all([readAccounts(), this.remote().then(({ access }) => access.users(signal))]);
    return withClusterNames(local, cluster);
  }

  /** Lets requests wait as long as a command's `--timeout`, also those of the commands that it runs. Returns a function that ends this. */
  waitUpTo(ms: number): () => void {
    const timeout = { ms };
    this.#timeouts.add(timeout);
    return () => void this.#timeouts.delete(timeout);
  }

  remote(retries?: number): Promise<RemoteFiles> {
    // A shorter --timeout is enforced by the command's signal. Redirections connect before their command starts.
    const timeoutMs = Math.max(limits.requestTimeoutMs, parseDuration(findDefault('timeout', 'shell', this.defaults)?.text ?? '') ?? 0, ...[...this.#timeouts].map(({ ms }) => ms));
    const key = `${retries} ${timeoutMs}`;
    const known = this.#remotes.get(key);
    if (known !== undefined) return known;
    const connecting = this.trackers().then((trackers) => this.deps.connect(trackers, { ...(retries === undefined ? {} : { retries }), timeoutMs, exchanges: () => this.exchanges, contact: this.#contact }));
    // A failed connection is tried again by the next command.
    connecting.catch(() => this.#remotes.delete(key));
    this.#remotes.set(key, connecting);
    return connecting;
  }

  /** 32 hex digits that name one command, so that it can be taken back as one. */
  drawOperationId(): string {
    return generateOperationId({ ...this.origin, maker: 'command' }, this.deps.rng);
  }

  /** Resolves after the delay; throws `aborted` as soon as the signal says so. */
  sleep(delayMs: number, signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal.aborted) return reject(new OffshoreError('aborted'));
      const onAbort = (): void => {
        cancel();
        reject(new OffshoreError('aborted'));
      };
      const cancel = this.deps.clock.schedule(delayMs, () => {
        signal.removeEventListener('abort', onAbort);
        resolve();
      });
      signal.addEventListener('abort', onAbort, { once: true });
    });
  }

  async close(): Promise<void> {
    const remotes = [...this.#remotes.values()];
    this.#remotes.clear();
    await Promise.all(remotes.map((remote) => remote.then((files) => files.close(), () => undefined)));
  }
}
