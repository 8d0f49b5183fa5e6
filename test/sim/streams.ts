// Raft's streams between simulated trackers. Each frame takes its own way: some are lost, doubled or late, which real streams do not do
// but which the core must bear. A blocked way holds frames back until it opens again or the stream is given up.

import type { RaftDial, RaftStream, RaftStreamOwner, StreamLoss, StreamReader } from '../../src/raft/driver/transport/stream.ts';
import { limits } from '../../src/base/limits.ts';
import type { Links } from './links.ts';
import type { SimProcess } from './process.ts';

/** A tracker that listens. */
export interface Listener {
  readonly process: SimProcess;
  readonly streamOwner: RaftStreamOwner;
}

export interface StreamsDeps {
  readonly links: Links;
  readonly listenerAt: (url: string) => Listener | undefined;
  /** The machine at `url` is off: nobody refuses anything there. */
  readonly isDark: (url: string) => boolean;
  /** Sees every frame that leaves a process. */
  readonly sent: (from: SimProcess, frame: Uint8Array) => void;
  /** Sees every frame, the same object, each time it reaches the other end. */
  readonly arrived: (frame: Uint8Array) => void;
}

interface Pipe {
  readonly from: SimProcess;
  readonly to: SimProcess;
  readonly reader: StreamReader;
  readonly lose: (loss: StreamLoss) => void;
  readonly held: Uint8Array[];
  /** When the last frame arrives: later ones do not overtake it, unless the weather says otherwise. */
  arrivesMs: number;
}

const replaysKept = 64;

export class Streams {
  readonly #deps: StreamsDeps;
  readonly #pipes = new Set<Pipe>();
  readonly #past = new Map<string, Uint8Array[]>();

  constructor(deps: StreamsDeps) {
    this.#deps = deps;
  }

  dialFrom(process: SimProcess): RaftDial {
    return async ({ url, hello }) => {
      const { links, listenerAt, isDark } = this.#deps;
      await process.wait('dialled', links.delayMs());
      const listener = listenerAt(url);
      if (isDark(url) || (listener !== undefined && !links.connected(process.name, listener.process.name))) {
        await process.wait('dial-timeout', limits.connectTimeoutMs);
        return { kind: 'failed', loss: { kind: 'broken' } };
      }
      if (listener === undefined) return { kind: 'failed', loss: { kind: 'refused' } };
      const verdict = listener.streamOwner.judge(hello);
      if (verdict.kind === 'reject') return { kind: 'failed', loss: { kind: 'rejected', code: verdict.code } };
      return { kind: 'open', stream: this.#connect(process, listener, (close) => listener.streamOwner.accept(hello, { close })) };
    };
  }

  /** The process died: who was connected hears it, unless the whole machine went dark. */
  died(process: SimProcess, how: 'process' | 'machine'): void {
    for (const pipe of [...this.#pipes]) {
      if (pipe.from !== process && pipe.to !== process) continue;
      const other = pipe.from === process ? pipe.to : pipe.from;
      other.run('stream-lost', how === 'process' ? this.#deps.links.delayMs() : limits.streamSilenceMsMax, () => this.#cut(pipe));
    }
  }

  /** What was held back arrives now, late. */
  healed(): void {
    for (const pipe of [...this.#pipes]) {
      for (const frame of pipe.held.splice(0)) this.#deliver(pipe, frame);
    }
  }

  #connect(from: SimProcess, listener: Listener, accept: (close: () => void) => StreamReader): RaftStream {
    let lose: (loss: StreamLoss) => void = () => undefined;
    const lost = new Promise<StreamLoss>((resolve) => { lose = resolve; });
    const close = (): void => this.#cut(pipe);
    const pipe: Pipe = { from, to: listener.process, reader: accept(close), lose, held: [], arrivesMs: 0 };
    this.#pipes.add(pipe);
    return {
      lost, close,
      send: (frames) => {
        for (const frame of frames) this.#send(pipe, frame.slice());
        return 'accepted';
      },
    };
  }

  #send(pipe: Pipe, frame: Uint8Array): void {
    const { links, sent } = this.#deps;
    sent(pipe.from, frame);
    if (links.blocked(pipe.from.name, pipe.to.name)) return this.#hold(pipe, frame);
    const { dropShare, duplicateShare, replayShare } = links.weather;
    if (links.chance(dropShare)) return;
    this.#deliver(pipe, frame);
    if (links.chance(duplicateShare)) this.#deliver(pipe, frame);
    const past = this.#remember(pipe, frame);
    if (links.chance(replayShare)) this.#deliver(pipe, links.pick(past));
  }

  /** Both ends notice silence after a while. */
  #hold(pipe: Pipe, frame: Uint8Array): void {
    pipe.held.push(frame);
    if (pipe.held.length > 1) return;
    pipe.from.run('stream-silent', limits.streamSilenceMsMax, () => {
      if (this.#deps.links.blocked(pipe.from.name, pipe.to.name)) this.#cut(pipe);
    });
  }

  #deliver(pipe: Pipe, frame: Uint8Array): void {
    const { links } = this.#deps;
    const nowMs = pipe.from.worldMs;
    const arrivesMs = nowMs + links.delayMs();
    const overtakes = links.chance(links.weather.reorderShare);
    // A microsecond apart, so that rounding cannot swap two.
    if (!overtakes) pipe.arrivesMs = Math.max(arrivesMs, pipe.arrivesMs + 0.001);
    pipe.to.run('frame', (overtakes ? arrivesMs : pipe.arrivesMs) - nowMs, () => {
      if (!this.#pipes.has(pipe)) return;
      this.#deps.arrived(frame);
      if (pipe.reader.received(frame) === 'corrupt') this.#cut(pipe);
    });
  }

  #remember(pipe: Pipe, frame: Uint8Array): Uint8Array[] {
    const way = `${pipe.from.name} ${pipe.to.name}`;
    const past = this.#past.get(way) ?? [];
    this.#past.set(way, past);
    past.push(frame);
    if (past.length > replaysKept) past.shift();
    return past;
  }

  #cut(pipe: Pipe): void {
    if (!this.#pipes.delete(pipe)) return;
    // Each end hears it as an event of its own.
    pipe.from.run('stream-ended', 0, () => pipe.lose({ kind: 'broken' }));
    pipe.to.run('stream-closed', 0, () => pipe.reader.closed());
  }
}
