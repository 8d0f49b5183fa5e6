// Tests tree leases, which require format level 3. Below that level, clients must work without leases, and no lease
// operation may reach the log. Once it is raised, clients of both releases must see the changes of a lease holder.

import * as assert from 'uvu/assert';
import { onAbort } from '../../src/async/abort.ts';
import { mustExist } from '../../src/base/assert.ts';
import { isOffshoreError } from '../../src/base/errors.ts';
import type { WallMillis } from '../../src/base/ids.ts';
import { randomId } from '../../src/base/random-id.ts';
import type { TreeLeaseHandle } from '../../src/client/tree-leases.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import type { GroupedOperation, Operation, OperationId } from '../../src/model/operation.ts';
import { httpSend } from '../../src/platform/http-send.ts';
import { nodeClock } from '../../src/platform/node-clock.ts';
import { nodeRng } from '../../src/platform/node-rng.ts';
import { batchAnswer } from '../../src/protocol/batch-api.ts';
import { ClusterIdentity } from '../../src/rpc/cluster-identity.ts';
import { TrackerClient } from '../../src/rpc/tracker-client.ts';

type Offshore = (args: readonly string[]) => Promise<string>;

const { signal } = new AbortController();

function makeDirectory(path: string): GroupedOperation & { readonly kind: 'make-directory' } {
  return { kind: 'make-directory', path, mode: 0o755, parents: 'make' };
}

/**
 * The client library checks the level before requesting a lease. A raw lease request must be rejected, and an ordinary
 * request that carries a holder id must succeed.
 */
export async function mustWorkWithoutLeases(files: RemoteFiles, urls: readonly string[]): Promise<void> {
  assert.is(await files.trees.take('/', signal), undefined);
  const rng = nodeRng();
  const send = httpSend({}, { clock: nodeClock });
  const trackers = new TrackerClient(
    { trackers: urls, timeoutMs: 30_000 },
    { identity: new ClusterIdentity(), send, clock: nodeClock, rng },
  );
  trackers.holdAs(randomId(rng));
  const submit = async (operation: Exclude<Operation, { kind: 'publish' | 'together' }>): Promise<string> => {
    const request = { operationId: randomId(rng) as OperationId, operations: [operation] };
    const { value } = await trackers.mutate('batch', request, batchAnswer, signal);
    const [outcome] = value.outcomes;
    return outcome?.ok === true ? 'done' : (outcome?.code ?? 'nothing');
  };
  try {
    const result = await submit({ kind: 'take-lease', path: '/' }).catch((error: unknown) => {
      if (!isOffshoreError(error)) throw error;
      return error.code;
    });
    // A leader of the older release does not know the operation, and returns `bad-request`.
    assert.ok(['version-unsupported', 'bad-request'].includes(result), result);
    assert.is(await submit(makeDirectory('/held')), 'done');
  } finally {
    send.close();
  }
}

/** `restart` restarts a tracker while the lease is held. */
export async function mustWorkWithLeases(
  files: RemoteFiles,
  programs: readonly Offshore[],
  restart: () => Promise<void>,
): Promise<void> {
  for (const [at, offshore] of programs.entries()) {
    const path = `/held/${at}`;
    await files.run([makeDirectory(path)], { signal });
    const tree = mustExist(await files.trees.take(path, signal), 'a lease must be granted at this level');
    await flushMkdir(tree, `${path}/before`);
    if (at === 0) await restart();
    await flushMkdir(tree, `${path}/between`);
    const listing = offshore(['ls', path]);
    await new Promise<void>((resolve) => {
      onAbort(tree.recalled, resolve);
    });
    await flushMkdir(tree, `${path}/last`);
    await tree.release();
    assert.is(await listing, 'before\nbetween\nlast\n');
    assert.is(tree.lost.aborted, false);
  }
}

async function flushMkdir(tree: TreeLeaseHandle, path: string): Promise<void> {
  const ino = await tree.nextIno(signal);
  await tree.tell([makeDirectory(path)], [{ wallMs: nodeClock.wallMs() as WallMillis, ino }], signal);
}
