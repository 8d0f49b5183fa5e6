// Plants recognizable text through every interface, and searches data directories for it as a thief would.

import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { open, symlink, writeFile } from 'node:fs/promises';
import * as assert from 'uvu/assert';
import { readLog } from '../../src/storage/kv/core/level-log.ts';
import { footerBytes, handlesIn, mustReadBlock, readFooter } from '../../src/storage/kv/core/level-table.ts';
import type { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import { ConsoleClient } from '../interfaces/clients/console.ts';
import { DavClient } from '../interfaces/clients/dav.ts';
import { LinkClient } from '../interfaces/clients/link.ts';
import { S3Client } from '../interfaces/clients/s3.ts';
import { addS3Key, S3User } from '../s3/s3-user.ts';
import { whyNoMount } from '../support/mounted-cluster.ts';

export class Markers {
  /** By a description of their place. */
  readonly texts = new Map<string, string>();
  readonly #files = new Map<string, string>();
  readonly #cluster: LiveCluster;

  constructor(cluster: LiveCluster) {
    this.#cluster = cluster;
  }

  /** `round` names a new bucket, in which all interfaces write. */
  async plant(round: string): Promise<void> {
    const [cluster, top] = [this.#cluster, `/s3/${round}`];
    const marker = (place: string): string => {
      const text = randomBytes(12).toString('hex');
      this.texts.set(`${round}: ${place}`, text);
      return text;
    };
    const [s3, dav] = [new S3User(cluster.url('s3-1'), await addS3Key(cluster)), await DavUser.withKey(cluster)];
    await s3.must('PUT', `/${round}`);
    const browser = await ConsoleClient.logIn((await cluster.must(['console'])).stdout);
    const link = new LinkClient(await browser.share(top, 'add'));
    const writers = new Map<string, (name: string, content: string) => Promise<unknown>>([
      ['shell', (name, stdin) => cluster.must(['put', '-', `${top}/${name}`], { stdin })],
      ['link', (name, content) => link.upload(name, content)],
    ]);
    for (const client of [browser, new S3Client(s3), new DavClient(dav)])
      writers.set(client.name, (name, content) =>
        client.write(`${top}/${name}`, { content, mode: undefined, mtimeMs: undefined }),
      );
    const point = cluster.path(`mount-${round}`);
    const hasMount = whyNoMount() === undefined;
    if (hasMount) {
      mkdirSync(point);
      await cluster.must(['mount', '--detach', point]);
      writers.set('mount', (name, content) => writeFile(`${point}${top}/${name}`, content, { flush: true }));
    }
    try {
      for (const [name, write] of writers)
        await Promise.all(
          Object.entries({ inline: 2, bundled: 200, 'also-bundled': 300, large: 20_000 }).map(([size, repeats]) => {
            const content = marker(`${name}, ${size}`).repeat(repeats);
            this.#files.set(`${top}/${name}-${size}`, content);
            return write(`${name}-${size}`, content);
          }),
        );
      if (hasMount) {
        const [path, patch] = [`${top}/mount-large`, marker('mount, patched')];
        const file = await open(point + path, 'r+');
        await file
          .write(patch, 0)
          .then(() => file.sync())
          .finally(() => file.close());
        this.#files.set(path, patch + this.#files.get(path)?.slice(patch.length));
        await symlink(marker('mount, link target'), `${point}${top}/mount-link`);
      }
    } finally {
      if (hasMount) await cluster.must(['umount', point]);
    }
    await s3.must('PUT', `/${round}/labelled`, {
      body: 'x',
      headers: { 'x-amz-meta-a': marker('s3, metadata'), 'x-amz-tagging': `a=${marker('s3, tag')}` },
    });
    await dav.expectStatus(
      207,
      'PROPPATCH',
      `/dav${top}/shell-large`,
      {},
      `<propertyupdate xmlns="DAV:"><set><prop><a xmlns="urn:a">${marker('dav, property')}</a></prop></set></propertyupdate>`,
    );
    const script = [
      `xattr set ${top}/shell-inline user.a ${marker('shell, replaced attribute')}`,
      `xattr set ${top}/shell-inline user.a ${marker('shell, attribute')}`,
      `ln -s ${marker('shell, link target')} ${top}/shell-link`,
      `mkdir ${top}/coded; policy set ec=2+1 ${top}/coded`,
    ];
    await cluster.must(['shell', '--fail-fast'], { stdin: script.join('\n') });
    this.#files.set(`${top}/coded/large`, marker('shell, erasure-coded').repeat(20_000));
    await cluster.must(['put', '-', `${top}/coded/large`], { stdin: this.#files.get(`${top}/coded/large`) ?? '' });
  }

  /** The places whose markers are on any disk, or in one of `files`. */
  found(...files: readonly string[]): readonly string[] {
    return searchDisks([this.#cluster.dir, ...files], this.texts);
  }

  async readBack(program = this.#cluster.program): Promise<void> {
    const { stdout } = await this.#cluster.must(['cat', ...this.#files.keys()], { program });
    assert.ok(stdout === [...this.#files.values()].join(''), 'every file has its content');
  }
}

export function searchDisks(roots: readonly string[], texts: ReadonlyMap<string, string>): readonly string[] {
  const contents = readAll(roots);
  // Attributes are stored in Base64, whose text depends on the alignment.
  const formsOf = (text: string) => [
    text,
    ...[0, 1, 2].map((start) => Buffer.from(text.slice(start, start + 21)).toString('base64')),
  ];
  return [...texts]
    .filter(([, text]) => formsOf(text.trim()).some((form) => contents.some((bytes) => bytes.includes(form))))
    .map(([place]) => place);
}

/** The nodes are running, so a file may vanish or be half written. The whole search then starts again. */
function readAll(roots: readonly string[]): readonly Buffer[] {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return roots
        .flatMap((root) =>
          statSync(root).isFile() ? [root] : readdirSync(root, { recursive: true }).map((name) => `${root}/${name}`),
        )
        .filter((path) => statSync(path).isFile())
        .map(expand);
    } catch (error) {
      if (attempt === 100) throw error;
    }
  }
}

function expand(path: string): Buffer {
  const bytes = readFileSync(path);
  if (path.endsWith('.ldb')) {
    const { index } = readFooter(bytes.subarray(-footerBytes));
    return Buffer.concat(handlesIn(mustReadBlock(bytes, index)).map((handle) => mustReadBlock(bytes, handle)));
  }
  if (/\d{6}\.log$/.test(path)) return Buffer.concat([bytes, ...readLog(bytes)]);
  // Most of a segment is preallocated.
  const zeros = Buffer.alloc(65_536);
  let end = bytes.length;
  while (end >= zeros.length && zeros.equals(bytes.subarray(end - zeros.length, end))) end -= zeros.length;
  return Buffer.from(bytes.subarray(0, end));
}
