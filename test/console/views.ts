// Lists the pages and dialogs of the console, with the steps that open each. The accessibility test and the screenshots
// both use this list.

import { codeOf } from '../support/authenticator-app.ts';
import type { BrowserTab } from './browser.ts';

export interface ConsoleView {
  readonly name: string;
  readonly path: string;
  /** The view has loaded once this text is visible. */
  readonly text: string | RegExp;
  /** The other views are anna's, who is an operator. */
  readonly isForRoot?: true;
  readonly steps?: (tab: BrowserTab) => Promise<unknown>;
}

const documents = '/browse/home/anna/Documents';

async function selectAndClick(tab: BrowserTab, name: string, button: string): Promise<void> {
  await tab.page.getByLabel(`Select ${name}`).check();
  await tab.button(button).click();
}

export const views: readonly ConsoleView[] = [
  {
    name: 'folder',
    path: documents,
    text: '1 selected',
    steps: ({ page }) => page.getByLabel('Select Letter.txt').check(),
  },
  { name: 'home', path: '/browse/home/anna', text: 'Rename', steps: (tab) => tab.button('Actions for Photos').click() },
  { name: 'shared', path: '/shared', text: 'Shared by me' },
  { name: 'read-only', path: '/browse/home/ben/Garden plans', text: 'Read only' },
  {
    name: 'photos',
    path: '/browse/home/anna/Photos',
    text: '18 items',
    steps: ({ page }) => page.locator('.thumbnail img').nth(5).waitFor(),
  },
  { name: 'empty', path: '/browse/home/anna/Inbox', text: 'Nothing here yet' },
  { name: 'missing', path: '/browse/nothing', text: 'This file or folder does not exist' },
  { name: 'picture', path: '/browse/home/anna/Photos/IMG_2042.jpg', text: /Stored on/ },
  { name: 'text', path: `${documents}/Letter.txt`, text: 'Restore', steps: (tab) => tab.waitForText('tomatoes') },
  { name: 'markdown', path: `${documents}/Packing list.md`, text: 'Ferry' },
  {
    name: 'past',
    path: `${documents}?time`,
    text: 'removed since',
    steps: (tab) => tab.waitForText(/After Anna Berg deleted/).then(() => tab.button('‹ Earlier').click()),
  },
  { name: 'move', path: documents, text: 'Up to', steps: (tab) => selectAndClick(tab, 'Letter.txt', 'Move or copy…') },
  { name: 'share', path: documents, text: 'Owner', steps: (tab) => selectAndClick(tab, 'Taxes', 'Share') },
  { name: 'search', path: '/search/?words=t', text: /results found\./ },
  { name: 'activity', path: '/activity/home/anna', text: /created the folder/ },
  { name: 'trash', path: '/trash', text: 'Old draft.txt' },
  { name: 'links', path: '/links', text: 'Each link works' },
  {
    name: 'link-dialog',
    path: '/links',
    text: 'This link works',
    steps: (tab) => tab.button('Copy link').first().click(),
  },
  {
    name: 'connect',
    path: '/connect',
    text: 'not be shown again',
    steps: (tab) => tab.button('Create key').click(),
  },
  {
    name: 'connect-phone',
    path: '/connect',
    text: 'not be shown again',
    steps: async (tab) => {
      await tab.page.getByLabel('App').selectOption('Phone app');
      await tab.button('Create key').click();
      await tab.page.getByRole('img', { name: /QR code/ }).scrollIntoViewIfNeeded();
    },
  },
  {
    name: 'synced-folders',
    path: '/account',
    text: /^up to date$/,
    steps: (tab) => tab.row('/home/anna/Documents/Taxes').scrollIntoViewIfNeeded(),
  },
  {
    name: 'device',
    path: '/trash',
    text: 'Open this link',
    steps: (tab) => tab.choose('Account of anna', 'Add a device'),
  },
  { name: 'account', path: '/account', text: 'This browser' },
  {
    name: 'second-factor',
    path: '/account',
    text: 'Or enter this key',
    steps: async (tab) => {
      await tab.button(/^(?:Set a|Change) password$/).click();
      await tab.fill({ 'New password': 'correct horse', 'Repeat the password': 'correct horse' });
      await tab.button('Save').click();
      await tab.button('Turn on').click();
    },
  },
  { name: 'overview', path: '/cluster/', text: /of 5(?:\.0)? GB/ },
  {
    name: 'machines',
    path: '/cluster/machines',
    text: /Without \w/,
    steps: ({ page }) => page.locator('.part:has(button) input').first().check(),
  },
  {
    name: 'disk',
    path: '/cluster/machines',
    text: 'install the new disk',
    steps: (tab) =>
      tab
        .button(/^Replace disk/)
        .first()
        .click(),
  },
  { name: 'events', path: '/cluster/events', text: 'Cluster events' },
  { name: 'load', path: '/cluster/load', text: 'Data written' },
  { name: 'audit', path: '/cluster/audit', text: /invite|key add/ },
  // These leave anna with a second factor, and logged out.
  {
    name: 'recovery-codes',
    path: '/account',
    text: 'Save your recovery codes',
    steps: async (tab) => {
      await tab.button('Turn on').click();
      await tab.fill({ 'Code from the app': codeOf((await tab.page.locator('dialog pre').textContent()) ?? '') });
      await tab.button('Turn on', tab.page.locator('dialog')).click();
    },
  },
  {
    name: 'login-code',
    path: '/trash',
    text: 'or a recovery code',
    steps: async (tab) => {
      await tab.choose('Account of anna', 'Log out');
      await tab.fill({ Username: 'anna', Password: 'correct horse' });
      await tab.button('Log in').click();
    },
  },
  ...(
    [
      { name: 'setup', path: '/cluster/setup', text: 'For your own files, log in as anna' },
      {
        name: 'add',
        path: '/cluster/add',
        text: 'Waiting for garage',
        steps: (tab) => tab.fill({ 'Machine name': 'garage' }).then(() => tab.button('Create invitation').click()),
      },
      { name: 'people', path: '/cluster/people', text: 'Clara Berg' },
      { name: 'person', path: '/cluster/people', text: 'Quota in GB', steps: (tab) => tab.button('Edit ben').click() },
      {
        name: 'remove-person',
        path: '/cluster/people',
        text: 'stop working',
        steps: (tab) => tab.choose('More actions for ben', 'Remove'),
      },
      { name: 'backups', path: '/cluster/backups', text: 'Skipped folders' },
      { name: 'backup-points', path: '/cluster/backups?name=usb', text: 'Complete' },
      { name: 'backup-folder', path: '/cluster/backups?name=usb&point=1&path=/home/anna/Documents', text: 'Taxes' },
      {
        name: 'backup-restore',
        path: '/cluster/backups?name=usb&point=1&path=/home/ben',
        text: 'Nothing is overwritten',
        steps: (tab) => tab.button('Restore Garden plans').click(),
      },
      {
        name: 'backup-restored',
        path: '/cluster/backups?name=usb&point=1&path=/home/ben',
        text: /^Restored/,
        steps: (tab) =>
          tab
            .button('Restore Garden plans')
            .click()
            .then(() => tab.button('Restore').click()),
      },
      { name: 'alarms', path: '/cluster/alarms', text: 'Webhook URL' },
      { name: 'settings', path: '/cluster/settings', text: 'Single sign-on' },
      {
        name: 'domain',
        path: '/cluster/settings',
        text: 'Get a certificate',
        steps: (tab) => tab.button('Set up a domain').click(),
      },
      {
        name: 'provider',
        path: '/cluster/settings',
        text: 'Issuer URL',
        steps: (tab) => tab.button('Set up a provider').click(),
      },
      // Last, because the tab remembers the request.
      {
        name: 'approval',
        path: '/connect',
        text: 'Connect laptop?',
        steps: ({ page }) => page.evaluate("location.hash = 'port=1&state=0123456789abcdef&name=laptop'"),
      },
    ] satisfies ConsoleView[]
  ).map((view) => ({ ...view, isForRoot: true as const })),
];

/** The views that require no login: the login page and the pages of links. */
export function publicViews([photos = '', inbox = '', locked = '']: readonly string[]): readonly ConsoleView[] {
  return [
    { name: 'login', path: '/', text: 'Log in with a link' },
    { name: 'certificate', path: '/certificate', text: 'SHA-256 fingerprint' },
    { name: 'link', path: photos, text: 'Download all as a zip' },
    {
      name: 'link-viewer',
      path: photos,
      text: 'IMG_2042.jpg',
      steps: ({ page }) => page.getByAltText('IMG_2042.jpg').click(),
    },
    { name: 'link-password', path: locked, text: 'requires a password' },
    { name: 'link-form', path: inbox, text: 'Upload files' },
  ];
}

export async function openView(
  tab: BrowserTab,
  { path, text, steps }: ConsoleView,
  via: 'page load' | 'router' = 'page load',
): Promise<void> {
  await (via === 'router' ? tab.navigate(path) : tab.page.goto(path));
  await steps?.(tab);
  await tab.page.locator('main, dialog, footer').getByText(text).filter({ visible: true }).first().waitFor();
  await tab.page
    .getByText(/^(?:Checking cluster status|Loading)…/)
    .first()
    .waitFor({ state: 'hidden' });
}
