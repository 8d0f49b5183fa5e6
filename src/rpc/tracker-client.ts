// Requests to the trackers: reads from any of them, mutations at the leader, both across dead trackers and leader changes until
// a deadline. It never repeats a mutation on its own account: callers make that safe by sessions and are told what is unsure.

import { retry, type Attempt, type RetryWay } from '../async/retry.ts';
import type { Backoff } from '../async/backoff.ts';
import type { Clock } from '../base/clock.ts';
import { OffshoreError, isOffshoreError } from '../base/errors.ts';
import type { LogIndex } from '../base/ids.ts';
import { limits, second } from '../base/limits.ts';
import type { Rng } from '../base/rng.ts';
import { randomInt } from '../base/rng.ts';
import { bytesType, headerNames, jsonType } from '../protocol/headers.ts';
import { encodeJson } from '../protocol/json-body.ts';
import { pathTo, type RouteName, routes } from '../protocol/routes.ts';
import type { Answer, Headers, Message, Send } from '../protocol/send.ts';
import { mustParse } from '../protocol/schema/matches-schema.ts';
import type { Schema, TypeOf } from '../protocol/schema/typed.ts';
import type { ClusterIdentity } from './cluster-identity.ts';
import { learn, newLeaderView, nextTracker, type LeaderView, type Purpose } from './core/leader-view.ts';
import { LeaderDoubt } from './leader-doubt.ts';
import { mustSucceed, sendWithin } from './send-within.ts';

export type Query = Readonly<Record<string, string | number | undefined>>;

/** `unsure`: an earlier try may have taken effect too, because its answer never came. */
export interface Mutated<T> {
  readonly value: T;
  readonly unsure: boolean;
}

interface Ask<Of extends Schema = Schema> {
  readonly purpose: Purpose;
  readonly route: RouteName;
  readonly query: Query;
  readonly body: readonly Uint8Array[];
  readonly schema: Of;
  /** A read whose question is a body. */
  readonly isRead?: true;
  /** The tracker may hold its response for so long. */
  readonly holdMs?: number | undefined;
  /** Trackers asked in this round. */
  readonly tried: Set<string>;
  unsure: boolean;
}

const jsonHeaders: Headers = { [headerNames.contentType]: jsonType };
const bytesHeaders: Headers = { [headerNames.contentType]: bytesType };

const backoff: Backoff = { baseMs: 20, capMs: 250 };

/** Those that take `at`. */
const pastRoutes: readonly RouteName[] = ['node', 'list', 'find', 'manifest'];

/** Those that wait for news. */
const waitingRoutes: readonly RouteName[] = ['feed', 'watch', 'lease', 's3Events'];

/** Every tracker answers alike, so nothing is cured by another copy: a leader without space is no space. */
const ways: readonly RetryWay[] = ['leader', 'later'];

/** What a tracker said that another one may say better: `retry` goes on, and the caller gets what was said if nobody does. */
class BrokenTracker extends OffshoreError {
  constructor(said: OffshoreError) {
    super('unreachable', said.details, { cause: said });
  }
}

export class TrackerClient {
  readonly #timeoutMs: number;
  readonly #identity: ClusterIdentity;
  readonly #send: Send;
  readonly #clock: Clock;
  readonly #rng: Rng;
  /** Spreads clients over the trackers. */
  readonly #turn: number;
  readonly #doubt: LeaderDoubt;
  /** Reads of the namespace are as of this entry, and nothing can be changed. */
  readonly #at: LogIndex | undefined;
  readonly #localUrls: ReadonlySet<string> | undefined;
  #localAvoidedUntilMs = 0;
  #holder: Headers = {};
  #view: LeaderView;
  /** Until the first answer of any tracker: when this client began to ask. Nobody answering at all means a wrong address or no cluster. */
  #contact: { readonly kind: 'made' } | { readonly kind: 'sought'; readonly sinceMs: number | undefined } = { kind: 'sought', sinceMs: undefined };

