// The routes of a witness, and the route by which root discards journals that cannot be replayed.

import type { Hono } from 'hono';
import { limits } from '../../../base/limits.ts';
import type { DiscardJournalsAnswer } from '../../../protocol/lease-api.ts';
import { empty } from '../../../protocol/schema/values.ts';
import { DecodeError } from '../../../base/codec.ts';
import { OffshoreError } from '../../../base/errors.ts';
import { bytesType, headerNames } from '../../../protocol/headers.ts';
import {
  type WitnessRequest,
  witnessedAnswer,
  witnessedRequest,
  witnessRequest,
} from '../../../protocol/witness-api.ts';
import { anyone } from '../../../storage/meta/core/access/batch-user.ts';
import { answer, answerJson, frameOf, mount, readBody, readJson } from '../../http/exchange.ts';
import { holderOf } from '../api/holder.ts';
import { auditCommand } from '../access/route-helpers.ts';
import { mustLead } from '../must-lead.ts';
import type { ReplayDeps } from './replay.ts';
import type { Replayer } from './replayer.ts';
import type { Witness } from './witness.ts';

export interface JournalApiDeps extends Pick<ReplayDeps, 'raft' | 'proposer'> {
  readonly replayer: Replayer;
  readonly witness: Witness;
}

/** An upper bound on the size of the fields before a record. */
const headerBytes = 64;

export function mountJournalApi(app: Hono, deps: JournalApiDeps): void {
  const { replayer, witness } = deps;
  mount(app, 'witness', async (c, signal) => {
    const request = mustDecode(await readBody(c, headerBytes + limits.journalRecordBytesMax, signal, 'shared'));
    const { user = anyone } = frameOf(c).caller;
    return answerJson(c, await witness.store(request, { holder: holderOf(c), user }, signal));
  });
  mount(app, 'witnessed', async (c, signal) => {
    const records = await witness.read(await readJson(c, witnessedRequest, limits.jsonBodyBytesMax, signal), signal);
    const headers = { [headerNames.contentType]: bytesType };
    return answer(c, { status: 200, headers, body: [witnessedAnswer.encode(records)] });
  });
  mount(app, 'discardJournals', async (c, signal) => {
    await readJson(c, empty, limits.jsonBodyBytesMax, signal);
    mustLead(deps.raft);
    await auditCommand(c, deps, 'discard journals', signal);
    return answerJson(c, { discarded: await replayer.discardAll(signal) } satisfies DiscardJournalsAnswer);
  });
}

function mustDecode(body: Uint8Array): WitnessRequest {
  try {
    return witnessRequest.decode(body);
  } catch (cause) {
    if (!(cause instanceof DecodeError)) throw cause;
    throw new OffshoreError('bad-request', { field: 'body', problem: 'must be a journal record' }, { cause });
  }
}
