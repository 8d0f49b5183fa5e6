// A tracker of a cluster that has since been recovered without it. It stops, remembers why, and tells the other old
// trackers, so that they never form a majority again, whether or not the new cluster is in reach.

import * as v from 'valibot';
import type { Hono } from 'hono';
import { concatBytes } from '../../../base/bytes.ts';
import { isOffshoreError, OffshoreError, ignoreOffshoreError } from '../../../base/errors.ts';
import { limits } from '../../../base/limits.ts';
import { headerNames, jsonType } from '../../../protocol/headers.ts';
import { encodeJson, decodeJson } from '../../../protocol/json-body.ts';
import { lineageAnswer, type Lineage } from '../../../protocol/machine-api.ts';
import { routes, pathTo } from '../../../protocol/routes.ts';
import type { Message } from '../../../protocol/send.ts';
import { decodeIdentity } from '../../../raft/driver/members/identity-file.ts';
import { sendWithin } from '../../../rpc/send-within.ts';
import type { FileIo } from '../../../storage/file-io.ts';
import { mount, answerJson, readJson } from '../../http/exchange.ts';
import type { RoleDeps } from '../../role.ts';
import type { TrackerRaft } from '../tracker-raft.ts';

export interface SupersessionDeps extends Pick<RoleDeps, 'send' | 'clock'> {
  readonly files: FileIo;
}

const stopRecord = v.object({
  code: v.picklist(['superseded', 'rolled-back']),
  details: v.record(v.string(), v.union([v.string(), v.number()])),
});

export class Supersession {
  readonly #data: string;
  readonly #deps: SupersessionDeps;
  readonly #peers: () => readonly string[];

  constructor(
    { data, peers }: { readonly data: string; readonly peers: () => readonly string[] },
    deps: SupersessionDeps,
  ) {
    this.#data = data;
    this.#peers = () => [...new Set(peers())].filter((url) => url !== '');
    this.#deps = deps;
  }

  /** Throws the error for which this tracker has stopped before. */
  async mustNotHaveStopped(): Promise<void> {
    const error = await readStopRecord(this.#data, this.#deps.files);
    if (error !== undefined) throw await this.explain(error);
  }

  /** Finds out whether the cluster has been recovered. It records the errors after which this tracker must not start again. */
  async explain(failure: Error): Promise<Error> {
    const mayBeSuperseded = isOffshoreError(failure, 'member-removed') || isOffshoreError(failure, 'rolled-back');
    const error = (mayBeSuperseded && (await this.find(this.#peers()))) || failure;
    if (!isOffshoreError(error) || (error.code !== 'superseded' && error.code !== 'rolled-back')) return error;
    const { code, details } = error;
    // The failure is reported even if the disk is full.
    await this.#deps.files.replaceFile(`${this.#data}/stopped`, encodeJson({ code, details })).catch(() => undefined);
    if (code === 'superseded') await Promise.all(this.#peers().map((url) => this.#request(url, 'supersede', details)));
    return error;
  }

  /** The error `superseded`, if one of these trackers belongs to a later recovery of this tracker's cluster. */
  async find(urls: readonly string[]): Promise<OffshoreError | undefined> {
    const responses = await Promise.all(urls.map((url) => this.#request(url, 'lineage')));
    for (const response of responses) {
      const error = v.is(lineageAnswer, response) ? await this.judge(response) : undefined;
      if (error !== undefined) return error;
    }
    return undefined;
  }

  async judge({ cluster, firstId, name }: Lineage): Promise<OffshoreError | undefined> {
    const bytes = await this.#deps.files.readFile(`${this.#data}/identity`);
    const stage = bytes && decodeIdentity(bytes, this.#data).stage;
    if (stage?.kind !== 'joined' || stage.cluster !== cluster || stage.id >= firstId) return undefined;
    return new OffshoreError('superseded', { cluster, firstId, name });
  }

  async #request(to: string, route: 'lineage' | 'supersede', body?: unknown): Promise<unknown> {
    const message: Message = {
      ...{ to, method: routes[route].method, path: pathTo(route) },
      headers: body === undefined ? {} : { [headerNames.contentType]: jsonType },
      body: body === undefined ? [] : [encodeJson(body)],
    };
    const { signal } = new AbortController();
    const response = await sendWithin(message, limits.discoveryProbeMs, this.#deps, signal).catch(ignoreOffshoreError);
    return response && decodeJson(concatBytes(response.body));
  }
}

/** A damaged record counts as none, because the tracker learns the same again from its peers. */
export async function readStopRecord(data: string, files: FileIo): Promise<OffshoreError | undefined> {
  const bytes = await files.readFile(`${data}/stopped`);
  const record = bytes && decodeJson(bytes);
  return v.is(stopRecord, record) ? new OffshoreError(record.code, record.details) : undefined;
}

export function mountSupersessionApi(app: Hono, raft: TrackerRaft, supersession: Supersession): void {
  mount(app, 'lineage', (c) => {
    const { cluster, firstId } = raft;
    if (cluster === undefined || firstId === undefined) throw new OffshoreError('starting');
    return answerJson(c, { cluster, firstId, name: raft.status().name } satisfies Lineage);
  });
  mount(app, 'supersede', async (c, signal) => {
    const error = await supersession.judge(await readJson(c, lineageAnswer, limits.jsonBodyBytesMax, signal));
    if (error !== undefined) raft.abort(error);
    return answerJson(c, {});
  });
}
