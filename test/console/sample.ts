// Sample data for the tests and screenshots: a family's documents and photos. The photos are landscapes that the
// browser draws on a canvas.

import { mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Browser } from 'playwright-core';
import { rootOf, type ShellHost, ShellUser } from '../access/shell-user.ts';
import { saveSecret } from '../backup/targets.ts';

export const hostileName = '<img src=x onerror=alert(1)>';
const dayMs = 86_400_000;

const painter = `(number, width) => {
  const canvas = Object.assign(document.createElement('canvas'), { width, height: width * 0.75 });
  const pen = canvas.getContext('2d');
  const chance = (salt) => Math.abs(Math.sin(number * 12.9898 + salt * 78.233) * 43758.5453) % 1;
  const [top, low, land] = [[205, 195, 200], [260, 25, 250], [210, 45, 150], [225, 340, 220], [190, 50, 175], [215, 200, 110]][number % 6];
  pen.scale(width / 400, width / 400);
  const sky = pen.createLinearGradient(0, 0, 0, 200);
  sky.addColorStop(0, 'hsl(' + top + ' 55% 55%)');
  sky.addColorStop(1, 'hsl(' + low + ' 75% 84%)');
  pen.fillStyle = sky;
  pen.fillRect(0, 0, 400, 300);
  pen.fillStyle = '#fff8e6';
  pen.arc(70 + 260 * chance(1), 50 + 70 * chance(2), 12 + 12 * chance(3), 0, 7);
  pen.fill();
  for (let ridge = 0; ridge < 4; ridge += 1) {
    pen.beginPath();
    pen.moveTo(0, 300);
    for (let x = 0; x <= 400; x += 2) pen.lineTo(x, 150 + 32 * ridge + (26 - 4 * ridge) * chance(9) * Math.sin(x / (45 + 50 * chance(ridge)) + 9 * chance(ridge + 4)) + 4 * Math.sin(x / 17 + number + ridge));
    pen.lineTo(400, 300);
    pen.fillStyle = 'hsl(' + land + ' 32% ' + (64 - 14 * ridge) + '%)';
    pen.fill();
  }
  return canvas.toDataURL('image/jpeg', 0.92).split(',')[1];
}`;

export async function paintPhotos(browser: Browser, directory: string, count: number, width: number): Promise<void> {
  const page = await browser.newPage();
  const photos = (await page.evaluate(
    `Array.from({ length: ${count} }, (_, number) => (${painter})(number, ${width}))`,
  )) as string[];
  await page.close();
  for (const [number, base64] of photos.entries())
    writeDatedFile(`${directory}/IMG_${2041 + number}.jpg`, Buffer.from(base64, 'base64'), 9);
}

export function writeDatedFile(path: string, content: string | Buffer, daysAgo: number): void {
  const time = new Date(Date.now() - daysAgo * dayMs);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  utimesSync(path, time, time);
}

const notes = `# Packing list

For **two weeks** by the sea. <script>alert(1)</script>

- Tent and sleeping bags
- The [letter](Letter.txt) for the neighbours, and [nothing](javascript:alert(1))

| Day | Place |
|---|---|
| Monday | Ferry |
`;

/** Creates a family and its files. Returns anna, and the URLs of her links: to download, to upload, and with a password. */
export async function createSampleData(
  cluster: ShellHost,
  browser: Browser,
  photoWidth = 1200,
): Promise<{ readonly anna: ShellUser; readonly links: readonly string[] }> {
  const anna = await ShellUser.add(cluster, 'anna', '--group', 'operators');
  const ben = await ShellUser.add(cluster, 'ben', '--group', 'family');
  await rootOf(cluster).script(`user add clara --group family
user set anna --display-name 'Anna Berg'
user set ben --display-name 'Ben Berg' --quota 5GB
user set clara --display-name 'Clara Berg'
user usage`);
  writeDatedFile(cluster.path('sample/Recipes/Apple cake.txt'), Buffer.alloc(900_000, 'Apples. '), 3);
  await ben.script(
    `cd /home/ben; put -r -p sample/Recipes .; mkdir 'Garden plans'; grant edit Recipes anna; grant view 'Garden plans' anna`,
  );
  await paintPhotos(browser, cluster.path('sample/Photos'), 20, photoWidth);
  writeDatedFile(cluster.path('sample/Documents/Letter.txt'), 'Dear neighbours,\n', 4);
  writeDatedFile(cluster.path('sample/Documents/Packing list.md'), notes, 1);
  writeDatedFile(cluster.path('sample/Documents/Budget 2026.ods'), Buffer.alloc(48_000, 1), 40);
  writeDatedFile(cluster.path('sample/Documents/Taxes/2025.zip'), Buffer.alloc(2_400_000, 2), 300);
  writeDatedFile(cluster.path('sample/Documents/Old draft.txt'), 'A draft.\n', 20);
  writeDatedFile(cluster.path('Letter.txt'), 'Dear neighbours,\n\nplease water the tomatoes.\n', 0.1);
  const output = await anna.script(`cd /home/anna
    put -r -p sample/Photos sample/Documents .
    mkdir Inbox
grant edit Photos family
grant view Documents/Taxes ben
    put -f -p Letter.txt Documents/Letter.txt
    rm 'Documents/Old draft.txt'
    rm Photos/IMG_2059.jpg Photos/IMG_2060.jpg
    share Photos
    share --method PUT Inbox
    echo 'open sesame' | share --password --expires 30d Documents/Letter.txt`);
  await anna.must(['folder', 'add', cluster.path('sample/Taxes'), '/home/anna/Documents/Taxes']);
  await anna.must(['folder', 'sync']);
  // The rotation leaves the secret unsaved again, as the setup finds it.
  await saveSecret(cluster);
  await rootOf(cluster).script(`backup add usb ${cluster.path('usb')}; backup now usb; secret rotate`);
  return { anna, links: output.match(/^http\S+/gm) ?? [] };
}
