// Explains on standard error, once per command, why the cluster is not responding: while the command is waiting, or
// after it has failed. The wording comes from `status`. Nothing is printed with --json.

import type { TrackerContact, ClusterProbe, UnresponsiveTracker } from '../../client/wire/tracker-contact.ts';
import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { cureOf } from '../core/diagnosis.ts';
import { exitStatus } from '../failure.ts';
import { headlineOf } from '../reports/health-text.ts';
import { adviceLines } from '../reports/machine-advice.ts';
import { storageShortage } from '../reports/seeder-shortage.ts';

export interface MonitoredCommand {
  /** Commands such as `status` report the cluster's condition themselves. */
  readonly reports: 'nothing' | 'cluster-status';
  readonly signal: AbortSignal;
  warn(text: string): Promise<void>;
}

/** Headlines that explain why a command waits or fails. Only `status` shows the others. */
const blockingHeadlines: readonly string[] = ['NO SEEDER', 'READ-ONLY', 'FULL', 'NOT ALL READABLE'];

const waitingText = 'Waiting for the cluster until --timeout; press Ctrl-C to stop';

export class OutageReporter {
  readonly #contact: TrackerContact;
  readonly #clock: Clock;
  #running = 0;
  #isReported = false;

  constructor(contact: TrackerContact, clock: Clock) {
    this.#contact = contact;
    this.#clock = clock;
  }

  /** Returns the exit status of `call`. Nested commands and the commands of a pipeline share one message. */
  async monitor(command: MonitoredCommand, call: () => Promise<number>): Promise<number> {
    if (this.#running === 0) this.#isReported = false;
    this.#running += 1;
    const finished = new AbortController();
    const watching = this.#watch(command, finished.signal).catch(() => {});
    try {
      const status = await call();
      if (status === exitStatus.unavailable && !command.signal.aborted)
        await this.#report(command, command.signal).catch(() => {});
      return status;
    } finally {
      this.#running -= 1;
      finished.abort();
      await watching;
    }
  }

  /** Whether the cluster is currently unable to store or read any file for this reason. */
  async blocksAllFiles(reason: 'no-space' | 'unavailable', signal: AbortSignal): Promise<boolean> {
    const probe = await this.#contact.probe(signal);
    if (probe === undefined) return false;
    if (probe.kind === 'silent') return reason === 'unavailable';
    const shortage = storageShortage(probe.status)?.word;
    if (reason === 'no-space') return shortage === 'FULL';
    return shortage === 'NO SEEDER' || shortage === 'READ-ONLY' || headlineOf(probe.status).word === 'NO LEADER';
  }

  async #watch(command: MonitoredCommand, signal: AbortSignal): Promise<void> {
    while (!this.#isReported) {
      await sleep(limits.clusterLookRestMs, this.#clock, signal);
      if (this.#contact.waitedMs >= limits.silenceToldMs) await this.#report(command, signal, waitingText);
    }
  }

  async #report(command: MonitoredCommand, signal: AbortSignal, suffix = ''): Promise<void> {
    if (this.#isReported) return;
    const silentSinceMs = this.#clock.monotonicMs() - limits.silenceToldMs;
    const probe = await this.#contact.probe(signal);
    // On a slow link the probe times out while the command's own requests are answered.
    if (probe?.kind === 'silent' && suffix === waitingText && this.#contact.heardMs > silentSinceMs) return;
    const text = probe === undefined ? undefined : outageText(probe, command.reports);
    if (text === undefined || this.#isReported) return;
    this.#isReported = true;
    await command.warn(suffix === '' ? text : `${text.replace(/\.$/, '')}. ${suffix}`);
  }
}

/** Returns undefined if the cluster works, or if the command has already reported the problem. */
export function outageText(probe: ClusterProbe, reported: MonitoredCommand['reports'] = 'nothing'): string | undefined {
  if (probe.kind === 'silent') return `no tracker is responding. ${unreachableText(probe.trackers)}`;
  if (reported !== 'nothing') return undefined;
  const headline = headlineOf(probe.status);
  const shortage = storageShortage(probe.status);
  // Missing seeders must be started or added whatever else is wrong, so they are reported first.
  const { word, text } = headline.word !== 'NO LEADER' && shortage?.word === 'NO SEEDER' ? shortage : headline;
  if (word === 'NO LEADER')
    return [`the cluster is not available: ${text}`, ...adviceLines(probe.status).slice(-1)].join('. ');
  return blockingHeadlines.includes(word) ? `${word}: ${text}` : undefined;
}

/** Groups trackers that are unreachable for the same reason into one sentence. */
function unreachableText(trackers: readonly UnresponsiveTracker[]): string {
  const reasons = [...new Set(trackers.map(({ reason }) => reason))];
  return reasons
    .map(
      (reason) =>
        `${trackers.flatMap((each) => (each.reason === reason ? each.url : [])).join(', ')}: ${reason}. ${cureOf(reason)}`,
    )
    .join(' ');
}
