// Watches the cluster's health from a gateway, and sends each alarm once. The settings and the record of sent alarms are
// kept on disk, so that a gateway that restarts during an outage neither misses nor repeats its alarm.

import * as v from 'valibot';
import { onAbort } from '../../../async/abort.ts';
import { within } from '../../../async/deadline.ts';
import { sleep } from '../../../async/sleep.ts';
import { concatBytes } from '../../../base/bytes.ts';
import { isOffshoreError, messageOf } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import type { RemoteFiles } from '../../../client/remote-files.ts';
import type { TrustedNode } from '../../../model/access.ts';
import { readPrivate, writePrivate } from '../../../platform/private-files.ts';
import {
  type AlarmChannel,
  alarmChannels,
  alarmClaimAnswer,
  alarmSettings,
  type AlarmSettings,
  type AlarmTestResult,
  newestSent,
  noAlarms,
  nothingSent,
  sentAlarms,
  withStoredPassword,
} from '../../../protocol/alarm-api.ts';
import { headerNames, jsonType } from '../../../protocol/headers.ts';
import { decodeJson, encodeJson } from '../../../protocol/json-body.ts';
import { pathTo } from '../../../protocol/routes.ts';
import type { TypeOf } from '../../../protocol/schema/typed.ts';
import type { Send } from '../../../protocol/send.ts';
import type { RoleDeps } from '../../role.ts';
import { ConditionTimer, type Observation, observe } from './condition.ts';
import { type AlarmMessage, deliver } from './deliver.ts';

export interface AlarmMonitorDeps extends Pick<RoleDeps, 'clock' | 'log'> {
  /** Both act as the gateway itself. */
  readonly files: Pick<RemoteFiles, 'status' | 'accounts'>;
  readonly send: Send;
  readonly nodes: () => readonly TrustedNode[];
}

const savedState = v.object({ settings: alarmSettings, sent: sentAlarms });

export class AlarmMonitor {
  readonly #path: string;
  readonly #deps: AlarmMonitorDeps;
  readonly #timer = new ConditionTimer();
  #state: TypeOf<typeof savedState>;
  #nextPingMs = 0;
  #nextAttemptMs = 0;
  /** The last mail, while the server defers some of its recipients. */
  #deferred:
    | {
        readonly number: number;
        readonly message: AlarmMessage;
        readonly recipients: readonly string[];
        readonly dueMs: number;
      }
    | undefined;
  #wake = new AbortController();