  constructor(options: { readonly trackers: readonly string[]; readonly timeoutMs: number; readonly at?: LogIndex }, deps: { readonly identity: ClusterIdentity; readonly send: Send; readonly clock: Clock; readonly rng: Rng; readonly localUrls?: ReadonlySet<string> | undefined }) {
    this.#localUrls = deps.localUrls;
    this.#timeoutMs = options.timeoutMs;
    this.#at = options.at;
    this.#identity = deps.identity;
    this.#send = deps.send;
    this.#clock = deps.clock;
    this.#rng = deps.rng;
    this.#turn = randomInt(deps.rng, 0, 1023);
    this.#view = newLeaderView(options.trackers.map(withoutSlash));
    this.#doubt = new LeaderDoubt({ ...deps, trackers: () => this.#view.trackers });
  }

  /** How long one request is retried. */
  get timeoutMs(): number {
    return this.#timeoutMs;
  }

  /** Every tracker known now. */
  get trackers(): readonly string[] {
    return this.#view.trackers;
  }

  /** Whether reads are as of an earlier entry. */
  get showsPast(): boolean {
    return this.#at !== undefined;
  }

  /** From now on every request says that it comes from the holder of leases on trees: nothing in these has to wait for itself. */
  holdAs(holder: string): void {
    this.#holder = { [headerNames.holder]: holder };
  }

  /** A linearizable read from any tracker; `lead` prefers the leader, for what only it knows. */
  async read<Of extends Schema>(route: RouteName, query: Query, schema: Of, signal: AbortSignal, purpose: Purpose = 'read'): Promise<TypeOf<Of>> {
    const when = this.#at !== undefined && pastRoutes.includes(route) ? { at: this.#at } : {};
    return this.#run({ purpose: this.#prefersLeader ? 'lead' : purpose, route, query: { ...query, ...when }, body: [], schema, tried: new Set(), unsure: false }, signal);
  }

  /** A linearizable read with a body. Without a local tracker it prefers the leader, which needs the fewest messages for it and has always applied the log. */
  query<Of extends Schema>(route: RouteName, body: unknown, schema: Of, signal: AbortSignal): Promise<TypeOf<Of>> {
    const purpose = this.#view.leader === undefined ? 'read' : 'lead';
    return this.#run({ purpose, route, query: {}, body: [encodeJson(body)], schema, isRead: true, tried: new Set(), unsure: false }, signal);
  }

