// Drives Debian's Chromium for the console tests. Each tab records Content Security Policy violations, uncaught errors
// and unexpected dialogs, and fails the test on `close` if there were any.

import axe from 'axe-core';
import { type Browser, type BrowserContextOptions, chromium, type Locator, type Page } from 'playwright-core';
import * as assert from 'uvu/assert';
import type { ShellUser } from '../access/shell-user.ts';
import { pathOfProgram } from '../support/installed.ts';
import { missingProgram } from '../support/skip.ts';

/** The headless shell is the same engine without the browser's own interface, and takes less processor time. */
const executablePath = pathOfProgram('chromium-headless-shell') ?? pathOfProgram('chromium');
export const missingBrowser = executablePath === undefined ? missingProgram('chromium') : undefined;
export const phone = { viewport: { width: 320, height: 640 }, hasTouch: true, isMobile: true };
/** Resolves to the loopback address, but unlike localhost is not a secure context. */
export const lanHost = 'nas.test';

/** The browser can reach no other addresses than `network`. */
export function launch(network = '127.0.0.*'): Promise<Browser> {
  const args = [
    // Without these four, Chromium emulates a GPU in another process, and draws every step of a scroll.
    '--disable-gpu',
    '--disable-software-rasterizer',
    '--in-process-gpu',
    '--disable-smooth-scrolling',
    // Pages live too briefly to gain from the optimizing compiler.
    '--js-flags=--always-sparkplug --no-turbofan --min-semi-space-size=16 --single-threaded-gc',
    '--disable-quic',
    '--no-proxy-server',
    `--host-resolver-rules=MAP ${lanHost} 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE ${network}`,
  ];
  return chromium.launch({ executablePath: executablePath ?? '', args });
}

export class BrowserTab {
  readonly page: Page;
  readonly base: string;
  readonly #errors: string[] = [];

