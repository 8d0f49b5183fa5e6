// s3: lists and creates buckets (directories in /s3), and changes the two bucket settings that the S3 API lacks.

import { OffshoreError } from '../../../base/errors.ts';
import { formatSize } from '../../core/format.ts';
import { mustBeDone } from '../../../client/wire/session.ts';
import type { GroupedOperation } from '../../../model/operation.ts';
import {
  type BucketRecord,
  bucketsPath,
  hasAttribute,
  isBucketName,
  newBucketOperations,
  s3Attributes,
  toAttribute,
} from '../../../model/s3.ts';
import { bucketRecordOf } from '../../../protocol/s3-api.ts';
import { UsageProblem } from '../../failure.ts';
import { statIfThere } from '../../../client/stat-if-there.ts';
import { S3Import } from './s3-import.ts';

export class S3 extends S3Import {
  static override readonly names = ['s3'];
  static readonly help = {
    category: 'Access',
    description: 'List, create, import and configure S3 buckets',
    details: `s3 [ls]                    list the buckets that you can read
s3 add BUCKET              create the directory /s3/BUCKET, writable by you and its group
s3 public BUCKET read|off  allow or deny anonymous reads of world-readable objects
s3 etag BUCKET md5|fast    choose how the ETags of new objects are computed
s3 import URL [BUCKET]     copy https://HOST/BUCKET, or all buckets of https://HOST (root only)

An import keeps ETags, dates, metadata, tags, locks and bucket settings. Repeat it to copy what has
changed. The source's key comes from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a prompt.
An object is world-readable if it has the ACL public-read or a mode such as 644. A bucket policy can allow anonymous requests even when public is off.
Fast ETags skip MD5, which is most of the work of an upload. Uploads that send Content-MD5 are still hashed.
S3 clients sign requests with a key from \`key add --s3\`. Objects are ordinary files: use \`rm -r\` to remove a bucket, and \`chgrp -R\` to share it with a team.`,
    examples: [
      ['create a bucket', 's3 add backups'],
      ['publish all world-readable objects', 's3 public media read'],
      ['move in from MinIO', 's3 import --versions https://minio.example.org/photos'],
    ],
  } as const;

  execute(): Promise<number> {
    return this.runSubcommand([
      { form: 'ls', run: () => this.#list() },
      { form: 'add BUCKET', run: (name) => this.#add(name) },
      { form: 'import URL [BUCKET]', run: (url, name) => this.importFrom(url, name) },
      {
        form: 'public BUCKET read|off',
        run: (name, mode) => this.#set(name, { open: parseToggle(mode, 'read', 'off') ? true : undefined }),
      },
      {
        form: 'etag BUCKET md5|fast',
        run: (name, kind) => this.#set(name, { etag: parseToggle(kind, 'fast', 'md5') ? 'fast' : undefined }),
      },
    ]);
  }

  async #list(): Promise<void> {
    const files = await this.remote();
    const rows = [];
    for await (const { name, node } of (await statIfThere(files, bucketsPath, 'never', this.signal)) === undefined
      ? []
      : files.list(bucketsPath, this.signal)) {
      if (!isBucketName(name) || node.treeBytes === undefined) continue;
      const { versioning, open, policy, etag = 'md5' } = bucketRecordOf(node);
      const lock = hasAttribute(node, s3Attributes.lock);
      rows.push({
        name,
        bytes: node.treeBytes,
        versioning: versioning?.status.toLowerCase() ?? 'off',
        lock,
        public: open === true,
        policy: policy !== undefined,
        etag,
      });
    }
    await this.table('bucket', rows, ['BUCKET', 'SIZE', 'VERSIONING', 'ETAG', 'ALSO'], (row) => [
      row.name,
      formatSize(row.bytes, 'binary'),
      row.versioning,
      row.etag,
      (['lock', 'public', 'policy'] as const).filter((each) => row[each]).join(', '),
    ]);
  }

  async #add(name: string): Promise<void> {
    const path = pathOf(name);
    await this.#run(path, newBucketOperations(name));
    await this.reportSuccess({ type: 'bucket-added', name, path }, `Created bucket ${name} at ${path}`);
  }

  async #set(name: string, changes: BucketRecord): Promise<void> {
    const path = pathOf(name);
    const node = await (await this.remote()).stat(path, 'never', this.signal);
    if (node.kind !== 'directory') throw new OffshoreError('not-a-directory', { path });
    const record = toAttribute(
      s3Attributes.bucket,
      JSON.stringify({ createdMs: Math.max(0, Math.floor(node.ctimeMs)), ...bucketRecordOf(node), ...changes }),
    );
    await this.#run(path, [
      { kind: 'set-extended', path, ...record, follow: 'never', expect: { kind: 'version', version: node.version } },
    ]);
    await this.reportSuccess({ type: 'bucket-changed', name }, `Updated bucket ${name}`);
  }

  async #run(path: string, operations: readonly GroupedOperation[]): Promise<void> {
    const [outcome] = await (await this.remote()).run([{ kind: 'together', operations }], { signal: this.signal });
    mustBeDone(outcome, { path });
  }
}

function pathOf(name: string): string {
  if (!isBucketName(name))
    throw new UsageProblem('a bucket name must consist of 3 to 63 lowercase letters, digits, dots and hyphens');
  return `${bucketsPath}/${name}`;
}

function parseToggle(word: string, yes: string, no: string): boolean {
  if (word !== yes && word !== no) throw new UsageProblem(`the last argument must be ${yes} or ${no}`);
  return word === yes;
}
