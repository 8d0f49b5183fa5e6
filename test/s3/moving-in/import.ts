// Imports a bucket while programs write to it, and compares both servers through S3.

import { hash, randomBytes } from 'node:crypto';
import * as assert from 'uvu/assert';
import { awsVariables } from '../../backup/targets.ts';
import { type LiveCluster, pause } from '../../cluster/live-cluster.ts';
import { compareBytes, elementTexts, objectPath, type S3Response, S3User, uriEncode } from '../s3-user.ts';

export interface ImportRun {
  /** Whether the source supports versions, tags and locks. */
  readonly isVersioned: boolean;
  readonly objects: number;
}

const bucket = 'photos';
const oddKeys = ['a b+c&d=é%20?.txt', 'deep/er/still/<tag>', '日本語/😀', 'empty'];
const comparedHeaders =
  /^(?:etag|last-modified|content-(?:type|length|encoding)|cache-control|x-amz-(?:meta-|object-lock-|tagging-count))/;

export async function importDuringWrites(
  cluster: LiveCluster,
  source: S3User,
  { isVersioned, objects }: ImportRun,
): Promise<string> {
  const put = (key: string, bytes: number, headers = {}) => {
    const body = randomBytes(bytes);
    const tags = isVersioned && { 'x-amz-tagging': `size=${bytes}` };
    return source.must('PUT', objectPath(bucket, key), {
      body,
      headers: {
        'content-type': 'image/png',
        'content-md5': hash('md5', body, 'base64'),
        'x-amz-meta-camera': `model ${bytes}`,
        ...tags,
        ...headers,
      },
    });
  };
  await source.must('PUT', `/${bucket}`, {
    headers: isVersioned ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {},
  });
  for (const key of oddKeys) await put(key, key === 'empty' ? 0 : 2000, { 'cache-control': 'max-age=60' });
  const { id, body } = await source.uploadParts(`/${bucket}/multipart`, [randomBytes(5 * 2 ** 20), randomBytes(1000)], {
    'content-type': 'video/mp4',
  });
  await source.must('POST', `/${bucket}/multipart?uploadId=${id}`, { body });
  const write = (step: number) => {
    const key = `load/${step % Math.ceil(objects / 3)}`;
    return step % 7 === 6
      ? source.must('DELETE', objectPath(bucket, key))
      : put(key, [10, 5000, 100_000][step % 3] ?? 0);
  };
  for (let step = 0; step < objects; step += 1) await write(step);
  if (isVersioned) {
    await put('retained', 10, {
      'x-amz-object-lock-mode': 'COMPLIANCE',
      'x-amz-object-lock-retain-until-date': '2099-01-01T00:00:00.000Z',
    });
    await put('held', 10, { 'x-amz-object-lock-legal-hold': 'ON' });
    await put('held', 20);
  }

  const env = awsVariables(source);
  const command = [
    's3',
    'import',
    `${source.url}/${bucket}`,
    '--user',
    'mover',
    ...(isVersioned ? ['--versions'] : []),
  ];
  await cluster.must(['user', 'add', 'mover']);
  await cluster.must(['key', 'add', '--user', 'mover', '--access-key', source.key?.id ?? ''], {
    stdin: source.key?.secret ?? '',
  });
  let writes = 0;
  for (let run = 0; run < 2; run += 1) {
    const importing = cluster.run(command, { env });
    do await write(objects + writes++);
    while (!(await Promise.race([importing, pause(writes)])));
    const { stderr } = await importing;
    assert.equal(
      stderr.split('\n').filter((line) => line.includes('cannot import') && !line.includes('changed at the source')),
      [],
    );
  }
  await source.must('DELETE', `/${bucket}/empty`);
  await cluster.must([...command, '--delete'], { env });
  assert.match((await cluster.must(command, { env })).stderr, ': 0 copied');
  assert.match((await cluster.must([...command, '--check'], { env })).stderr, ', 0 different');

  const moved = new S3User(cluster.url('s3-1'), source.key);
  const expected = await describe(source, isVersioned);
  assert.equal(await describe(moved, isVersioned), expected);
  if (isVersioned) {
    const { headers } = await moved.must('HEAD', `/${bucket}/retained`);
    assert.is(
      (await moved.request('DELETE', `/${bucket}/retained?versionId=${headers['x-amz-version-id']}`)).status,
      403,
    );
  }
  const markers = expected.filter((line) => line.includes('DeleteMarker')).length;
  return `${expected.length - markers} ${isVersioned ? `versions and ${markers} delete markers` : 'objects'} are equal in order, ETags, dates, metadata and bytes, after ${writes} writes during the import`;
}

async function describe(server: S3User, isVersioned: boolean): Promise<readonly string[]> {
  const lines: [string, string][] = [];
  for (let position: string | undefined = ''; position !== undefined; ) {
    const { text }: S3Response = await server.must(
      'GET',
      `/${bucket}?${isVersioned ? 'versions' : 'list-type=2'}&encoding-type=url${position}`,
    );
    for (const [, kind, row = ''] of text.matchAll(/<(Contents|Version|DeleteMarker)>(.*?)<\/\1>/gs)) {
      const [encoded = '', version, isLatest, time = ''] = ['Key', 'VersionId', 'IsLatest', 'LastModified'].map(
        (name) => elementTexts(row, name)[0],
      );
      const key = decodeURIComponent(encoded.replaceAll('+', ' '));
      const path = objectPath(bucket, key) + (isVersioned ? `?versionId=${version}` : '');
      const object = kind === 'DeleteMarker' ? undefined : await server.must('GET', path);
      const headers = Object.entries(object?.headers ?? {})
        .filter(([name]) => comparedHeaders.test(name))
        .map(([name, value]) => [name, name.endsWith('-date') ? Date.parse(String(value)) : value]);
      const tags = object && isVersioned && elementTexts((await server.must('GET', `${path}&tagging`)).text, 'Value');
      lines.push([
        key,
        JSON.stringify([
          key,
          kind,
          isLatest,
          Date.parse(time),
          headers.sort(),
          tags,
          object && hash('sha256', object.bytes),
        ]),
      ]);
    }
    const [key = '', version, token = ''] = ['NextKeyMarker', 'NextVersionIdMarker', 'NextContinuationToken'].map(
      (name) => elementTexts(text, name)[0],
    );
    const next = isVersioned
      ? `&key-marker=${uriEncode(decodeURIComponent(key))}&version-id-marker=${version}`
      : `&continuation-token=${uriEncode(token)}`;
    position = elementTexts(text, 'IsTruncated')[0] === 'true' ? next : undefined;
  }
  return lines.sort(([left], [right]) => compareBytes(left, right)).map(([, line]) => line);
}
