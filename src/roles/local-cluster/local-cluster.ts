// A cluster of processes on this machine: brings nodes up, ends them, says how they are. `cluster.json` is its only memory.
// It changes nothing outside its folder, and signals no process that it cannot prove to be one of its nodes.

import { sleep } from '../../async/sleep.ts';
import type { Clock } from '../../base/clock.ts';
import { isOffshoreError, OffshoreError } from '../../base/errors.ts';
import type { NodeName } from '../../base/ids.ts';
import { limits } from '../../base/limits.ts';
import type { Rng } from '../../base/rng.ts';
import { isEncryptedNode } from '../access/tracker-secret.ts';
import { processOf, readClusterFile, withClusterLock, writeClusterFile, type ClusterFile, type ClusterNode } from './cluster-file.ts';
import { consoleUrlOf, updateGatewaySetting } from './gateway-setting.ts';
import { isPortFree, logTail, putAside, signalProcess, startProcess, waitForEnd } from './node-process.ts';
import { probeNode, type Readiness } from './probe-node.ts';
import { whyEnded } from './node-end.ts';
import { argumentsOf, type ClusterShape, gatewayUrlOf, httpsArgumentsOf, planLaterNode, type PlannedNode, planNodes, settleShape, type StartMode, urlsOf } from './plan.ts';
import type { Send } from '../../protocol/send.ts';
import { headerNames } from '../../protocol/headers.ts';
import type { ClusterSecret } from '../../security/cluster-secret.ts';
import { toBearer, generateAccessKey, hashOfSecret } from '../../security/key-pair.ts';
import { clientSend } from '../access/client-send.ts';
import type { SavedKeys } from '../access/saved-keys.ts';
import { initialTrust, PeerList } from '../access/peer-list.ts';
import { generateSecretIfNew, provisionCredentials, storeRootKey, newestSecret, secretOf, isClosed } from './node-keys.ts';
import { type AddKeyRequest, addKeyAnswer } from '../../protocol/access-api.ts';
import { ClusterIdentity } from '../../rpc/cluster-identity.ts';
import { TrackerClient } from '../../rpc/tracker-client.ts';
import { isFrontendRole } from '../../model/access.ts';

export interface LocalClusterDeps {
  readonly clock: Clock;
  readonly send: Send;
  readonly rng: Rng;
  /** node and the program's file. */
  readonly program: readonly string[];
  /** Where the shell of this user finds its keys. */
  readonly keys: SavedKeys;
  /** One line of progress for a person. */
  readonly say: (line: string) => void;
}

export interface NodeState {
  readonly name: NodeName;
  readonly role: ClusterNode['role'];
  readonly url: string;
  readonly data: string;
  readonly log: string;
  readonly pid?: number;
  /** `running`: the process is there and not ready yet; `reason` says why as far as it does. */
  readonly state: 'ready' | 'running' | 'stopped';
  readonly reason?: string;
}

export interface BroughtUp {
  readonly file: ClusterFile;
  /** Nodes that did not run before. */
  readonly started: readonly NodeName[];
}

export class LocalCluster {
  readonly #dir: string;
  readonly #deps: LocalClusterDeps;

  constructor(dir: string, deps: LocalClusterDeps) {
    this.#dir = dir;
    this.#deps = deps;
  }