  /** A mutation at the leader. Throws `outcome-unknown` when time is up and a try may have taken effect. */
  async mutate<Of extends Schema>(route: RouteName, body: unknown, schema: Of, signal: AbortSignal): Promise<Mutated<TypeOf<Of>>> {
    if (this.#at !== undefined) throw new OffshoreError('permission-denied', { index: this.#at }, { message: 'History is read-only' });
    const ask: Ask<Of> = { purpose: 'lead', route, query: {}, body: [encodeJson(body)], schema, tried: new Set(), unsure: false };
    try {
      return { value: await this.#run(ask, signal), unsure: ask.unsure };
    } catch (error) {
      if (ask.unsure && isOffshoreError(error) && error.code !== 'aborted') throw new OffshoreError('outcome-unknown', error.details, { cause: error });
      throw error;
    }
  }

  /** A request to the leader that does no harm when it arrives twice, also from a client of the past. */
  ask<Of extends Schema>(route: RouteName, body: unknown, schema: Of, signal: AbortSignal, holdMs?: number): Promise<TypeOf<Of>> {
    return this.#run({ purpose: 'lead', route, query: {}, body: [encodeJson(body)], schema, holdMs, tried: new Set(), unsure: false }, signal);
  }

  /** One attempt at one tracker, with a binary body. */
  async post<Of extends Schema>(url: string, route: RouteName, { body, schema, timeoutMs }: { readonly body: Uint8Array; readonly schema: Of; readonly timeoutMs: number }, signal: AbortSignal): Promise<TypeOf<Of>> {
    const message: Message = { to: url, method: 'POST', path: pathTo(route), headers: { ...this.#identity.headers(), ...this.#holder, ...bytesHeaders }, body: [body] };
    const answer = await sendWithin(message, timeoutMs, { send: this.#send, clock: this.#clock }, signal);
    this.#identity.check(answer, url);
    return mustParse(mustSucceed(answer, url), schema, url);
  }

  /** The holder of a lease commits large entries. A follower would have to apply them before it responds, and the leader has done so. */
  get #prefersLeader(): boolean {
    return headerNames.holder in this.#holder && this.#view.leader !== undefined;
  }

  async #run<Of extends Schema>(ask: Ask<Of>, signal: AbortSignal): Promise<TypeOf<Of>> {
    const options = { attemptsMax: limits.trackerAttemptsMax * Math.ceil(this.#timeoutMs / limits.requestTimeoutMs), deadlineMs: this.#timeoutMs, backoff, ways };
    try {
      return await retry((attempt) => this.#attempt(ask, attempt), options, { clock: this.#clock, rng: this.#rng }, signal);
    } catch (error) {
      throw this.#lastWord(error instanceof BrokenTracker ? error.cause : error);
    }
  }

  /** After several trackers were asked in vain, the one that was asked last explains nothing. */
  #lastWord(error: unknown): unknown {
    if (!isOffshoreError(error) || (error.code !== 'unreachable' && error.code !== 'timeout') || this.#view.trackers.length < 2) return error;
    const { node: _, ...details } = error.details;
    return new OffshoreError(error.code, details, { cause: error, message: 'The cluster did not respond in time' });
  }

  async #attempt<Of extends Schema>(ask: Ask<Of>, attempt: Attempt): Promise<TypeOf<Of>> {
    const url = this.#next(ask);
    ask.tried.add(url);
    const startedMs = this.#clock.monotonicMs();
    try {
      const answer = await this.#askOne(url, ask, attempt.signal);
      this.#identity.check(answer, url);
      const value = mustParse(mustSucceed(answer, url), ask.schema, url);
      this.#contact = { kind: 'made' };
      this.#view = learn(this.#view, ask.purpose === 'lead' && !isRead(ask) ? { kind: 'led', url } : { kind: 'answered', url });
      return value;
    } catch (error) {
      if (this.#localUrls?.has(url) === true && isRead(ask) && isOffshoreError(error) && error.code !== 'aborted' && error.code !== 'not-leader' && error.row.status >= 500) this.#avoidLocal(startedMs);
      throw this.#afterFailure(url, ask, error, attempt.signal);
    }
  }

  /** A timeout above the default is a request to wait, also for a cluster that is starting. The wait ends in time to name the cause. */
  get #firstContactMsMax(): number {
    return this.#timeoutMs > limits.requestTimeoutMs ? this.#timeoutMs - second : limits.firstContactMsMax;
  }

  #soughtForMs(): number {
    const now = this.#clock.monotonicMs();
    if (this.#contact.kind === 'made') return 0;
    if (this.#contact.sinceMs === undefined) this.#contact = { kind: 'sought', sinceMs: now };
    return now - (this.#contact.sinceMs ?? now);
  }

  /** A tracker that is catching up keeps reads waiting, so it is avoided for a multiple of the time that it has cost. */
  #avoidLocal(startedMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    this.#localAvoidedUntilMs = nowMs + limits.trackerPenaltyMs + limits.localTrackerPenaltyFactor * (nowMs - startedMs);
  }

  #next(ask: Ask): string {
    const local = this.#view.trackers.find((url) => this.#localUrls?.has(url));
    const mayBeLocal = ask.tried.size === 0 && (ask.purpose === 'read' || ask.isRead === true);
    if (local !== undefined && mayBeLocal && this.#clock.monotonicMs() >= this.#localAvoidedUntilMs) return local;
    const pick = (): string | undefined => nextTracker(this.#view, { purpose: ask.purpose, tried: ask.tried, turn: this.#turn, nowMs: this.#clock.monotonicMs() });
    const url = pick();
    if (url !== undefined) return url;
    ask.tried.clear();
    const again = pick();
    if (again === undefined) throw new OffshoreError('bad-option', { option: 'tracker' }, { message: 'No tracker specified' });
    return again;
  }

  #askOne(url: string, ask: Ask, signal: AbortSignal): Promise<Answer> {
    const type = ask.body.length === 0 ? undefined : jsonHeaders;
    const message: Message = { to: url, method: routes[ask.route].method, path: pathTo(ask.route, undefined, ask.query), headers: { ...this.#identity.headers(), ...this.#holder, ...type }, body: ask.body };
    const deps = { send: this.#send, clock: this.#clock };
    if (ask.holdMs !== undefined || waitingRoutes.includes(ask.route)) return sendWithin(message, (ask.holdMs ?? 0) + limits.trackerReadMs, deps, signal);
    const [needs, timeoutMs] = isRead(ask) ? (['any-tracker', limits.trackerReadMs] as const) : (['leader', limits.trackerMutationMs] as const);
    return this.#doubt.during(url, signal, (inner) => sendWithin(message, timeoutMs, deps, inner), needs);
  }

  /** Learns from the failure; answers what to throw, so that the table's row for it says how to go on. */
  #afterFailure(url: string, ask: Ask, error: unknown, signal: AbortSignal): unknown {
    if (!isOffshoreError(error)) return error;
    const { moved } = error.details;
    if (Array.isArray(moved) && moved.length > 0) {
      this.#view = newLeaderView(moved.map(String));
      this.#contact = { kind: 'made' };
    }
    // One that takes the connection and does not answer in time is there: without a leader, trackers keep reads waiting.
    if (error.code !== 'unreachable') this.#contact = { kind: 'made' };
    if (this.#contact.kind === 'sought' && error.code === 'unreachable' && this.#soughtForMs() >= this.#firstContactMsMax) {
      const { hint } = error.details;
      return new OffshoreError('no-tracker', { trackers: this.#view.trackers, ...(hint === undefined ? {} : { hint }) }, { cause: error });
    }
    if (isSilence(error) && !wasNeverSent(error)) ask.unsure ||= !isRead(ask);
    if (signal.aborted) return error;
    const { leader } = error.details;
    const knowsNone = error.code === 'no-leader' && ask.purpose === 'lead';
    if (error.code === 'not-leader' || knowsNone || typeof leader === 'string') this.#follow(url, typeof leader === 'string' ? { leader: withoutSlash(leader) } : {}, ask);
    // It lives, and will be among the first to know the next leader.
    if (error.code === 'not-leader' || knowsNone) return error;
    if (error.row.retry !== 'never' || isSilence(error)) this.#view = learn(this.#view, { kind: 'failed', url, nowMs: this.#clock.monotonicMs() });
    // A tracker that is broken, or does not know what became of the request: another try, under the same sequence, finds out.
    return isSilence(error) && error.row.retry !== 'later' ? new BrokenTracker(error) : error;
  }

  /** Whoever is named is asked next, even when it was asked before it became leader. */
  #follow(url: string, named: { readonly leader?: string }, ask: Ask): void {
    this.#view = learn(this.#view, { kind: 'not-leader', url, ...named });
    if (this.#view.leader !== undefined && this.#view.leader !== url) ask.tried.delete(this.#view.leader);
  }
}

function isRead(ask: Ask): boolean {
  return ask.isRead === true || ask.body.length === 0;
}

/** After these the request may or may not have been carried out: no answer, or one from a tracker that is about to end (status 500). */
export function isSilence(error: OffshoreError): boolean {
  const { status } = error.row;
  return error.code === 'unreachable' || error.code === 'timeout' || error.code === 'aborted' || error.code === 'bad-answer' || error.code === 'outcome-unknown' || status === 500;
}

/** There was no connection to send it by. */
function wasNeverSent({ code, details }: OffshoreError): boolean {
  return code === 'unreachable' && /^(?:ECONNREFUSED|ENOTFOUND|EAI_AGAIN|EHOSTUNREACH|ENETUNREACH|ENOTTRUSTED)$/.test(String(details['reason']));
}

function withoutSlash(url: string): string {
  return url.endsWith('/') ? url.slice(0, -1) : url;
}