  constructor({ data }: { readonly data: string }, deps: AlarmMonitorDeps) {
    this.#path = `${data}/alarms.json`;
    this.#deps = deps;
    const saved = v.safeParse(v.pipe(v.string(), v.parseJson(), savedState), readPrivate(this.#path));
    this.#state = saved.success ? saved.output : { settings: noAlarms, sent: nothingSent };
  }

  /** Runs until `signal`. Throws only on a bug. */
  async run(signal: AbortSignal): Promise<void> {
    onAbort(signal, () => this.wake());
    while (!signal.aborted) {
      this.#wake = new AbortController();
      await this.#check(signal);
      const pauseMs = Math.min(limits.alarmCheckMsMax, this.#state.settings.delayMs / 4);
      await sleep(pauseMs, this.#deps.clock, this.#wake.signal).catch(() => undefined);
    }
  }

  /** Call when the settings have changed. */
  wake(): void {
    this.#wake.abort();
  }

  /** Tests `draft`, or else the stored settings. */
  async sendTest(
    user: string,
    draft: AlarmSettings | undefined,
    signal: AbortSignal,
  ): Promise<readonly AlarmTestResult[]> {
    const stored = await this.#deps.files.accounts.alarms(signal);
    const settings = draft === undefined ? stored : withStoredPassword(draft, stored);
    const message = {
      severity: 'test',
      title: 'Test alarm',
      text: `${user} sent this test. Alarms will reach you here.`,
    } as const;
    const channels = ([...alarmChannels, 'ping'] as const).filter((channel) => settings[channel] !== undefined);
    return Promise.all(
      channels.map(async (channel) => ({
        channel,
        failure: (await deliver(channel, settings, message, signal))?.reason,
      })),
    );
  }

  async #check(signal: AbortSignal): Promise<void> {
    const { files, clock } = this.#deps;
    const settings = (await this.#attempt(signal, (inner) => files.accounts.alarms(inner))) ?? this.#state.settings;
    this.#update({ settings });
    if ((settings.webhook ?? settings.mail ?? settings.ping) === undefined) return;
    const observation = observe(await this.#attempt(signal, (inner) => files.status(inner)));
    if (signal.aborted) return;
    const nowMs = clock.monotonicMs();
    this.#timer.record(observation?.condition, nowMs);
    const due = (): readonly AlarmChannel[] =>
      alarmChannels.filter(
        (channel) =>
          settings[channel] !== undefined &&
          this.#timer.isDue({ reported: this.#state.sent[channel].condition, delayMs: settings.delayMs, nowMs }),
      );
    const claims = nowMs >= this.#nextAttemptMs && due().length > 0;
    if ((await this.#exchange({ claims }, signal)) && observation !== undefined) {
      await Promise.all(due().map((channel) => this.#send(channel, observation, signal)));
      await this.#exchange({ claims: false }, signal);
    }
    await this.#sendDeferred(signal);
    if (observation?.condition !== 'NO LEADER' && nowMs >= this.#nextPingMs && settings.ping !== undefined) {
      this.#nextPingMs = nowMs + limits.alarmPingMs;
      const failure = await deliver('ping', settings, { severity: 'test', title: '', text: '' }, signal);
      if (failure !== undefined) this.#deps.log.warn('alarm.failed', { channel: 'ping', reason: failure.reason });
    }
  }

  async #send(channel: AlarmChannel, { condition, message }: Observation, signal: AbortSignal): Promise<void> {
    const { log } = this.#deps;
    const failure = await deliver(channel, this.#state.settings, message, signal);
    if (failure !== undefined) log.warn('alarm.failed', { channel, reason: failure.reason });
    if (failure !== undefined && failure.deferred === undefined) {
      // The pause also gives the other gateways their turn, which may have a route to the receiver.
      this.#nextAttemptMs = this.#retryAtMs();
      return;
    }
    const { sent } = this.#state;
    this.#update({ sent: { ...sent, [channel]: { number: sent[channel].number + 1, condition } } });
    log.info('alarm.sent', { channel, condition });
    if (failure?.deferred !== undefined)
      this.#deferred = {
        number: sent.mail.number + 1,
        message,
        recipients: failure.deferred,
        dueMs: this.#retryAtMs(),
      };
  }

  /** Repeats the mail only for the recipients who lack it, until a newer one replaces it. */
  async #sendDeferred(signal: AbortSignal): Promise<void> {
    const [deferred, { settings, sent }] = [this.#deferred, this.#state];
    if (deferred?.number !== sent.mail.number || this.#deps.clock.monotonicMs() < deferred.dueMs) return;
    const recipients = deferred.recipients.filter((each) => settings.mail?.recipients.includes(each));
    if (settings.mail === undefined || recipients.length === 0) return;
    const failure = await deliver(
      'mail',
      { ...settings, mail: { ...settings.mail, recipients } },
      deferred.message,
      signal,
    );
    if (failure !== undefined) this.#deps.log.warn('alarm.failed', { channel: 'mail', reason: failure.reason });
    this.#deferred = failure && { ...deferred, recipients: failure.deferred ?? recipients, dueMs: this.#retryAtMs() };
  }

  #retryAtMs(): number {
    return this.#deps.clock.monotonicMs() + Math.min(limits.alarmClaimMs, this.#state.settings.delayMs);
  }

  /**
   * Shares the record of sent alarms, and returns whether this gateway may send. The first tracker that responds decides,
   * or else the first seeder. A gateway that reaches no node sends, because a duplicate is better than silence.
   */
  async #exchange({ claims }: { readonly claims: boolean }, signal: AbortSignal): Promise<boolean> {
    const message = {
      method: 'POST',
      path: pathTo('claimAlarm'),
      headers: { [headerNames.contentType]: jsonType },
      body: [encodeJson({ sent: this.#state.sent, claims })],
    } as const;
    for (const role of ['tracker', 'seeder']) {
      const nodes = this.#deps
        .nodes()
        .filter((node) => node.role === role && node.state !== 'removed' && node.url !== '');
      const responses = await Promise.all(
        nodes
          .slice(0, limits.pingsInFlight)
          .map(({ url }) => this.#attempt(signal, (inner) => this.#deps.send({ ...message, to: url }, inner))),
      );
      const answers = responses
        .map((response) => response && decodeJson(concatBytes(response.body)))
        .filter((body) => v.is(alarmClaimAnswer, body));
      this.#update({ sent: answers.map(({ sent }) => sent).reduce(newestSent, this.#state.sent) });
      if (answers[0] !== undefined) return answers[0].isGranted;
    }
    return claims && !signal.aborted;
  }

  #attempt<Value>(signal: AbortSignal, request: (signal: AbortSignal) => Promise<Value>): Promise<Value | undefined> {
    return within(signal, limits.alarmRequestMs, this.#deps.clock, request).catch((error: unknown) =>
      isOffshoreError(error) || signal.aborted ? undefined : Promise.reject(error),
    );
  }

  #update(change: Partial<TypeOf<typeof savedState>>): void {
    const before = JSON.stringify(this.#state);
    this.#state = { ...this.#state, ...change };
    try {
      if (JSON.stringify(this.#state) !== before) writePrivate(this.#path, JSON.stringify(this.#state));
    } catch (error) {
      // The failed disk may be the very thing to report.
      this.#deps.log.warn('alarm.failed', { channel: 'disk', reason: messageOf(error) });
    }
  }
}
