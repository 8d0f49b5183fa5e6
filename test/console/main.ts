// `npm run prove -- console` takes the screenshots for the manual, measures the first paint on a slow network, and
// browses a directory with a million entries. Each part runs on a real cluster.

import { mkdirSync } from 'node:fs';
import type { Browser } from 'playwright-core';
import { rootOf } from '../access/shell-user.ts';
import { type LiveCluster, withCluster } from '../cluster/live-cluster.ts';
import { fillDirectory, nameOf } from '../large-directory/one-directory.ts';
import { ServedCluster } from '../serve/served-cluster.ts';
import { text, toldOptions, whole } from '../support/told-options.ts';
import { launch, phone, BrowserTab } from './browser.ts';
import { createSampleData } from './sample.ts';
import { openView, publicViews, views } from './views.ts';

const options = toldOptions(
  {
    name: 'console',
    about: 'Takes screenshots of the console, and measures first paint and browsing a very large folder.',
    names: ['screenshots', 'paint', 'large'],
  },
  {
    all: text(
      '',
      'screenshots: save every page (light, dark, phone) in this directory, instead of the manual’s images',
    ),
    entries: whole(1_000_000, 'large: number of entries in the folder', 20_000),
  },
);
const manualScreenshots = ['photos', 'share', 'past', 'machines', 'setup', 'link-phone'];
const printLine = (line: string): void => void process.stdout.write(`${line}\n`);
const median = (values: number[]): number =>
  Math.round(values.sort((one, other) => one - other)[values.length >> 1] ?? 0);

async function screenshots(cluster: ServedCluster, browser: Browser): Promise<void> {
  const { anna, links } = await createSampleData(cluster, browser);
  const directory = options.all || 'docs/images';
  mkdirSync(directory, { recursive: true });
  await cluster.must(['secret', 'check'], { stdin: (await cluster.must(['secret', 'show'])).stdout });
  await cluster.must(['shell', '--fail-fast', '-c', 'backup add usb usb; backup skip /home/anna/Inbox; backup now']);
  await cluster.must(['repair', '--wait']);
  const variants = {
    '': { viewport: { width: 1100, height: 680 } },
    '-phone': { ...phone, viewport: { width: 360, height: 680 } },
    '-dark': { colorScheme: 'dark', viewport: { width: 1100, height: 680 } },
  } as const;
  for (const [suffix, variant] of Object.entries(variants)) {
    const tab = await BrowserTab.open(browser, cluster.gatewayUrl(), variant);
    for (const view of [...publicViews(links), ...views]) {
      if (view === views[0]) await tab.logIn(anna);
      if (view === views.find(({ isForRoot }) => isForRoot)) await tab.logIn(rootOf(cluster));
      if (options.all === '' && !manualScreenshots.includes(view.name + suffix)) continue;
      await openView(tab, view);
      await tab.page.waitForTimeout(view.name === 'photos' ? 3000 : 300);
      // Lazy images outside the viewport never load.
      const isLoading = '(i) => !i.complete && i.checkVisibility() && i.getBoundingClientRect().top < innerHeight';
      for (
        let tries = 0;
        tries < 100 && (await tab.page.evaluate(`[...document.images].some(${isLoading})`));
        tries += 1
      )
        await tab.page.waitForTimeout(100);
      await tab.page.screenshot({ path: `${directory}/${view.name}${suffix}.png` });
    }
    await tab.close();
    await cluster.must(['user', 'reset', 'anna']);
  }
  printLine(`screenshots saved in ${directory}`);
}

/**
 * Measures first paint and click latency with an empty cache, at 10 Mbit/s and 50 ms, with and without 4x CPU
 * throttling.
 */
async function paint(cluster: LiveCluster, browser: Browser): Promise<boolean> {
  await fillDirectory(cluster, '/some', 200);
  const tab = await (await BrowserTab.open(browser, cluster.url('gateway-1'))).logIn(rootOf(cluster));
  const { page } = tab;
  await page.addInitScript(`new MutationObserver(() => { if (document.querySelector('.name a')) window.shown ??= new Promise((done) => requestAnimationFrame(() => setTimeout(() => done(performance.now())))); }).observe(document, { childList: true, subtree: true });
    addEventListener('click', ({ timeStamp }) => { window.answered = new Promise((done) => requestAnimationFrame(() => setTimeout(() => done(performance.now() - timeStamp)))); }, true);`);
  const session = await page.context().newCDPSession(page);
  await session.send('Network.enable');
  await session.send('Network.setCacheDisabled', { cacheDisabled: true });
  await session.send('Network.emulateNetworkConditions', {
    offline: false,
    latency: 50,
    downloadThroughput: 1_250_000,
    uploadThroughput: 1_250_000,
  });
  let isWithinBudget = true;
  for (const rate of [1, 4]) {
    await session.send('Emulation.setCPUThrottlingRate', { rate });
    const [paints, clicks] = [[] as number[], [] as number[]];
    for (let round = 0; round < 7; round += 1) {
      await page.goto('/browse/some');
      // Sleep instead of using a locator, whose polling scripts would distort the measurement.
      await page.waitForTimeout(4000);
      paints.push((await page.evaluate('shown')) as number);
      await page.locator('#row-3 input').click();
      clicks.push((await page.evaluate('answered')) as number);
    }
    printLine(
      `${rate}x CPU throttling: first rows after ${median(paints)} ms, click latency ${median(clicks)} ms (medians of 7)`,
    );
    isWithinBudget &&= median(paints) <= 1000 && median(clicks) <= 100;
  }
  await tab.close();
  return isWithinBudget;
}

async function large(cluster: LiveCluster, browser: Browser): Promise<boolean> {
  await fillDirectory(cluster, '/large', options.entries);
  const tab = await (await BrowserTab.open(browser, cluster.url('gateway-1'))).logIn(rootOf(cluster));
  const { page } = tab;
  const timed = async (label: string, work: () => Promise<unknown>): Promise<void> => {
    const startMs = performance.now();
    await work();
    printLine(
      `${label}: ${Math.round(performance.now() - startMs)} ms, ${await page.locator('.block .row').count()} rows rendered`,
    );
  };
  await timed(`first rows of ${options.entries}`, () =>
    page.goto('/browse/large').then(() => tab.waitForText(nameOf(0))),
  );
  const rows = Math.min(options.entries, 200_000) - 100;
  await timed(`scrolled to row ${rows}`, async () => {
    const scroll = `scrollTo(0, ${rows} * 48), document.getElementById('row-${rows}') !== null`;
    while (!(await page.evaluate(scroll))) await page.waitForTimeout(50);
  });
  await timed('back to the middle', () =>
    page.evaluate(`scrollTo(0, ${rows / 2} * 48)`).then(() => tab.waitForText(nameOf(rows / 2))),
  );
  const last = nameOf(options.entries - 1);
  await timed('prefix search for the last name', () =>
    page
      .getByLabel(/begin with/)
      .fill(last.slice(0, -1))
      .then(() => tab.waitForText(last)),
  );
  await tab.close();
  return true;
}

let failed = 0;
const browser = await launch();
try {
  for (const name of options.names) {
    if (name === 'screenshots') {
      const cluster = await ServedCluster.up(['attic', 'office', 'cellar'], ['--capacity=20G']);
      await screenshots(cluster, browser).finally(() => cluster.down());
    } else if (
      !(await withCluster({ trackers: 1, seeders: 1, gateways: 1 }, (cluster) =>
        ({ paint, large })[name](cluster, browser),
      ))
    )
      failed += 1;
  }
} finally {
  await browser.close();
}
printLine(`${options.names.length - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
