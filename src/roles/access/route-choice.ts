// Chooses for each node between the direct route and a tunnel through the gateway. The direct route wins whenever an
// authenticated node responds on it. A message moves to the other route only while none of it has been written.

import { notNeeded, onAbort, orAborted } from '../../async/abort.ts';
import { Canceller } from '../../async/canceller.ts';
import { within } from '../../async/deadline.ts';
import { Progress, progressOf } from '../../async/progress.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, type OffshoreError } from '../../base/errors.ts';
import { limits as generalLimits } from '../../base/limits.ts';
import { tunnelLimits as limits } from '../../base/limits/tunnels.ts';
import type { HttpSend } from '../../platform/http-send.ts';
import { pathTo, routes } from '../../protocol/routes.ts';
import type { Answer, Message, Send } from '../../protocol/send.ts';

export type NetworkRoute = 'direct' | 'tunnel';

export interface RouteChoiceDeps {
  readonly clock: Clock;
  /** Creates a pool of connections to one node. It calls `onAdmitted` just before it writes a message. */
  readonly connect: (route: NetworkRoute, url: string, onAdmitted: (message: Message) => void) => HttpSend;
  readonly ownAddresses: () => readonly string[];
  readonly onChosen: (route: NetworkRoute, url: string) => void;
  /** The route to try first for a node that has not been used yet. */
  readonly usualRoute: () => NetworkRoute;
  /** The error to report when a node was reached on neither route. */
  readonly explain: (url: string, errors: RouteErrors) => OffshoreError;
}

export type RouteErrors = Readonly<Record<NetworkRoute, OffshoreError>>;

interface NodeRoutes {
  readonly url: string;
  readonly pools: Readonly<Record<NetworkRoute, HttpSend>>;
  /** Messages that wait for a connection. */
  readonly unwritten: Map<Message, Canceller>;
  /** Why each route failed, until it works again. */
  readonly errors: Partial<Record<NetworkRoute, OffshoreError | undefined>>;
  route: NetworkRoute;
  /** The time of the last direct response. */
  directMs: number;
  /** The messages in the tunnel. */
  tunnelled: number;
  check: { readonly done: Promise<void>; readonly startMs: number; endMs: number };
}

/** Silence is normal on these. */
const longPolls = [routes.watch, routes.lease, routes.feed].map(({ pattern }) => `${pattern}?`);
const unchecked = { done: Promise.resolve(), startMs: -Infinity, endMs: -Infinity };

export class RouteChoice {
  readonly #deps: RouteChoiceDeps;
  readonly #nodes = new Map<string, NodeRoutes>();
  readonly #closing = new Canceller();
  #addresses: { readonly list: readonly string[]; readonly readMs: number } = { list: [], readMs: -Infinity };

  constructor(deps: RouteChoiceDeps) {
    this.#deps = deps;
  }

