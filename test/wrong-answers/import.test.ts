// An import does not take a missing answer, header or permission for the fact that something is absent.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { OutboundHttp } from '../../src/protocol/outbound.ts';
import { mustComplete, runCase } from './import.ts';
import { comparableVersions, ImportSite } from './import-site.ts';
import { answerOf, toResponse } from './proxy.ts';

let site: ImportSite;

test.before(async () => {
  site = await ImportSite.up();
});

test.after(() => site?.close());

// In the checks, the pages are such that the wrong answer hides exactly what this cluster lacks.
for (const [situation, way, variant, pageRows] of [
  ['repeated', 'headers removed', 0, 8],
  ['repeated', 'listing cut short', 0, 2],
  ['repeated', 'listing without its first row', 0, 8],
  ['checked', 'empty listing', 0, 6],
  ['checked', 'listing without its first row', 1, 5],
  ['first', 'listing without its first row', 0, 8],
] as const)
  test(`a ${situation} import withstands "${way}" at each request`, async () => {
    assert.ok((await runCase(site, { situation, way, variant, pageRows })) > 0);
  });

for (const [parameter, action] of [
  ['retention', 's3:GetObjectRetention'],
  ['legal-hold', 's3:GetObjectLegalHold'],
  ['tagging', 's3:GetObjectTagging'],
] as const)
  test(`a key without ${action} removes nothing, and is told so by the import and the check`, async () => {
    const source = site.newSource();
    source.denied = [parameter];
    const first = await site.run(source, { mode: 'copy' });
    assert.match([...first.failures, ...first.warnings].join(), action);
    assert.is((await site.imported(source))?.versions.length, source.versions.length);
    assert.match((await site.run(source, { mode: 'check' })).failures.join(), action);

    source.denied = [];
    await mustComplete(site, source);
    source.denied = [parameter];
    assert.match((await site.run(source)).failures.join(), action);
    assert.equal((await site.imported(source))?.versions, comparableVersions(source));
  });

test('a version whose tags were refused once is not left without them', async () => {
  const source = site.newSource();
  const http: OutboundHttp = async (request, signal) =>
    request.path.includes('/held?tagging') ? toResponse(answerOf(404, '')) : source.http(request, signal);
  assert.is((await site.run(source, { mode: 'copy' }, http)).failures.length, 1);
  assert.not.ok((await site.imported(source))?.versions.some(({ key }) => key === 'held'));
  await mustComplete(site, source);
});

test('what the source really lifts or deletes is lifted or deleted, but a hold that it never had stays', async () => {
  const source = site.newSource();
  await mustComplete(site, source);
  for (const version of source.versions) delete version.hold;
  await site.run(source);
  assert.is((await site.imported(source))?.versions.find(({ key }) => key === 'held')?.lock, 'NONE 0 ON');
  source.versions = source.versions
    .filter(({ body }) => body !== 'oldest' && body !== 'tail')
    .map(({ tag: _tag, retainedUntil: _until, ...rest }) => (rest.key === 'held' ? { ...rest, hold: 'OFF' } : rest));
  await mustComplete(site, source);
});

test('an object that every listing omits is not deleted while the source has it', async () => {
  const source = site.newSource();
  await mustComplete(site, source);
  const { versions } = source;
  const http: OutboundHttp = (request, signal) => {
    source.versions = request.path.includes('prefix=') ? versions.slice(0, -1) : versions;
    return source.http(request, signal);
  };
  assert.match((await site.run(source, {}, http)).failures.join(), 'does not list it');
  assert.is((await site.imported(source))?.versions.length, versions.length);
});

test('a setting that a proxy hides is unknown, and the settings that depend on it wait', async () => {
  const source = site.newSource();
  const hiding =
    (names: RegExp): OutboundHttp =>
    async (request, signal) =>
      names.test(request.path) ? toResponse(answerOf(404, 'not found')) : source.http(request, signal);
  const http = hiding(/\?(versioning|object-lock|publicAccessBlock)/);
  assert.match((await site.run(source, {}, http)).failures.join(), 's3:GetBucketVersioning');
  assert.is(await site.imported(source), undefined);

  const { warnings } = await site.run(source, { versions: 'current' }, http);
  for (const name of ['versioning', 'object-lock', 'lifecycle', 'policy'])
    assert.match(warnings.join(), `the ${name} setting was not`);
  assert.equal(Object.keys((await site.imported(source))?.settings ?? {}), ['createdMs']);
  assert.match((await site.run(source, { mode: 'check' })).failures.join(), 'The object-lock setting is missing');

  assert.equal((await site.run(source)).failures, []);
  assert.equal(await site.run(source, { mode: 'check' }), { failures: [], warnings: [] });
  assert.match((await site.run(source, { mode: 'check' }, hiding(/\?policy/))).failures.join(), 's3:GetBucketPolicy');
});

test('every page of the list of buckets is imported, and a public ACL is reported', async () => {
  const sources = [site.newSource(), site.newSource()] as const;
  const grant = '<Grant><Grantee><URI>http://acs.amazonaws.com/groups/global/AllUsers</URI></Grantee></Grant>';
  const http: OutboundHttp = async (request, signal) => {
    const { path } = request;
    const [{ bucket }, token] = path === '/' ? [sources[0], 'more'] : [sources[1], ''];
    const page = `<Buckets><Bucket><Name>${bucket}</Name></Bucket></Buckets><ContinuationToken>${token}</ContinuationToken>`;
    if (/^\/($|\?)/.test(path))
      return toResponse(answerOf(200, `<ListAllMyBucketsResult>${page}</ListAllMyBucketsResult>`));
    if (path.endsWith('?acl='))
      return toResponse(
        answerOf(200, `<AccessControlPolicy><AccessControlList>${grant}</AccessControlList></AccessControlPolicy>`),
      );
    return sources[0].http(request, signal);
  };
  assert.match(
    (await site.run(sources[0], { url: 'http://127.0.0.1' }, http)).warnings.join(),
    'the acl setting was not',
  );
  assert.equal((await site.imported(sources[1]))?.versions, comparableVersions(sources[1]));
});

test.run();