  /** Starts what does not run and waits until every node is ready. On failure or abort, what it started is stopped again. */
  async up(asked: Partial<ClusterShape>, timeoutMs: number, signal: AbortSignal, how: StartMode = { kind: 'again' }, access: 'closed' | 'open' = 'closed'): Promise<BroughtUp> {
    const started: NodeName[] = [];
    let leftOut: readonly string[] = [];
    let later: readonly NodeName[] = [];
    try {
      const file = await this.#locked(signal, async () => {
        const existing = readClusterFile(this.#dir);
        const wanted = await this.#withRoomForGateway(settleShape(existing, asked), asked, existing?.nodes ?? []);
        let planned = this.#plan(wanted, asked);
        // Before a restore puts the trackers' folders aside.
        const known = (how.kind === 'restore' ? newestSecret : secretOf)(taking(existing?.nodes ?? planned));
        if (access === 'open' && known !== undefined) throw new OffshoreError('bad-option', {}, { message: '--open requires a new cluster, but this one already has a secret. To open it: offshore secure off' });
        const secret = known ?? (access === 'closed' && how.kind === 'again' ? generateSecretIfNew([...planned, ...existing?.nodes ?? []]) : undefined);
        const shape = await this.#withRoomForS3(wanted, { asked, secret }, existing?.nodes ?? []);
        planned = this.#plan(shape, asked);
        const nodes = this.#nodesOf(planned, existing?.nodes ?? [], how);
        const changesHttps = existing !== undefined && JSON.stringify([shape.domain, shape.certificate]) !== JSON.stringify([existing.domain, existing.certificate]);
        if (changesHttps && existing.nodes.some((node) => isFrontendRole(node.role) && processOf(node) !== undefined)) throw new OffshoreError('bad-option', {}, { message: '--certificate and --domain cannot be changed while the cluster is running. First run: offshore cluster down' });
        const ended = await this.#endSurplus(existing?.nodes ?? [], nodes, signal);
        leftOut = existing?.nodes.filter(({ role, url }) => role === 'gateway' && (changesHttps || ended.includes(url))).flatMap((node) => [node.url, gatewayUrlOf(node, existing, 'keyless'), gatewayUrlOf(node, existing, 'with-keys')]) ?? [];
        // The CA for devices is created for the first gateway or S3 role that connects, and covers the domain only if a gateway has reported it.
        if (existing === undefined && shape.domain !== undefined) later = nodes.flatMap(({ role, name }) => (role === 's3' ? [name] : []));
        return this.#startAll({ version: 1, dir: this.#dir, ...shape, trackerUrls: urlsOf(nodes), nodes }, nodes.flatMap(({ name }) => (later.includes(name) ? [] : [name])), started, how, secret);
      });
      await this.#waitUntilReady(taking(file.nodes).filter(({ name }) => !later.includes(name)), timeoutMs, signal);
      started.push(...later);
      if (later.length > 0) await this.start(later, timeoutMs, signal);
      await this.#giveRootOwnKey(file, signal);
      const to = consoleUrlOf(file);
      if (leftOut.length > 0) await this.#asRoot(file, (trackers) => updateGatewaySetting({ from: leftOut, to }, trackers, signal));
      return { file: this.#mustRead(), started };
    } catch (error) {
      if (started.length > 0) {
        this.#deps.say('stopping the nodes that were started');
        await this.end(started, 'SIGTERM', new AbortController().signal);
      }
      throw error;
    }
  }

  /** Starts these nodes again and waits until they answer and do not refuse: a tracker alone cannot become ready. */
  async start(names: readonly string[], timeoutMs: number, signal: AbortSignal): Promise<readonly NodeState[]> {
    const nodes = this.#named(names, addingText);
    return this.#startNamed(nodes.map((node) => node.name), timeoutMs, signal, async () => this.#mustRead());
  }

