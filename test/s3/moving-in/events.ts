// A webhook receiver in its own process, and the proof that no event is lost when it, the S3 role and the leader are killed.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { until } from '../../cluster/cluster-status.ts';
import { type LiveCluster, pause } from '../../cluster/live-cluster.ts';
import { freePorts } from '../../support/free-ports.ts';
import { addS3Key, type S3Response, S3User } from '../s3-user.ts';

const receiverScript = `const [, port, file] = process.argv;
require('node:http').createServer(async (request, response) => {
  const body = await require('node:stream/consumers').text(request).catch(() => '');
  const isAccepted = body !== '' && request.headers.authorization === 'Bearer sesame';
  if (isAccepted) require('node:fs').appendFileSync(file, body + '\\n');
  response.writeHead(isAccepted ? 200 : 401).end();
}).listen(port, '127.0.0.1');`;

export interface EventRecord {
  readonly eventName: string;
  readonly userIdentity: { readonly principalId: string };
  readonly s3: { readonly object: { readonly key: string; readonly eTag?: string; readonly versionId?: string } };
}

export class Receiver implements AsyncDisposable {
  readonly #port: number;
  readonly #file: string;
  #child: ChildProcess | undefined;

  /** Starts it, and registers it as a webhook. */
  static async add(cluster: LiveCluster, name: string): Promise<Receiver> {
    const receiver = new Receiver(await freePorts(1), cluster.path(`events-${name}`));
    await cluster.must(['webhook', 'add', name, `http://127.0.0.1:${receiver.#port}/`, '--token'], { stdin: 'sesame' });
    receiver.start();
    return receiver;
  }

  private constructor(port: number, file: string) {
    this.#port = port;
    this.#file = file;
    writeFileSync(file, '');
  }

  get records(): readonly EventRecord[] {
    return readFileSync(this.#file, 'utf8')
      .split('\n')
      .slice(0, -1)
      .flatMap((line) => JSON.parse(line).Records);
  }

  start(): void {
    this.#child = spawn(process.execPath, ['-e', receiverScript, String(this.#port), this.#file], { stdio: 'inherit' });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#child?.kill('SIGKILL')) await once(this.#child, 'close');
  }
}

export function subscription(webhook: string, more = ''): { readonly body: string } {
  const events = '<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event>';
  return {
    body: `<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::${webhook}:webhook</Queue>${events}${more}</QueueConfiguration></NotificationConfiguration>`,
  };
}

export async function writeDuringKills(
  cluster: LiveCluster,
  { writes, kills }: { readonly writes: number; readonly kills: number },
): Promise<string> {
  await using receiver = await Receiver.add(cluster, 'faults');
  const user = new S3User(cluster.url('s3-1'), await addS3Key(cluster));
  await user.must('PUT', '/faults');
  await user.must('PUT', '/faults?notification', subscription('faults'));
  const written = new Map<string, string[]>();
  let [begun, killed] = [0, 0];
  const share = writes / (kills + 1);
  const write = async (lane: number): Promise<void> => {
    while (begun < writes) {
      const [key, body] = [`${lane}-${begun % 5}`, String(begun++)];
      // Keeps writes in flight until the last kill.
      while (Number(body) > (killed + 1.5) * share) await pause(50);
      let response: S3Response | undefined;
      while (response === undefined)
        response = await user.must('PUT', `/faults/${key}`, { body }).catch(() => pause(200).then(() => undefined));
      written.set(key, [...(written.get(key) ?? []), JSON.parse(response.headers.etag ?? '')]);
    }
  };
  const kill = async (): Promise<void> => {
    while (killed < kills) {
      while (begun < (killed + 1) * share) await pause(10);
      const node = [undefined, 's3-1', await cluster.leader()][killed % 3];
      await (node === undefined ? receiver[Symbol.asyncDispose]() : cluster.cluster('kill', node));
      killed += 1;
      await pause(500);
      await (node === undefined ? receiver.start() : cluster.cluster('start', node));
    }
  };
  await Promise.all([kill(), ...Array.from({ length: 16 }, (_, lane) => write(lane))]);
  await until('every event has arrived', 180, async () => {
    const { size } = new Set(receiver.records.map(({ s3 }) => s3.object.eTag));
    return size === writes || `${size} of ${writes}`;
  });
  const objects = receiver.records.map(({ s3 }) => s3.object);
  for (const [key, etags] of written)
    assert.equal([...new Set(objects.filter((each) => each.key === key).map(({ eTag }) => eTag))], etags, key);
  return `${writes} writes, ${kills} kills of receiver, S3 role and leader in turn: every event arrived, in order for its key; ${objects.length - writes} arrived again`;
}
