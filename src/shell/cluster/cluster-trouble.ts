// Explains on standard error, once per command, why the cluster is not responding: while the command is waiting, or
// after it has failed. The wording comes from `status`. Nothing is printed with --json.

import type { TrackerContact, ClusterLook, SilentTracker } from '../../client/wire/tracker-contact.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { cureOf } from '../core/diagnosis.ts';
import { exitStatus } from '../failure.ts';
import { headlineOf } from '../reports/health-text.ts';
import { storageShortage } from '../reports/seeder-shortage.ts';

export interface TroubledCommand {
  /** Commands such as `status` report the cluster's condition themselves. */
  readonly tells: 'nothing' | 'how the cluster is';
  readonly signal: AbortSignal;
  say(text: string): Promise<void>;
}

/** Headlines that explain why a command waits or fails. Only `status` shows the others. */
const explaining: readonly string[] = ['NO SEEDER', 'READ-ONLY', 'FULL', 'NOT ALL READABLE'];

const waitingText = 'Waiting for the cluster until --timeout; press Ctrl-C to stop';

export class ClusterTrouble {
  readonly #contact: TrackerContact;
  readonly #clock: Clock;
  #running = 0;
  #isTold = false;

  constructor(contact: TrackerContact, clock: Clock) {
    this.#contact = contact;
    this.#clock = clock;
  }

  /** Returns the exit status of `call`. Nested commands and the commands of a pipeline share one message. */
  async during(command: TroubledCommand, call: () => Promise<number>): Promise<number> {
    if (this.#running === 0) this.#isTold = false;
    this.#running += 1;
    const over = new AbortController();
    const watching = command.tells === 'nothing' ? this.#watch(command, over.signal).catch(() => {}) : undefined;
    try {
      const status = await call();
      if (status === exitStatus.unavailable && !command.signal.aborted)
        await this.#tell(command, command.signal).catch(() => {});
      return status;
    } finally {
      this.#running -= 1;
      over.abort();
      await watching;
    }
  }

  /** Whether the cluster is currently unable to store or read any file for this reason. */
  async stopsFiles(why: 'no-space' | 'unavailable', signal: AbortSignal): Promise<boolean> {
    const found = await this.#contact.look(signal);
    if (found === undefined) return false;
    if (found.kind === 'silent') return why === 'unavailable';
    const shortage = storageShortage(found.status)?.word;
    if (why === 'no-space') return shortage === 'FULL';
    return shortage === 'NO SEEDER' || shortage === 'READ-ONLY' || headlineOf(found.status).word === 'NO LEADER';
  }

  async #watch(command: TroubledCommand, signal: AbortSignal): Promise<void> {
    while (!this.#isTold) {
      await sleep(limits.clusterLookRestMs, this.#clock, signal);
      if (this.#contact.waitedMs >= limits.silenceToldMs) await this.#tell(command, signal, waitingText);
    }
  }

  async #tell(command: TroubledCommand, signal: AbortSignal, next = ''): Promise<void> {
    if (this.#isTold) return;
    const found = await this.#contact.look(signal);
    const text = found === undefined ? undefined : troubleText(found, command.tells);
    if (text === undefined || this.#isTold) return;
    this.#isTold = true;
    await command.say(next === '' ? text : `${text.replace(/\.$/, '')}. ${next}`);
  }
}

/** Returns undefined if the cluster works, or if the command has already reported the problem. */
export function troubleText(found: ClusterLook, told: TroubledCommand['tells'] = 'nothing'): string | undefined {
  if (found.kind === 'silent') return `no tracker is responding. ${silenceText(found.trackers)}`;
  if (told !== 'nothing') return undefined;
  const headline = headlineOf(found.status);
  const shortage = storageShortage(found.status);
  // Missing seeders must be started or added whatever else is wrong, so they are reported first.
  const { word, text } = headline.word !== 'NO LEADER' && shortage?.word === 'NO SEEDER' ? shortage : headline;
  if (word === 'NO LEADER') return `the cluster is not available: ${text}`;
  return explaining.includes(word) ? `${word}: ${text}` : undefined;
}

/** Groups trackers that are unreachable for the same reason into one sentence. */
function silenceText(trackers: readonly SilentTracker[]): string {
  const reasons = [...new Set(trackers.map(({ reason }) => reason))];
  return reasons
    .map(
      (reason) =>
        `${trackers.flatMap((each) => (each.reason === reason ? each.url : [])).join(', ')}: ${reason}. ${cureOf(reason)}`,
    )
    .join(' ');
}
