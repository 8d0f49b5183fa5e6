// `npm run prove -- gallery` measures what a guest downloads for an album of phone photos, and what damaged and enormous
// pictures cost the gateway. The pictures arrive by WebDAV, on a real cluster.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { globalAgent } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { deflateSync } from 'node:zlib';
import * as assert from 'uvu/assert';
import { limits, MiB, second } from '../../src/base/limits.ts';
import { type LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { BrowserTab, launch, phone } from '../console/browser.ts';
import { DavUser } from '../dav/dav-user.ts';
import { text, toldOptions, whole } from '../support/told-options.ts';
import { appearanceOf, exif, expectedAppearance, photo, png, progressiveJpeg, webp, withExif } from './pictures.ts';

const options = toldOptions(
  {
    name: 'gallery',
    about: "Measures a guest's gallery, and the cost of bad pictures.",
    names: ['album', 'bad', 'purge'],
  },
  { photos: whole(200, 'album: number of photos', 8), screenshots: text('', 'save screenshots in this directory') },
);
const albumBytesPerPhotoMax = 30_000;
/** The file, the decoder's memory, and a copy of the pixels. */
const growthBytesMax = limits.pictureBytesMax + limits.pictureMemoryBytesMax + 4 * limits.picturePixelsMax;
const printLine = (line: string): void => void process.stdout.write(`${line}\n`);
const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(2)} MB`;
const secondsSince = (startMs: number): string => `${((performance.now() - startMs) / second).toFixed(1)} s`;

async function share(cluster: LiveCluster, folder: string): Promise<URL> {
  await cluster.must(['mkdir', folder]);
  return new URL((await cluster.must(['share', folder])).stdout.trim());
}

async function album(cluster: LiveCluster, dav: DavUser): Promise<void> {
  const link = await share(cluster, '/album');
  const scenes: Buffer[] = [];
  for (let orientation = 1; orientation <= 8; orientation += 1) scenes.push(await photo(4032, 3024, orientation));
  let storedBytes = 0;
  for (let number = 0; number < options.photos; number += 1) {
    const file = withExif(scenes[number % scenes.length] as Buffer, exif(1 + (number % 8)), String(number));
    await dav.expectStatus(201, 'PUT', `/dav/album/IMG_${number}.jpg`, {}, file);
    storedBytes += file.length;
  }
  printLine(`album: ${options.photos} photos of 12 megapixels, ${megabytes(storedBytes)}`);
  for (const [name, device] of Object.entries({ desktop: {}, phone: { ...phone, deviceScaleFactor: 2 } })) {
    const bytes = await visit(link, name, device);
    assert.ok(bytes <= options.photos * albumBytesPerPhotoMax, 'the gallery is too large');
  }
  for (let number = 0; number < options.photos; number += 1) {
    const { bytes } = await dav.expectStatus(200, 'GET', `${link.pathname}IMG_${number}.jpg?thumbnail`);
    assert.is(await appearanceOf(bytes), expectedAppearance(1 + (number % 8)), `IMG_${number}.jpg`);
  }
  printLine('album: every thumbnail is upright');
}

/** Scrolls to the end with an empty cache, and returns the bytes received, including headers. */
async function visit(link: URL, name: string, device: object, tiles = 'all'): Promise<number> {
  const browser = await launch();
  try {
    const tab = await BrowserTab.open(browser, link.origin, device);
    const { page } = tab;
    const network = await page.context().newCDPSession(page);
    let bytes = 0;
    network.on('Network.loadingFinished', ({ encodedDataLength }) => {
      bytes += encodedDataLength;
    });
    await network.send('Network.enable');
    const startMs = performance.now();
    await page.goto(link.href, { waitUntil: 'domcontentloaded' });
    const isLoading = '[...document.images].some((i) => !i.complete && i.getBoundingClientRect().top < innerHeight)';
    let firstScreen: string | undefined;
    do {
      while (await page.evaluate(isLoading)) await page.waitForTimeout(50);
      if (firstScreen === undefined && options.screenshots !== '')
        await page.screenshot({ path: `${options.screenshots}/${name}.png` });
      firstScreen ??= secondsSince(startMs);
    } while (await page.evaluate('((from) => (scrollBy(0, innerHeight), scrollY > from))(scrollY)'));
    const shown = await page.evaluate('[...document.images].filter((i) => i.naturalWidth > 0).length');
    printLine(
      `${name}: ${shown} tiles, ${megabytes(bytes)}, first screen ${firstScreen}, all ${secondsSince(startMs)}`,
    );
    if (tiles === 'all') assert.is(shown, options.photos);
    else {
      // Chromium cannot decode HEIC, so the viewer shows the thumbnail.
      await page.getByAltText('preview.heic').click();
      await page.locator('dialog img[src$="?thumbnail"]').waitFor();
    }
    await tab.close();
    return bytes;
  } finally {
    await browser.close();
  }
}

async function bad(cluster: LiveCluster, dav: DavUser): Promise<void> {
  const link = await share(cluster, '/bad');
  const intact = await photo(4032, 3024);
  const half = intact.subarray(0, intact.length / 2);
  const inflating = Buffer.concat([Buffer.from('name\0\0'), deflateSync(Buffer.alloc(1024 * MiB))]);
  const cases: Record<string, [status: number | 'either', file: Buffer]> = {
    'truncated.jpg': [204, half],
    'truncated-with-end.jpg': [204, Buffer.concat([half, intact.subarray(-2)])],
    'truncated.png': [204, png(4000, 3000).subarray(0, 800)],
    'not-a-picture.jpg': [204, intact.subarray(1000)],
    'over-64-MiB.jpg': [204, Buffer.concat([half, Buffer.alloc(limits.pictureBytesMax), intact.subarray(-2)])],
    '4-gigapixels.jpg': [204, progressiveJpeg(65_000, 2)],
    '10000-scans.jpg': [204, progressiveJpeg(7200, 10_000)],
    'bomb.png': [204, png(30_000, 30_000)],
    'huge-dimensions.png': [204, png(2 ** 31 - 1, 2 ** 31 - 1)],
    'bomb.webp': [204, webp(16_384, 16_384)],
    // These pass the header check, so only the decoder's own limits apply.
    'profile-bomb.png': ['either', png(8, 8, { iCCP: inflating })],
    'text-bomb.png': ['either', png(8, 8, { zTXt: inflating })],
    'one-row.png': ['either', png(limits.picturePixelsMax, 1)],
    'most-scans.jpg': ['either', progressiveJpeg(7200, limits.pictureScansMax)],
    'preview.heic': [200, Buffer.concat([Buffer.from('\0\0\0\x10ftypheic\0\0\0\0'), exif(1, await photo(160, 120))])],
    '50-megapixels.jpg': [200, await photo(8192, 6144)],
    '50-megapixels.png': [200, png(8192, 6144)],
    '50-megapixels.webp': [200, webp(8192, 6144)],
  };
  // Generating these blocks the event loop, on a busy machine for longer than the gateway keeps an idle connection.
  globalAgent.destroy();
  await sleep(second);
  const proc = `/proc/${cluster.pid('gateway-1')}`;
  const memory = (field: string): number =>
    1024 * Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`${proc}/status`, 'utf8'))?.[1]);
  for (const [name, [status, file]] of Object.entries(cases)) {
    await dav.expectStatus(201, 'PUT', `/dav/bad/${name}`, {}, file);
    writeFileSync(`${proc}/clear_refs`, '5'); // resets the peak
    const before = memory('VmRSS');
    const request = async () => {
      const startMs = performance.now();
      const response = await dav.request('GET', `${link.pathname}${name}?thumbnail`);
      return { status: response.status, ms: Math.round(performance.now() - startMs) };
    };
    const [first, stallMs] = await withLongestStall(cluster, request());
    const growth = memory('VmHWM') - before;
    const again = await request();
    printLine(
      `${name.padEnd(24)}${first.status === 200 ? 'thumbnail' : 'refused  '} in ${first.ms} ms, again in ${again.ms} ms, ` +
        `peak +${Math.round(growth / MiB)} MiB, other requests within ${stallMs} ms`,
    );
    assert.ok(status === 'either' ? [200, 204].includes(first.status) : first.status === status, name);
    assert.is(again.status, first.status);
    assert.ok(first.ms < limits.pictureDecodeMsMax + 5 * second, 'past the time limit');
    assert.ok(growth < growthBytesMax, 'past the memory limit');
  }
  await visit(link, 'bad', {}, 'some');
}

async function purge(cluster: LiveCluster, dav: DavUser): Promise<void> {
  const code = new URL((await cluster.must(['console'])).stdout.trim()).hash.slice(1);
  const cookie = String((await dav.request('POST', '/api/login', { origin: dav.url }, code)).headers['set-cookie']);
  const stored = async () => (await cluster.must(['find', '/.offshore/thumbnails', '-type', 'f'])).stdout;
  await cluster.must(['mkdir', '/private']);
  await dav.expectStatus(201, 'PUT', '/dav/private/a.jpg', {}, await photo(640, 480));
  await dav.expectStatus(200, 'GET', '/files/private/a.jpg?thumbnail', { cookie });
  assert.not.equal(await stored(), '');
  await cluster.must(['rm', '/private/a.jpg']);
  await cluster.must(['trash', 'purge', '--yes', '/private/a.jpg']);
  const startMs = performance.now();
  await dav.expectStatus(404, 'GET', '/files/private/a.jpg?thumbnail', { cookie });
  while ((await stored()) !== '') {
    assert.ok(performance.now() - startMs < 2 * limits.consoleSweepRestMs, 'the thumbnail outlives its picture');
    await sleep(second);
  }
  printLine(`purge: the stored thumbnail was removed after ${secondsSince(startMs)}`);
}

async function withLongestStall<Result>(cluster: LiveCluster, work: Promise<Result>): Promise<[Result, number]> {
  let isDone = false;
  let longestMs = 0;
  const result = work.finally(() => {
    isDone = true;
  });
  while (!isDone) {
    const startMs = performance.now();
    await cluster.get('gateway-1', '/healthz');
    longestMs = Math.max(longestMs, performance.now() - startMs);
    await sleep(20);
  }
  return [await result, Math.round(longestMs)];
}

if (options.screenshots !== '') mkdirSync(options.screenshots, { recursive: true });
await withCluster({ trackers: 1, seeders: 1, gateways: 1, capacity: '4G' }, async (cluster) => {
  const dav = await DavUser.withKey(cluster);
  for (const name of options.names) await { album, bad, purge }[name](cluster, dav);
});
printLine('ok');
