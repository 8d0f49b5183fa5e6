// HTTP requests between simulated processes, through the same routes as on sockets. A request may be lost on its way, and so may its
// answer after it took effect: whoever asked cannot tell the two apart.

import type { Hono } from 'hono';
import { onAbort, toAbortError } from '../../src/async/abort.ts';
import type { CancelTimer } from '../../src/base/clock.ts';
import { concatBytes, totalBytes } from '../../src/base/bytes.ts';
import { decodeUtf8 } from '../../src/base/utf8.ts';
import { OffshoreError } from '../../src/base/errors.ts';
import { limits } from '../../src/base/limits.ts';
import type { HeartbeatRequest } from '../../src/protocol/heartbeat-api.ts';
import { encodeJson } from '../../src/protocol/json-body.ts';
import { pathTo } from '../../src/protocol/routes.ts';
import type { Answer, Message, Send } from '../../src/protocol/send.ts';
import type { Links } from './links.ts';
import type { Server } from './machine.ts';
import type { SimProcess } from './process.ts';
import type { SimCredentials } from './credentials.ts';

export interface RequestsDeps {
  readonly links: Links;
  readonly serverAt: (url: string) => Server | undefined;
  readonly isDark: (url: string) => boolean;
  readonly credentials?: SimCredentials | undefined;
}

interface Open {
  readonly to: SimProcess;
  readonly from: SimProcess;
  readonly fail: (reason: string) => void;
}

/** Requests that do not arrive before somebody lets them go. */
interface Hold {
  readonly matches: (from: string, message: Message) => boolean;
  readonly waiting: (() => void)[];
}

export class Requests {
  readonly #deps: RequestsDeps;
  readonly #holds = new Set<Hold>();
  readonly #open = new Set<Open>();

  constructor(deps: RequestsDeps) {
    this.#deps = deps;
  }

  sendFrom(process: SimProcess): Send {
    return (message, signal) => new Promise<Answer>((resolve, reject) => {
      const { links, serverAt, isDark } = this.#deps;
      if (signal.aborted) return reject(toAbortError(signal));
      let stopWaiting: CancelTimer = () => undefined;
      const end = (settle: () => void): void => {
        if (!this.#open.delete(open)) return;
        off();
        stopWaiting();
        settle();
      };
      const fail = (reason: string): void => end(() => reject(new OffshoreError('unreachable', { node: message.to, reason })));
      const server = serverAt(message.to);
      const open: Open = { from: process, to: server?.process ?? process, fail };
      this.#open.add(open);
      const off = onAbort(signal, () => end(() => reject(toAbortError(signal))));
      if (isDark(message.to)) return void process.run('no-connection', limits.connectTimeoutMs, () => fail('no connection'));
      if (server === undefined) return void process.run('refused', links.delayMs(), () => fail('ECONNREFUSED'));
      // A lost request or answer is silence until somebody's deadline; the last one is the port's own.
      stopWaiting = process.run('deadline', limits.requestTimeoutMs, () => end(() => reject(new OffshoreError('timeout', { node: message.to }))));
      if (!this.#arrives(process, server.process)) return;
      this.#pass(process.name, message, () => server.process.run('request', links.delayMs(), () => {
        void serve(server.app, this.#withoutLostReports(message), this.#deps.credentials?.presentedBy(process.name)).then((answer) => {
          server.answered?.(message, answer);
          if (this.#arrives(server.process, process)) process.run('answer', links.delayMs(), () => end(() => resolve(answer)));
        });
      }));
    });
  }

  /** For scripted cases. Answers how many are held back, and a call that lets them and all later ones go. */
  holdBack(matches: Hold['matches']): { readonly count: () => number; readonly release: () => void } {
    const hold: Hold = { matches, waiting: [] };
    this.#holds.add(hold);
    return {
      count: () => hold.waiting.length,
      release: () => {
        this.#holds.delete(hold);
        for (const deliver of hold.waiting.splice(0)) deliver();
      },
    };
  }

  #pass(from: string, message: Message, deliver: () => void): void {
    const hold = [...this.#holds].find((each) => each.matches(from, message));
    if (hold === undefined) deliver();
    else hold.waiting.push(deliver);
  }

  /** Connections to a dead process break; those to a dark machine are silent. */
  died(process: SimProcess, how: 'process' | 'machine'): void {
    for (const open of [...this.#open]) {
      if (open.from === process) this.#open.delete(open);
      else if (open.to === process && how === 'process') open.from.run('connection-lost', this.#deps.links.delayMs(), () => open.fail('ECONNRESET'));
    }
  }

  #withoutLostReports(message: Message): Message {
    const { links } = this.#deps;
    if (links.weather.reportLossShare === 0 || message.path !== pathTo('heartbeat')) return message;
    const beat = JSON.parse(decodeUtf8(concatBytes(message.body)) ?? '') as HeartbeatRequest;
    const inventory = beat.inventory.filter(() => !links.chance(links.weather.reportLossShare));
    return { ...message, body: [encodeJson({ ...beat, inventory })] };
  }

  #arrives(from: SimProcess, to: SimProcess): boolean {
    const { links } = this.#deps;
    return !links.blocked(from.name, to.name) && !links.chance(links.weather.dropShare);
  }
}

async function serve(app: Hono, message: Message, shown: ReturnType<SimCredentials['presentedBy']> | undefined): Promise<Answer> {
  const headers = { ...message.headers, ...shown?.headers, ...(message.body.length === 0 ? {} : { 'content-length': String(totalBytes(message.body)) }) };
  const body = new Uint8Array(concatBytes(message.body));
  // The routes read only these members. A real Request, with its stream, costs more than most handlers.
  const request = {
    method: message.method,
    url: new URL(message.to + message.path).href,
    headers: new Headers(headers),
    signal: new AbortController().signal,
    arrayBuffer: async () => body.buffer,
  };
  const response = await app.fetch(request as unknown as Request, shown);
  const bytes = new Uint8Array(await response.arrayBuffer());
  return { status: response.status, headers: Object.fromEntries(response.headers), body: bytes.length === 0 ? [] : [bytes] };
}