  /** Starts nodes with empty folders, which wait until an administrator lets them in. Data that was there is put aside, never removed. */
  async join(names: readonly string[], timeoutMs: number, signal: AbortSignal): Promise<readonly NodeState[]> {
    return this.#startNamed(names as readonly NodeName[], timeoutMs, signal, async () => {
      const file = this.#mustRead();
      const nodes = names.map((name) => joining(name, file));
      for (const node of nodes) this.#putAside(node);
      const all = [...file.nodes.map((node) => nodes.find((each) => each.name === node.name) ?? node), ...nodes.filter((node) => !file.nodes.some((each) => each.name === node.name))];
      return { ...file, nodes: all, trackerUrls: urlsOf(all) };
    }, { kind: 'join' });
  }

  async #startNamed(names: readonly NodeName[], timeoutMs: number, signal: AbortSignal, prepare: () => Promise<ClusterFile>, how: StartMode = { kind: 'again' }): Promise<readonly NodeState[]> {
    const file = await this.#locked(signal, async () => {
      // Before a folder is put aside: it may be the only one that has the secret.
      const secret = secretOf(taking(this.#mustRead().nodes));
      return this.#startAll(await prepare(), names, [], how, secret);
    });
    const deadline = this.#deps.clock.monotonicMs() + timeoutMs;
    await Promise.all(file.nodes.filter(({ name }) => names.includes(name)).map(async (node) => {
      let answeredMs: number | undefined;
      for (let seen = await this.#look(node, signal); seen.kind !== 'ready'; seen = await this.#look(node, signal)) {
        const nowMs = this.#deps.clock.monotonicMs();
        if (seen.kind === 'not-ready') answeredMs ??= nowMs;
        if (answeredMs !== undefined && nowMs - answeredMs > (how.kind === 'join' ? limits.joinerSettleMs : limits.nodeSettleMs)) return;
        if (nowMs > deadline) throw new OffshoreError('timeout', { node: node.name }, { message: `${node.name} did not respond within ${timeoutMs} ms: ${seen.reason}` });
        await sleep(limits.nodePollMs, this.#deps.clock, signal);
      }
    }));
    return this.#statesOf(names, signal);
  }

  /** Trackers last, so that seeders can sign out. A node that does not end by SIGTERM in time is killed, and said so. */
  async end(names: readonly string[], how: 'SIGTERM' | 'SIGKILL', signal: AbortSignal): Promise<{ readonly killed: readonly NodeName[] }> {
    const killed: NodeName[] = [];
    const nodes = this.#named(names);
    for (const role of ['s3', 'gateway', 'seeder', 'tracker'] as const) {
      const group = nodes.filter((node) => node.role === role);
      await Promise.all(group.map(async (node) => {
        if (await this.#endOne(node, how, signal)) killed.push(node.name);
      }));
    }
    await this.#locked(signal, async () => {
      const file = this.#mustRead();
      writeClusterFile({ ...file, nodes: file.nodes.map((node) => (processOf(node) === undefined ? withoutProcess(node) : node)) });
    });
    return { killed };
  }

  async status(signal: AbortSignal): Promise<readonly NodeState[]> {
    return this.#statesOf(this.names(), signal);
  }

  names(): readonly NodeName[] {
    return taking(this.#mustRead().nodes).map((node) => node.name);
  }

  #plan(shape: ClusterShape, asked: Partial<ClusterShape>): readonly PlannedNode[] {
    return planNodes(shape, this.#dir, asked.gateways === undefined ? 'by-default' : 'asked-for');
  }

  /** Nobody asked for the gateway that a cluster has by default: another program on its port is no reason to go without all the rest. */
  async #withRoomForGateway(shape: ClusterShape, asked: Partial<ClusterShape>, present: readonly ClusterNode[]): Promise<ClusterShape> {
    const planned = this.#plan(shape, asked).find(({ role }) => role === 'gateway');
    const gateway = present.find(({ name }) => name === planned?.name) ?? planned;
    if (asked.gateways !== undefined || shape.gateways !== 1 || gateway === undefined) return shape;
    if (present.some((node) => node.name === gateway.name && processOf(node) !== undefined) || (await isPortFree(gateway.port, shape.address))) return shape;
    this.#deps.say(`gateway not started: port ${gateway.port} is already in use; "share" requires a gateway`);
    const { gateways: _, ...rest } = shape;
    return rest;
  }

  /** The same for S3, which also needs users. */
  async #withRoomForS3(shape: ClusterShape, { asked, secret }: { readonly asked: Partial<ClusterShape>; readonly secret: ClusterSecret | undefined }, present: readonly ClusterNode[]): Promise<ClusterShape> {
    const node = this.#plan(shape, asked).find(({ role }) => role === 's3');
    const { s3: _, ...rest } = shape;
    if (node === undefined) return shape;
    if (secret === undefined && asked.s3 !== undefined) throw new OffshoreError('bad-option', {}, { message: '--s3 requires a cluster with users. For setup instructions, run: offshore secure' });
    if (secret === undefined) return rest;
    if (asked.s3 !== undefined || present.some((each) => each.name === node.name && processOf(each) !== undefined) || (await isPortFree(node.port, shape.address))) return shape;
    this.#deps.say(`S3 role not started: port ${node.port} is already in use`);
    return rest;
  }

  /** Ends gateways and S3 roles that are not wanted any more; answers the URLs of the gateways. */
  async #endSurplus(present: readonly ClusterNode[], wanted: readonly ClusterNode[], signal: AbortSignal): Promise<readonly string[]> {
    const fronts = present.filter((node) => isFrontendRole(node.role) && !wanted.some(({ name }) => name === node.name));
    await Promise.all(fronts.map((node) => this.#endOne(node, 'SIGTERM', signal)));
    const surplus = fronts.filter(({ role }) => role === 'gateway');
    if (surplus.length > 0) this.#deps.say(`removed gateways: ${surplus.map(({ name }) => name).join(', ')}. Links that point to them no longer work`);
    return surplus.map(({ url }) => url);
  }

  /** Those planned, and those that came later. A restored cluster has its founding trackers only, and they begin anew. */
  #nodesOf(planned: readonly ClusterNode[], present: readonly ClusterNode[], how: StartMode): readonly ClusterNode[] {
    const known = planned.map((node) => ({ ...present.find((each) => each.name === node.name) ?? node, ...(node.capacityBytes === undefined ? {} : { capacityBytes: node.capacityBytes }) }));
    const later = present.filter((node) => !isFrontendRole(node.role) && !planned.some((each) => each.name === node.name));
    if (how.kind !== 'restore') return [...known, ...later];
    const trackers = [...known, ...later].filter((node) => node.role === 'tracker');
    for (const tracker of trackers) mustNotRun(tracker);
    for (const tracker of trackers) this.#putAside(tracker);
    return known.map((node) => (node.role === 'tracker' ? planned.find((each) => each.name === node.name) ?? node : node));
  }

  /** A backup may not know the key that the user has now. A home that cannot be written keeps no cluster from starting. */
  #keepKey({ trackerUrls, nodes }: ClusterFile, secret: ClusterSecret | undefined, how: StartMode): void {
    const { keys, say } = this.#deps;
    try {
      if (secret === undefined && !nodes.some(({ data }) => isEncryptedNode(data))) keys.removeAddresses(trackerUrls);
      else if (secret !== undefined && isClosed(nodes)) storeRootKey(keys, secret, trackerUrls, how.kind === 'restore' ? 'replace' : 'keep');
    } catch (error) {
      if (!isOffshoreError(error)) throw error;
      if (secret !== undefined) say(`cannot save root's key (${error.message}); to use it, set OFFSHORE_DISKS=${this.#dir}`);
    }
  }

  /** The first key ends when the secret is rotated, as by `tracker replace`; root's mounts and shells must not end with it. A failure leaves the first key. */
  async #giveRootOwnKey(file: ClusterFile, signal: AbortSignal): Promise<void> {
    const { keys } = this.#deps;
    try {
      const kept = keys.forTrackers(file.trackerUrls)?.credential;
      if (kept === undefined || kept.id !== secretOf(taking(file.nodes))?.firstKey().id) return;
      const pair = generateAccessKey();
      const request: AddKeyRequest = { key: { id: pair.id, hash: hashOfSecret(pair.secret) }, name: 'cluster up', use: 'files', scopes: [] };
      await this.#asRoot(file, (trackers) => trackers.ask('addKey', request, addKeyAnswer, signal));
      keys.save({ ...kept, ...pair });
    } catch (error) {
      if (!isOffshoreError(error) || signal.aborted) throw error;
    }
  }

  async #asRoot<Result>({ trackerUrls: trackers, nodes }: ClusterFile, ask: (client: TrackerClient) => Promise<Result>): Promise<Result> {
    const secret = secretOf(taking(nodes));
    const credential = secret && { [headerNames.key]: toBearer(secret.firstKey()) };
    const send = secret && credential && clientSend({ trackers, credential }, { ...this.#deps, plain: this.#deps.send, list: new PeerList(initialTrust(secret.authority, 'closed')) });
    const client = new TrackerClient({ trackers, timeoutMs: limits.requestTimeoutMs }, { ...this.#deps, send: send ?? this.#deps.send, identity: new ClusterIdentity() });
    return ask(client).finally(() => send?.close());
  }

  #putAside(node: ClusterNode): void {
    const aside = putAside(node.data);
    if (aside !== undefined) this.#deps.say(`${node.name}: moved its old data to ${aside}`);
  }

  #locked<T>(signal: AbortSignal, change: () => Promise<T>): Promise<T> {
    return withClusterLock(this.#dir, this.#deps.clock, signal, change);
  }

  #mustRead(): ClusterFile {
    const file = readClusterFile(this.#dir);
    if (file === undefined) throw new OffshoreError('not-found', { dir: this.#dir }, { message: `no cluster in ${this.#dir}; start one with "offshore cluster up"` });
    return file;
  }

  #named(names: readonly string[], cure: (name: string) => string = () => ''): readonly ClusterNode[] {
    const { nodes } = this.#mustRead();
    return names.map((name) => {
      const node = nodes.find((each) => each.name === name);
      if (node === undefined) throw new OffshoreError('not-found', { node: name }, { message: `no node "${name}"; the nodes are ${nodes.map((each) => each.name).join(', ')}${cure(name)}` });
      return node;
    });
  }

  /** Starts those of `names` that do not run, noting each in the file at once, so that no process is ever unknown. */
  async #startAll(file: ClusterFile, names: readonly NodeName[], started: NodeName[], how: StartMode, secret: ClusterSecret | undefined): Promise<ClusterFile> {
    const wanted = taking(file.nodes).filter((node) => names.includes(node.name) && processOf(node) === undefined);
    for (const node of wanted) {
      if (!(await isPortFree(node.port, file.address))) {
        throw new OffshoreError('bad-option', { node: node.name, port: node.port }, { message: `port ${node.port}, which ${node.name} needs, is in use by another program; stop it, or use another --base-port and --dir` });
      }
    }
    let current = file;
    writeClusterFile(current);
    if (secret !== undefined) provisionCredentials(how.kind === 'restore' ? taking(file.nodes) : wanted, { nodes: taking(file.nodes), secret }, how.kind === 'restore' ? 'all' : 'keyless');
    this.#keepKey(file, secret, how);
    for (const node of wanted) {
      const keys = secret === undefined ? 'keyless' : 'with-keys';
      const { pid, startTime } = await startProcess({ program: this.#deps.program, args: [...argumentsOf(node, file.nodes, how, keys), ...httpsArgumentsOf(node, file, keys)], log: node.log });
      started.push(node.name);
      current = { ...current, nodes: current.nodes.map((each) => (each.name === node.name ? { ...each, pid, startTime } : each)) };
      writeClusterFile(current);
    }
    if (wanted.length > 0) this.#deps.say(`started ${wanted.map((node) => node.name).join(', ')}`);
    return current;
  }

  async #waitUntilReady(nodes: readonly ClusterNode[], timeoutMs: number, signal: AbortSignal): Promise<void> {
    const deadline = this.#deps.clock.monotonicMs() + timeoutMs;
    await Promise.all(nodes.map(async (node) => {
      const startedMs = this.#deps.clock.monotonicMs();
      for (let seen = await this.#lookOrBury(node, signal); seen.kind !== 'ready'; seen = await this.#lookOrBury(node, signal)) {
        if (seen.kind === 'gone') return;
        // Whether it is ever let in is not ours to wait for.
        if (node.fate === 'later' && this.#deps.clock.monotonicMs() - startedMs > limits.laterNodeMsMax) return this.#deps.say(`${node.name} is not ready: ${seen.reason}`);
        if (this.#deps.clock.monotonicMs() > deadline) throw new OffshoreError('timeout', { node: node.name }, { message: `${node.name} is not ready after ${Math.round(timeoutMs / 1000)} s: ${seen.reason}${tailOf(node)}` });
        // Probes compete with the starting nodes for the processor, so they back off to a tenth of the time waited.
        const backOffMs = Math.min(limits.nodeWatchMs, (this.#deps.clock.monotonicMs() - startedMs) / 10);
        await sleep(Math.max(limits.nodePollMs, backOffMs), this.#deps.clock, signal);
      }
      this.#deps.say(`${node.name} is ready at ${node.url}`);
    }));
  }

  /** A tracker that the cluster removed ends by itself: it is left out from now on. */
  async #lookOrBury(node: ClusterNode, signal: AbortSignal): Promise<Readiness | { readonly kind: 'gone' }> {
    try {
      return await this.#look(node, signal);
    } catch (error) {
      if (!isOffshoreError(error, 'member-removed')) throw error;
      await this.#locked(signal, async () => {
        const file = this.#mustRead();
        const nodes = file.nodes.map((each) => (each.name === node.name ? { ...withoutProcess(each), fate: 'gone' as const } : each));
        writeClusterFile({ ...file, nodes, trackerUrls: urlsOf(nodes) });
      });
      this.#deps.say(`${node.name} was removed from the cluster and will no longer be started`);
      return { kind: 'gone' };
    }
  }

  /** Throws when the node's process has ended. */
  async #look(node: ClusterNode, signal: AbortSignal): Promise<Readiness> {
    const readiness = await probeNode(node.url, this.#deps, signal);
    if (processOf(node) === undefined) throw whyEnded(node);
    return readiness;
  }

  async #endOne(node: ClusterNode, how: 'SIGTERM' | 'SIGKILL', signal: AbortSignal): Promise<boolean> {
    const process = processOf(node);
    if (process === undefined) return false;
    signalProcess(process, how);
    const ended = await waitForEnd(process, limits.nodeStopMsMax, this.#deps.clock, signal);
    if (!ended) {
      signalProcess(process, 'SIGKILL');
      await waitForEnd(process, limits.nodeStopMsMax, this.#deps.clock, signal);
    }
    this.#deps.say(`${node.name} ${how === 'SIGKILL' ? 'was killed' : ended ? 'stopped' : `did not stop within ${limits.nodeStopMsMax / 1000} s and was killed`}`);
    return !ended;
  }

  #statesOf(names: readonly string[], signal: AbortSignal): Promise<readonly NodeState[]> {
    return Promise.all(this.#named(names).map(async (node): Promise<NodeState> => {
      const common = { name: node.name, role: node.role, url: node.url, data: node.data, log: node.log };
      const process = processOf(node);
      if (process === undefined) return { ...common, state: 'stopped' };
      const seen = await probeNode(node.url, this.#deps, signal);
      return seen.kind === 'ready' ? { ...common, pid: process.pid, state: 'ready' } : { ...common, pid: process.pid, state: 'running', reason: seen.reason };
    }));
  }
}

/** Those that the cluster did not remove. */
function taking(nodes: readonly ClusterNode[]): readonly ClusterNode[] {
  return nodes.filter((node) => node.fate !== 'gone');
}

/** Throws for what runs, and for what has no place in a cluster. */
function joining(name: string, file: ClusterFile): ClusterNode {
  const present = file.nodes.find((node) => node.name === name);
  if (present !== undefined) mustNotRun(present);
  const later = planLaterNode(name, file, file.dir);
  if (present === undefined || present.fate === 'gone') return later;
  return present;
}

function mustNotRun(node: ClusterNode): void {
  if (processOf(node) !== undefined) throw new OffshoreError('busy', { node: node.name }, { message: `${node.name} is running: kill or stop it first` });
}

function withoutProcess(node: ClusterNode): ClusterNode {
  const { pid: _, startTime: __, ...rest } = node;
  return rest;
}

function tailOf(node: ClusterNode): string {
  const tail = logTail(node.log, 5);
  return `; see ${node.log}${tail === '' ? '' : `\n${tail}`}`;
}

/** How a node of that name comes to be. */
function addingText(name: string): string {
  if (/^seeder-[1-9]\d?$/.test(name)) return `. To add ${name}: offshore cluster start ${name} --join`;
  return /^tracker-[1-9]\d?$/.test(name) ? `. To add ${name}: offshore cluster start ${name} --join, then offshore tracker add` : '';
}