  static async open(browser: Browser, base: string, options: BrowserContextOptions = {}): Promise<BrowserTab> {
    const context = await browser.newContext({
      viewport: { width: 1200, height: 760 },
      timezoneId: 'UTC',
      baseURL: base,
      ...options,
    });
    // The timeout can be generous, because the test runner kills a test that hangs.
    context.setDefaultTimeout(Number(process.env['OFFSHORE_TEST_WAIT_MS'] ?? 180_000));
    const tab = new BrowserTab(await context.newPage(), base);
    await context.exposeFunction('noteViolation', (violation: string) => tab.#errors.push(violation));
    await context.addInitScript(
      "addEventListener('securitypolicyviolation', (event) => noteViolation(event.violatedDirective + ' ' + event.blockedURI + ' ' + event.sample))",
    );
    return tab;
  }

  private constructor(page: Page, base: string) {
    this.page = page;
    this.base = base;
    page.on('pageerror', (error) => this.#errors.push(error.stack ?? error.message));
    page.on('dialog', (dialog) => {
      if (dialog.type() !== 'beforeunload') this.#errors.push(`${dialog.type()}: ${dialog.message()}`);
      void dialog.accept();
    });
  }

  async logIn(person: ShellUser): Promise<this> {
    await this.page.goto(`/${new URL((await person.must(['console'])).stdout.trim()).hash}`);
    await this.button(/^Log in as/).click();
    await this.page.getByRole('navigation', { name: 'Main' }).waitFor();
    return this;
  }

  /** Closes any dialog, and opens `path` through the console's router, without a page load. */
  async navigate(path: string): Promise<void> {
    if ((await this.page.locator('dialog').count()) > 0) {
      await this.pressKeys('Escape');
      await this.page.locator('dialog').waitFor({ state: 'detached' });
    }
    // The root route is empty, so passing through it discards the state and the text of the previous view.
    await this.page.evaluate(`(async () => {
      for (const url of ['/', ${JSON.stringify(path)}]) {
        history.pushState(null, '', url);
        dispatchEvent(new PopStateEvent('popstate'));
        await Promise.resolve();
        if (url === '/' && document.querySelector('main > *')) throw new Error('the previous view is still shown');
      }
      scrollTo(0, 0);
    })()`);
  }

  button(name: string | RegExp, within: Locator | Page = this.page): Locator {
    return within.getByRole('button', { name, exact: true });
  }

  /** Opens a menu by its button, and chooses an entry. */
  async choose(menu: string | RegExp, entry: string): Promise<void> {
    await this.button(menu).first().click();
    await this.page.getByRole('menuitem', { name: entry, exact: true }).click();
  }

  /** Fills the fields with these labels, in the dialog if there is one. */
  async fill(values: Readonly<Record<string, string>>): Promise<void> {
    for (const [label, value] of Object.entries(values))
      await this.page.getByLabel(label, { exact: true }).last().fill(value);
  }

  row(text: string | RegExp): Locator {
    return this.page.locator('[role=row], tr').filter({ hasText: text }).first();
  }

  waitForText(text: string | RegExp): Promise<void> {
    return this.page.getByText(text).first().waitFor();
  }

  /** Presses Tab until `target` is focused. */
  async tabTo(target: Locator): Promise<void> {
    await target.waitFor();
    const focused = target.and(this.page.locator(':focus'));
    for (let presses = 0; (await focused.count()) === 0; presses += 1) {
      assert.ok(presses < 80, `Tab does not reach ${target}`);
      await this.page.keyboard.press('Tab');
    }
  }

  async pressKeys(...keys: readonly string[]): Promise<void> {
    for (const key of keys) await this.page.keyboard.press(key);
  }

  /** Simulates drag and drop from the desktop. The page receives entries, and must traverse directories itself. */
  async drop(...files: string[]): Promise<void> {
    await this.button('New folder').waitFor();
    await this.page.evaluate('new Promise((done) => requestAnimationFrame(() => setTimeout(done, 50)))');
    const session = await this.page.context().newCDPSession(this.page);
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', {
        type,
        x: 200,
        y: 400,
        data: { items: [], files, dragOperationsMask: 1 },
      });
    await session.detach();
  }

  /** Swipes from right to left with one finger. */
  async swipe(): Promise<void> {
    const session = await this.page.context().newCDPSession(this.page);
    for (const [type, ...positions] of [
      ['touchStart', 240],
      ['touchMove', 160],
      ['touchMove', 80],
      ['touchEnd'],
    ] as const)
      await session.send('Input.dispatchTouchEvent', { type, touchPoints: positions.map((x) => ({ x, y: 250 })) });
    await session.detach();
  }

  /** Lists axe-core's WCAG 2.2 AA and best-practice violations, and reports horizontal overflow. */
  async accessibilityViolations(rules: 'all' | 'colors' = 'all'): Promise<readonly string[]> {
    if (!(await this.page.evaluate("'axe' in window"))) await this.page.evaluate(axe.source);
    const selection =
      rules === 'all'
        ? { rules: { 'target-size': { enabled: true } } }
        : { runOnly: ['color-contrast', 'link-in-text-block'] };
    const options = JSON.stringify({ preload: false, resultTypes: ['violations'], ...selection });
    const { violations } = (await this.page.evaluate(
      `axe.run(${options}).then(({ violations }) => ({ violations }))`,
    )) as Pick<axe.AxeResults, 'violations'>;
    const isTooWide = await this.page.evaluate(
      `document.documentElement.scrollWidth > ${this.page.viewportSize()?.width}`,
    );
    return [
      ...violations.map(({ id, nodes: [first] }) => `${id}: ${first?.html} ${first?.failureSummary}`),
      ...(isTooWide ? ['the page overflows horizontally'] : []),
    ];
  }

  async close(): Promise<void> {
    await this.page.context().close();
    assert.equal(this.#errors, []);
  }
}