  readonly send: Send = async (original, signal) => {
    const { clock } = this.#deps;
    this.#noticeNewNetwork();
    const node = this.#nodeAt(original.to);
    for (;;) {
      const [{ route }, message] = [node, { ...original }];
      const progress = new Progress(clock.monotonicMs(), progressOf(signal));
      const attempt = new Canceller(progress);
      const unsubscribe = onAbort(signal, () => attempt.abort(signal.reason));
      node.unwritten.set(message, attempt);
      try {
        return await (route === 'direct' ? this.#sendDirectly : this.#sendInTunnel)(node, message, attempt.signal);
      } catch (error) {
        if (route === 'direct' && clock.monotonicMs() - progress.lastMs >= limits.routeDoubtMs)
          this.#check(node, 'in-turn');
        if (!node.unwritten.has(message) || signal.aborted || !isOffshoreError(error)) throw error;
        if (!attempt.signal.aborted) await this.#mustFindOtherRoute(node, route, error, signal);
      } finally {
        unsubscribe();
        node.unwritten.delete(message);
      }
    }
  };

  /** Whether this machine is on the cluster's network: some node has responded directly of late. */
  get isNearby(): boolean {
    return [...this.#nodes.values()].some((node) => this.#isInReach(node));
  }

  close(): void {
    this.#closing.abort(notNeeded);
    for (const node of this.#nodes.values()) closePools(node);
  }

  readonly #sendDirectly = async (node: NodeRoutes, message: Message, signal: AbortSignal): Promise<Answer> => {
    const { clock } = this.#deps;
    const response = node.pools.direct(message, signal);
    const race = (): void => void (node.unwritten.has(message) && this.#check(node, 'at-once'));
    const cancelRace = this.#isInReach(node) ? undefined : clock.schedule(limits.directHeadStartMs, race);
    // A route that drops packets fails nothing until the timeouts.
    const doubt = (): void => {
      this.#noticeNewNetwork();
      this.#check(node, 'in-turn');
    };
    const isLongPoll = longPolls.some((start) => message.path.startsWith(start));
    const cancelDoubt = isLongPoll ? undefined : progressOf(signal)?.whenStalled(limits.routeDoubtMs, clock, doubt);
    try {
      const answer = await response;
      node.directMs = clock.monotonicMs();
      return answer;
    } finally {
      cancelRace?.();
      cancelDoubt?.();
    }
  };

  readonly #sendInTunnel = async (node: NodeRoutes, message: Message, signal: AbortSignal): Promise<Answer> => {
    if (this.#deps.clock.monotonicMs() - node.check.endMs >= limits.directRetryMs) this.#check(node, 'in-turn');
    node.tunnelled += 1;
    try {
      return await node.pools.tunnel(message, signal);
    } finally {
      node.tunnelled -= 1;
      closeUnusedTunnels(node);
    }
  };

  async #mustFindOtherRoute(
    node: NodeRoutes,
    failed: NetworkRoute,
    error: OffshoreError,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, explain } = this.#deps;
    if (error.code !== 'unreachable') throw error;
    node.errors[failed] = error;
    if (node.route === failed) this.#check(node, 'at-once');
    // Many routers do not lead their own network to its public address. Failover must not wait for that.
    const isProbablyDown = failed === 'tunnel' || this.isNearby || error.details['reason'] === 'ECONNREFUSED';
    const patienceMs = isProbablyDown ? limits.downNodeWaitMs : generalLimits.handshakeMsMax;
    const waitMs = node.check.startMs + patienceMs - clock.monotonicMs();
    if (node.route === failed && waitMs > 0)
      await within(signal, waitMs, clock, (inner) => orAborted(node.check.done, inner)).catch(() => undefined);
    if (node.route !== failed) return;
    const { direct, tunnel } = node.errors;
    throw tunnel === undefined ? error : explain(node.url, { direct: direct ?? error, tunnel });
  }

  /** Tests the direct route, and the tunnel if that is not in use: `at-once`, or `in-turn` after the direct one failed. */
  #check(node: NodeRoutes, order: 'at-once' | 'in-turn'): void {
    const { clock, connect } = this.#deps;
    const startMs = clock.monotonicMs();
    if (startMs - node.check.endMs < limits.routeCheckMsMin) return;
    // The pool's connections may be dead or busy.
    const fresh = connect('direct', node.url, () => undefined);
    const direct = this.#ping(node, 'direct', fresh).finally(() => fresh.close());
    const tryTunnel = async (): Promise<boolean> => {
      if (node.route === 'tunnel' || (order === 'in-turn' && (await direct))) return false;
      if (!(await this.#ping(node, 'tunnel', node.pools.tunnel)) || node.directMs >= startMs) return false;
      this.#choose(node, 'tunnel');
      return true;
    };
    const tunnel = tryTunnel();
    const ended = Promise.all([direct, tunnel]).then(([isDirect]) => {
      check.endMs = clock.monotonicMs();
      // Their requests fail now instead of at their timeouts, and are retried.
      if (!isDirect && node.route === 'tunnel') node.pools.direct.close();
      closeUnusedTunnels(node);
    });
    const done = new Promise<void>((resolve) => {
      for (const each of [direct, tunnel]) void each.then((isFound) => isFound && resolve());
      void ended.then(resolve);
    });
    const check = { done, startMs, endMs: Infinity };
    node.check = check;
  }

  async #ping(node: NodeRoutes, route: NetworkRoute, send: Send): Promise<boolean> {
    const { clock } = this.#deps;
    const message = { to: node.url, method: 'GET', path: pathTo('version'), headers: {}, body: [] } as const;
    if (route === 'tunnel') node.tunnelled += 1;
    try {
      await within(this.#closing.signal, generalLimits.handshakeMsMax, clock, (signal) => send(message, signal));
      node.errors[route] = undefined;
      if (route === 'direct') {
        node.directMs = clock.monotonicMs();
        this.#choose(node, route);
      }
      return true;
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      node.errors[route] = error;
      return false;
    } finally {
      if (route === 'tunnel') node.tunnelled -= 1;
    }
  }

  #choose(node: NodeRoutes, route: NetworkRoute): void {
    if (node.route === route) return;
    node.route = route;
    if (route === 'tunnel') node.directMs = -Infinity;
    this.#deps.onChosen(route, node.url);
    for (const attempt of [...node.unwritten.values()]) attempt.abort(notNeeded);
    // The other nodes are probably on the same network.
    for (const other of this.#nodes.values())
      if (other.route !== route && (route === 'direct' || this.#isInReach(other))) this.#check(other, 'in-turn');
  }

  #noticeNewNetwork(): void {
    const [former, readMs] = [this.#addresses, this.#deps.clock.monotonicMs()];
    if (readMs - former.readMs < generalLimits.networkCheckMs) return;
    const list = this.#deps.ownAddresses();
    this.#addresses = { list, readMs };
    if (list.join() === former.list.join()) return;
    for (const node of this.#nodes.values()) {
      node.directMs = -Infinity;
      if (node.check.endMs !== Infinity) node.check = unchecked;
      // Connections from an address that is gone would never respond.
      if (former.list.some((address) => !list.includes(address))) closePools(node);
    }
  }

  #isInReach({ directMs }: NodeRoutes): boolean {
    return this.#deps.clock.monotonicMs() - directMs < limits.directMemoryMs;
  }

  #nodeAt(url: string): NodeRoutes {
    const known = this.#nodes.get(url);
    if (known !== undefined) return known;
    const { connect, usualRoute } = this.#deps;
    const unwritten = new Map<Message, Canceller>();
    const onAdmitted = (message: Message): void => void unwritten.delete(message);
    const pools = { direct: connect('direct', url, onAdmitted), tunnel: connect('tunnel', url, onAdmitted) };
    const node = {
      url,
      pools,
      unwritten,
      errors: {},
      route: usualRoute(),
      directMs: -Infinity,
      tunnelled: 0,
      check: unchecked,
    };
    this.#nodes.set(url, node);
    return node;
  }
}

function closePools({ pools }: NodeRoutes): void {
  pools.direct.close();
  pools.tunnel.close();
}

/** Connections for page frames would otherwise stay in the tunnel. */
function closeUnusedTunnels({ route, tunnelled, pools }: NodeRoutes): void {
  if (route === 'direct' && tunnelled === 0) pools.tunnel.close();
}
