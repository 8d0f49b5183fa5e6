// What a client was told about the namespace as of an index is what everybody is told who asks for that index later (G2, and time travel with it): the
// history of the clients is judged, so what they read is right, and the past must say the same.

import { assert, mustExist } from '../../../src/base/assert.ts';
import { concatBytes } from '../../../src/base/bytes.ts';
import { decodeUtf8 } from '../../../src/base/utf8.ts';
import type { DirectoryEntry, NodeInfo } from '../../../src/model/node-info.ts';
import { routes } from '../../../src/protocol/routes.ts';
import type { Answer, Send } from '../../../src/protocol/send.ts';

interface Told {
  readonly path: string;
  readonly answer: Answer;
  /** The highest index that anybody had applied when it came: it is as of one from its own index up to here. */
  readonly last: number;
}

interface Seen {
  readonly index: number;
  readonly node?: NodeInfo;
  readonly entries?: readonly DirectoryEntry[];
}

const askedMax = 40;

export class ToldPast {
  readonly #told: Told[] = [];

  /** Keeps answers about nodes and directories of the present. */
  heard(path: string, answer: Answer, last: number): void {
    const [route, query = ''] = path.split('?');
    if ((route === routes.node.pattern || route === routes.list.pattern) && !new URLSearchParams(query).has('at')) this.#told.push({ path, answer, last });
  }

  /** Asks again for some of them, spread over all the time, and for every tracker's view in turn. */
  async ask(send: Send, trackers: readonly string[]): Promise<void> {
    const step = Math.max(1, this.#told.length / askedMax);
    for (let at = 0; at < this.#told.length; at += step) {
      await mustBeRepeated(mustExist(this.#told[Math.floor(at)], 'a place in the list'), send, trackers);
    }
  }
}

async function mustBeRepeated({ path, answer, last }: Told, send: Send, trackers: readonly string[]): Promise<void> {
  const before = parse(answer);
  const to = mustExist(trackers[before.index % trackers.length], 'a cluster has trackers');
  const said: string[] = [];
  for (let at = before.index; at <= last && !said.includes(describe(before)); at += 1) {
    const again = await send({ to, method: 'GET', path: `${path}&at=${at}`, headers: {}, body: [] }, new AbortController().signal);
    said.push(again.status === 200 ? describe(parse(again)) : `status ${again.status}`);
  }
  assert(said.includes(describe(before)), `time travel: ${to} says that ${path} was ${said.join(', then ')} from ${before.index} on, and clients were told ${describe(before)}`);
}

function parse({ body }: Answer): Seen {
  return JSON.parse(mustExist(decodeUtf8(concatBytes(body)), 'an answer is text')) as Seen;
}

/** Sums and times of a directory have no history. */
function describe({ node, entries }: Seen): string {
  const nodes = [...(node === undefined ? [] : [{ name: '', node }]), ...(entries ?? [])];
  return nodes.map(({ name, node: { ino, kind, version, contentId } }) => [name, ino, kind, version, contentId].join(' ')).join(', ');
}
