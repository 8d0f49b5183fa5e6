// Tests the thumbnails that a real gateway generates, for guests and for users. `npm run prove -- gallery` measures them.

import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { refusedThumbnailHeader } from '../../src/model/thumbnail.ts';
import { ShellUser } from '../access/shell-user.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { DavUser } from '../dav/dav-user.ts';
import {
  appearanceOf,
  exif,
  expectedAppearance,
  photo,
  png,
  progressiveJpeg,
  webp,
  withExif,
} from '../gallery/pictures.ts';

let cluster: LiveCluster;
let dav: DavUser;
let anna: ShellUser;
let link: string;
let scene: Buffer;
const cookies = { anna: '', bob: '' };

async function logIn(user: ShellUser): Promise<string> {
  const code = new URL((await user.must(['console'])).stdout.trim()).hash.slice(1);
  return String((await dav.request('POST', '/api/login', { origin: dav.url }, code)).headers['set-cookie']);
}

/** Uploads a picture by WebDAV, and requests its thumbnail as a guest. */
async function tileOf(name: string, file: Buffer) {
  assert.ok((await dav.request('PUT', `/dav/home/anna/album/${name}`, {}, file)).status < 300);
  return dav.request('GET', `${link}${name}?thumbnail`);
}

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 1, gateways: 1, capacity: '512M', shell: 'in-process' });
  anna = await ShellUser.add(cluster, 'anna');
  dav = new DavUser(
    cluster.url('gateway-1'),
    JSON.parse((await anna.must(['key', 'add', '--webdav', '--json'])).stdout),
  );
  cookies.anna = await logIn(anna);
  cookies.bob = await logIn(await ShellUser.add(cluster, 'bob'));
  link = new URL(await anna.script('mkdir /home/anna/album; share /home/anna/album')).pathname;
  scene = await photo(640, 480);
});

test.after(() => cluster?.down());

test("a guest's tile is small, upright and free of metadata, and follows an overwrite", async () => {
  const first = await tileOf('a.jpg', withExif(scene, exif(6), 'where it was taken'));
  const revalidate = () => dav.request('GET', `${link}a.jpg?thumbnail`, { 'if-none-match': first.headers.etag ?? '' });
  assert.is(await appearanceOf(first.bytes), expectedAppearance(6));
  assert.ok(first.bytes.length < scene.length / 3);
  assert.not.match(first.bytes.toString('latin1'), /Exif|where it was taken/);
  assert.is((await revalidate()).status, 304);
  assert.not.match(readFileSync(`${cluster.dir}/logs/tracker-1.log`, 'utf8'), 'access.refused');

  await tileOf('a.jpg', withExif(scene, exif(3)));

  assert.is(await appearanceOf((await revalidate()).bytes), expectedAppearance(3));
});

test('PNG and WebP are decoded, and a GIF is its own tile', async () => {
  const gif = Buffer.from('GIF89a and so on');
  assert.is(await appearanceOf((await tileOf('b.png', png(40, 30, { eXIf: exif(6) }))).bytes), 'portrait, ');
  assert.is(await appearanceOf((await tileOf('b.webp', webp(40, 30))).bytes), 'landscape, ');
  assert.equal((await tileOf('b.gif', gif)).bytes, gif);
});

test('the embedded preview stands in for HEIC and for a damaged JPEG, and a HEIC original is never a tile', async () => {
  const tiff = exif(8, await photo(160, 120));
  const heic = Buffer.from('\0\0\0\x10ftypheic\0\0\0\0');
  const files = {
    'c.heic': Buffer.concat([heic, Buffer.from('\0\0\0\x06Exif\0\0'), tiff]),
    'c.jpg': withExif(scene, tiff).subarray(0, -1000),
  };
  for (const [name, file] of Object.entries(files))
    assert.is(await appearanceOf((await tileOf(name, file)).bytes), expectedAppearance(8), name);
  assert.is((await tileOf('plain.heic', heic)).status, 204);
  assert.match((await dav.request('GET', link, { accept: 'text/html' })).text, 'c.heic?thumbnail');
});

test('damaged and enormous pictures are refused, and browsers are not sent the original instead', async () => {
  const files = {
    'short.jpg': Buffer.concat([scene.subarray(0, 5000), scene.subarray(-2)]),
    'scans.jpg': progressiveJpeg(64, 1000),
    'bomb.webp': webp(16_384, 16_384),
  };
  for (const [name, file] of Object.entries(files)) {
    const { status, headers } = await tileOf(name, file);
    assert.equal([status, headers[refusedThumbnailHeader]], [204, 'yes'], name);
  }
});

test("only the owner's visit stores a thumbnail, and a cached one is not served to a user who lost access", async () => {
  await tileOf('d.jpg', scene);
  const view = (user: keyof typeof cookies) =>
    dav.request('GET', '/files/home/anna/album/d.jpg?thumbnail', { cookie: cookies[user] });
  const stored = async () => (await cluster.run(['find', '/.offshore/thumbnails', '-type', 'f'])).stdout;
  await anna.must(['grant', 'view', '/home/anna/album', 'bob']);
  const { bytes } = await view('bob');
  assert.is(await appearanceOf(bytes), expectedAppearance(1));
  await anna.must(['grant', 'remove', '/home/anna/album', 'bob']);
  assert.is((await view('bob')).status, 403);
  assert.is(await stored(), '');

  assert.equal((await view('anna')).bytes, bytes);

  assert.match(await stored(), /^\/\.offshore\/thumbnails\/\d+\/[0-9a-f]{64}\n$/);
  assert.equal((await dav.request('GET', `${link}d.jpg?thumbnail`)).bytes, bytes);
});

test.run();
