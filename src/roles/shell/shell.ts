// Composition root of the shell and of every one-shot command: constructs the client and its ports on first use, turns signals
// into interrupts, and hands over to src/shell.

import { createHash } from 'node:crypto';
import { mustExist } from '../../base/assert.ts';
import { limits, second } from '../../base/limits.ts';
import type { OffshoreClientOptions } from '../../client/client-options.ts';
import { createOffshoreClient } from '../../client/offshore-client.ts';
import { tracedSend } from '../../client/wire/traced-send.ts';
import { httpSend } from '../../platform/http-send.ts';
import { machineTag } from '../../platform/machine-tag.ts';
import { nodeClock } from '../../platform/node-clock.ts';
import { sha256Of } from '../../platform/node-crypto.ts';
import { nodeRng } from '../../platform/node-rng.ts';
import { endsWithTerminal } from '../../platform/process-signals.ts';
import { userEnvironment } from '../../platform/user-environment.ts';
import { exitStatus } from '../../shell/failure.ts';
import { withSlashes } from '../../shell/files/local-paths.ts';
import { runShell } from '../../shell/run-shell.ts';
import type { ShellDeps, ShellIo, StreamingHash } from '../../shell/shell-io.ts';
import { program } from '../program.ts';
import { variableWarnings } from '../variable-warnings.ts';
import { diskAttributes, lateHashPool, lateLogins, lateMounts, runLocal } from './late-parts.ts';
import type { RemoteFiles } from '../../client/remote-files.ts';
import type { Send } from '../../protocol/send.ts';
import { type FoundKey, findKey, keyFromEnvironment, keyWarnings } from './find-key.ts';

/** Time for the system to stop the process before the terminal is taken back. */
const suspendedMsMin = 50;

/** Runs the shell or one command in this process; resolves with its status. */
export async function runShellProcess(argv: readonly string[], io: ShellIo = processIo()): Promise<number> {
  const closers: (() => void | Promise<void>)[] = [];
  const signals = new Signals();
  const plain = httpSend({}, { clock: nodeClock });
  let isMount = false;
  const hasher = lateHashPool(() => isMount);
  closers.push(() => plain.close(), () => hasher.close());
  const keyDeps = { plain, clock: nodeClock, rng: nodeRng() };
  const keyedSends = async (key: FoundKey, trackers: readonly string[]): Promise<(as: number | 's3' | undefined) => Send> => {
    const { sendWithKey } = await import('./machine-logins.ts');
    return (as) => {
      const send = sendWithKey(key, { trackers, as }, keyDeps);
      closers.push(() => send.close());
      return send;
    };
  };
  const clientOn = (send: Send, options: OffshoreClientOptions): RemoteFiles => createOffshoreClient(options, {
    send, hasher, clock: nodeClock, rng: nodeRng(),
    sha256: sha256Of,
  });
  const deps: ShellDeps = {
    clock: nodeClock, rng: nodeRng(), ...program,
    zone: (wallMs) => -new Date(wallMs).getTimezoneOffset(),
    machine: machineTag(process.getuid?.() ?? 0),
    sha256: () => streamingHash('sha256'), md5: () => streamingHash('md5'),
    runLocal,
    diskAttributes,
    mounts: lateMounts({
      onServe: () => {
        isMount = true;
        signals.bePatient(limits.mountStopMsMax);
      },
    }),
    logins: lateLogins(async () => (await import('./machine-logins.ts')).machineLogins(io.env, keyDeps)),
    lookUpHost: async (host) => (await import('../../platform/outbound/look-up-host.ts')).lookUpHost(host),
    backupTools: async () => (await import('../backup/backup-tools.ts')).backupTools(hasher),
    syncedFolders: async () => (await import('../sync/synced-folders.ts')).syncedFolders(io.env, { ...keyDeps, hasher }),
    importBuckets: async (options, given, signal) => {
      const key = mustExist(await findKey(given.trackers, io.env, { send: plain, clock: nodeClock }), 'the command has checked that root is logged in');
      const send = (await keyedSends(key, given.trackers))('s3');
      await (await import('./bucket-import.ts')).runBucketImport(options, { ...given, send, hasher }, signal);
    },
    variableWarnings: async () => [...await variableWarnings(io.env, 'misspelt'), ...keyWarnings(io.env)],
    keyTrackers: () => keyFromEnvironment(io.env)?.trackers,
    connect: async (given, { exchanges, contact, ...options }) => {
      const key = await findKey(given, io.env, { send: plain, clock: nodeClock });
      const trackers = key?.movedTo ?? given;
      const own = key === undefined ? plain : (await keyedSends(key, trackers))(undefined);
      const send = contact?.wrap(trackers, own) ?? own;
      return clientOn(exchanges === undefined ? send : tracedSend(send, nodeClock, exchanges), { trackers, hasKey: key !== undefined, ...options });
    },
    connectAs: async (given, options) => {
      const key = await findKey(given, io.env, { send: plain, clock: nodeClock });
      const trackers = key?.movedTo ?? given;
      const sendAs = key === undefined ? undefined : await keyedSends(key, trackers);
      return sendAs && ((uid) => clientOn(sendAs(uid), { trackers, hasKey: true, ...options }));
    },
    interrupts: (onInterrupt) => signals.listen(onInterrupt),
    suspend: () => new Promise((resolve) => {
      // The whole job, as the terminal does it. Where nobody could continue it (the only program of a container's terminal) the system
      // lets it run on: a timer comes back in both cases, SIGCONT would not.
      if (process.platform !== 'win32') process.kill(0, 'SIGTSTP');
      nodeClock.schedule(suspendedMsMin, resolve);
    }),
    exitNow: (status) => process.exit(status),
  };
  try {
    const status = await runShell(argv, io, deps);
    return signals.isTerminated ? exitStatus.terminated : status;
  } finally {
    signals.close();
    for (const close of closers) await close();
  }
}

