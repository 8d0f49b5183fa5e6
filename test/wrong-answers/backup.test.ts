// Backups in a bucket whose answers are wrong: once, by the model, and for a while, which a second read does not reveal.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { day, hour } from '../../src/base/limits/measures.ts';
import type { OutboundRequest } from '../../src/protocol/outbound.ts';
import { runBackupSeed } from './backup.ts';
import { BackupSite } from './backup-site.ts';
import { MemoryBucket, refusal } from './memory-bucket.ts';
import { type Answer, answerOf, toResponse } from './proxy.ts';

const first = { kind: 'number', number: 1 } as const;
const backUp = (site: BackupSite) => site.run('use', (job) => job.backUp());
const verify = (site: BackupSite) => site.run('drop', (job) => job.verify(1));
const prune = (site: BackupSite) => site.run('drop', (job) => job.prune('repack'));
const failureOf = (work: Promise<unknown>) => work.then(() => '', String);

/** Only the backup has the files of point 1. */
async function twoPoints(lockDays?: number): Promise<BackupSite> {
  const site = new BackupSite(new MemoryBucket(lockDays));
  await site.add();
  for (const files of [
    [1, 2],
    [3, 4],
  ]) {
    site.change(files);
    await backUp(site);
    site.bucket.nowMs += hour;
  }
  return site;
}

async function whileAnswering<Result>(
  site: BackupSite,
  answer: (request: OutboundRequest) => Answer | false,
  work: () => Promise<Result>,
): Promise<Result> {
  site.http = async (request) => toResponse(answer(request) || site.bucket.answer(request));
  return work().finally(() => Object.assign(site, { http: site.bucket.http }));
}

function reading(pattern: RegExp, answer: Answer): (request: OutboundRequest) => Answer | false {
  return ({ method, path }) => method === 'GET' && pattern.test(path) && answer;
}

function lockedDays({ bucket }: BackupSite): readonly number[] {
  const untilMs = bucket.keys().map((key) => bucket.objects.get(key)?.[0]?.lockedUntilMs ?? 0);
  return [...new Set(untilMs.map((each) => Math.round((each - bucket.nowMs) / day)))];
}

test('one wrong answer, to any request of any step, makes no point worse and lets no lock lapse', async () => {
  assert.ok((await runBackupSeed(3, 'one')) > 200);
});

test("a proxy's 404 or web page fails a verification, and changes nothing", async () => {
  for (const answer of [answerOf(404, 'not found'), answerOf(200, '<html>', { 'content-type': 'text/html' })]) {
    const site = await twoPoints();
    const before = new Map(site.bucket.objects);
    assert.ok(await whileAnswering(site, reading(/\/packs\//, answer), () => failureOf(verify(site))));
    assert.equal(site.bucket.objects, before);
  }
});

test('data that a provider denied having for a while is restored afterwards, and is not pruned', async () => {
  const site = await twoPoints();
  const denied = await whileAnswering(site, reading(/\/packs\//, refusal(404, 'NoSuchKey')), () =>
    verify(site).then(({ damagedPoints }) => damagedPoints, String),
  );
  assert.equal(denied, [2, 1]);
  assert.equal(await site.restore(first), [1, 2]);
  site.settings = { ...site.settings, keep: { hourly: 24, daily: 0, monthly: 0 } };
  for (let days = 0; days < 3; days += 1) {
    site.bucket.nowMs += day;
    await prune(site);
  }
  assert.equal(await site.restore(first), [1, 2]);
});

test('a pack that was retired long ago gets another day when it seems damaged', async () => {
  const site = await twoPoints();
  const chunkPacks = site.bucket.keys('packs/').filter((key) => !key.includes('.'));
  await site.run('drop', async (job) => job.verify(0));
  const { index } = await site.open();
  await index.refresh(new AbortController().signal);
  for (const pack of index.packs) if (chunkPacks.includes(pack.name)) index.retire(pack);
  await index.save(new AbortController().signal);
  site.bucket.nowMs += 2 * day;
  await whileAnswering(site, reading(new RegExp(chunkPacks.join('|')), refusal(404, 'NoSuchKey')), () =>
    site.run('drop', (job) => job.verify(0).then(() => job.prune('delete'))),
  );
  assert.equal(await site.restore(first), [1, 2]);
});

test('a point that cannot be read for a while is not forgotten', async () => {
  const site = await twoPoints();
  await whileAnswering(site, reading(/\/points\/0+1-/, refusal(404, 'NoSuchKey')), async () => {
    assert.match(await failureOf(site.restore(first)), 'Point 1 cannot be read');
    await prune(site);
  });
  assert.equal(await site.restore(first), [1, 2]);
});

test('an unreadable point is forgotten once a newer one has expired', async () => {
  const site = await twoPoints();
  for (const key of site.bucket.keys('points/0000000001')) site.bucket.write(key, Buffer.from('damaged'));
  for (const files of [
    [5, 6],
    [7, 8],
  ]) {
    site.change(files);
    await backUp(site);
    site.bucket.nowMs += hour;
  }
  assert.is((await prune(site))?.forgottenPoints, 2);
});

test('points from a clock that has leapt do not displace the others, until the leap is trusted', async () => {
  const site = await twoPoints();
  site.leapMs = 10 * day;
  site.bucket.nowMs += site.leapMs;
  for (const file of [5, 6]) {
    site.change([file, 7]);
    await backUp(site);
    site.bucket.nowMs += hour;
  }
  assert.is((await prune(site))?.forgottenPoints, 0);
  site.leapMs = 0;
  assert.is((await prune(site))?.forgottenPoints, 1);
});

test('listings that are always empty fail a round and a verification', async () => {
  const site = (await twoPoints()).copy();
  const empty = reading(
    /list-type/,
    answerOf(200, '<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>'),
  );
  for (const step of [backUp, verify])
    assert.match(await whileAnswering(site, empty, () => failureOf(step(site))), 'does not list the objects');
});

test('a round is not complete if a proxy acknowledges its uploads', async () => {
  const site = await twoPoints();
  site.change([5, 6]);
  const acknowledge = ({ method }: OutboundRequest) => method === 'PUT' && answerOf(200, '');
  assert.match(await whileAnswering(site, acknowledge, () => failureOf(backUp(site))), 'did not store');
});

test('a server that sends no ETag is a target like any other', async () => {
  const site = await twoPoints();
  site.change([5, 6]);
  await whileAnswering(
    site,
    (request) => ({ ...site.bucket.answer(request), headers: new Map() }),
    () => backUp(site),
  );
  assert.equal(await site.restore(), [5, 6]);
});

for (const area of ['', 'keys/', 'packs/', 'points/'])
  for (const [how, body] of [['deleted'], ['overwritten', Buffer.alloc(5000)]] as const)
    test(`a locked backup is restored after ${area || 'everything'} was ${how}`, async () => {
      const site = await twoPoints(30);
      for (const key of site.bucket.keys(area)) site.bucket.write(key, body);
      assert.equal([await site.restore(), await site.restore(first), await site.refill()], [[3, 4], [1, 2], 0]);
    });

test('a backup behind delete markers is continued with its key, and after its last point', async () => {
  const site = (await twoPoints(30)).copy();
  for (const key of site.bucket.keys()) site.bucket.write(key);
  assert.is(await site.add(), 'continued');
  site.change([5, 6]);
  assert.is((await backUp(site)).point, 3);
  assert.equal(
    [await site.restore(), await site.restore(first)],
    [
      [5, 6],
      [1, 2],
    ],
  );
});

test('one failed listing of versions hides no pack', async () => {
  const site = await twoPoints(30);
  for (const key of site.bucket.keys()) site.bucket.write(key);
  let refusals = 0;
  const refuse = ({ path }: OutboundRequest) => /packs.*versions/.test(path) && refusals++ === 0 && answerOf(404, '');
  assert.equal(await whileAnswering(site, refuse, () => site.restore()), [3, 4]);
});

test('a key that may not read versions still restores the current objects', async () => {
  const site = await twoPoints(30);
  const refuse = reading(/[?&]version/, refusal(403, 'AccessDenied'));
  assert.equal(await whileAnswering(site, refuse, () => site.restore()), [3, 4]);
});

test('locks are extended weekly, and daily if they are short', async () => {
  for (const [lockDays, afterDaily] of [
    [30, 28],
    [5, 5],
  ] as const) {
    const site = await twoPoints(lockDays);
    site.bucket.nowMs += 2 * day;
    await site.run('drop', (job) => job.verify(0, 'short'));
    assert.equal(lockedDays(site), [afterDaily]);
    await verify(site);
    assert.equal(lockedDays(site), [lockDays]);
  }
});

test('a lock that is longer than the default stays, and is no problem', async () => {
  const site = await twoPoints(30);
  site.bucket.nowMs -= 10 * day;
  assert.equal([(await verify(site)).lockProblem, lockedDays(site)], [undefined, [40]]);
});

test('a missing right puts a locked backup at risk until it is granted', async () => {
  for (const pattern of [/object-lock/, /retention/]) {
    const site = await twoPoints(30);
    const refuse = ({ path }: OutboundRequest) => pattern.test(path) && refusal(403, 'AccessDenied');
    const { lockProblem = '' } = await whileAnswering(site, refuse, () => verify(site));
    assert.match(lockProblem, 'AccessDenied');
    assert.equal(site.risks, ['unlocked']);
    await verify(site);
    assert.equal(site.risks, []);
  }
});

test('one refusal to show the settings does not postpone the extension', async () => {
  const site = await twoPoints(30);
  site.bucket.nowMs += 7 * day;
  let refusals = 0;
  const refuse = ({ path }: OutboundRequest) =>
    /object-lock/.test(path) && refusals++ === 0 && refusal(403, 'AccessDenied');
  await whileAnswering(site, refuse, () => verify(site));
  assert.equal(lockedDays(site), [30]);
});

test('object lock without a default retention period is a risk, and a bucket without versions is none', async () => {
  assert.match((await verify(await twoPoints(0))).lockProblem ?? '', 'no default retention period');
  const site = await twoPoints();
  const refuse = reading(/object-lock/, refusal(403, 'AccessDenied'));
  assert.is((await whileAnswering(site, refuse, () => verify(site))).lockProblem, undefined);
});

test.run();