function processIo(): ShellIo {
  return { stdin: process.stdin, stdout: process.stdout, stderr: process.stderr, env: userEnvironment(), cwd: withSlashes(process.cwd()) };
}

function streamingHash(algorithm: string): StreamingHash {
  const hash = createHash(algorithm);
  return { update: (bytes) => void hash.update(bytes), hex: () => hash.digest('hex') };
}

/**
 * SIGINT interrupts what runs. SIGTERM does too, and what has not ended then is left after a moment. A hang-up ends the process at once where it has
 * a terminal, but a mount first saves what is open.
 */
class Signals {
  isTerminated = false;
  #patienceMs: number = second;
  readonly #listeners = new Set<() => void>();

  constructor() {
    process.on('SIGINT', this.#onInterrupt);
    process.on('SIGTERM', this.#onTerminate);
    if (!endsWithTerminal) process.on('SIGHUP', this.#onStrayHangUp);
  }

  listen(onInterrupt: () => void): () => void {
    this.#listeners.add(onInterrupt);
    return () => void this.#listeners.delete(onInterrupt);
  }

  /** What runs now has something to put in order before it ends. */
  bePatient(ms: number): void {
    this.#patienceMs = ms;
    if (endsWithTerminal) process.on('SIGHUP', this.#onTerminate);
  }

  close(): void {
    process.off('SIGINT', this.#onInterrupt);
    for (const signal of ['SIGTERM', 'SIGHUP'] as const) process.off(signal, this.#onTerminate);
    process.off('SIGHUP', this.#onStrayHangUp);
  }

  readonly #onStrayHangUp = (): void => {};

  readonly #onInterrupt = (): void => {
    if (this.#listeners.size === 0) process.exit(exitStatus.interrupted);
    for (const listener of this.#listeners) listener();
  };

  readonly #onTerminate = (): void => {
    this.isTerminated = true;
    this.#onInterrupt();
    nodeClock.schedule(this.#patienceMs, () => process.exit(exitStatus.terminated));
  };
}
