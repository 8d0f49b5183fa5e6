// Lists the pages and dialogs of the console, with the steps that open each. The accessibility test and the screenshots
// both use this list.

import type { BrowserTab } from './browser.ts';

export interface ConsoleView {
  readonly name: string;
  readonly path: string;
  /** The view has loaded once this text is visible. */
  readonly text: string | RegExp;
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
    steps: (tab) => tab.waitForText(/After anna deleted/).then(() => tab.button('‹ Earlier').click()),
  },
  { name: 'move', path: documents, text: 'Up to', steps: (tab) => selectAndClick(tab, 'Letter.txt', 'Move or copy…') },
  { name: 'share', path: documents, text: 'Link expires in', steps: (tab) => selectAndClick(tab, 'Taxes', 'Share') },
  { name: 'search', path: '/search/?words=t', text: /results found\./ },
  { name: 'activity', path: '/activity/home/anna', text: /created the folder/ },
  { name: 'trash', path: '/trash', text: 'Old draft.txt' },
  { name: 'links', path: '/links', text: 'Inbox' },
  {
    name: 'connect',
    path: '/connect',
    text: 'not be shown again',
    steps: (tab) => tab.button('Create key').click(),
  },
  {
    name: 'device',
    path: '/trash',
    text: 'Scan the code',
    steps: (tab) =>
      tab
        .button('root')
        .click()
        .then(() => tab.button('Add a device').click()),
  },
  { name: 'overview', path: '/cluster/', text: /used by .* available\./ },
  {
    name: 'machines',
    path: '/cluster/machines',
    text: 'Without seeder-1',
    steps: (tab) =>
      tab
        .button('Change seeder-1')
        .waitFor()
        .then(() => tab.page.getByRole('checkbox', { name: 'seeder-1' }).check()),
  },
  {
    name: 'disk',
    path: '/cluster/machines',
    text: 'What do you want to do?',
    steps: (tab) => tab.button('Change seeder-1').click(),
  },
  {
    name: 'add',
    path: '/cluster/add',
    text: 'Waiting for attic',
    steps: (tab) =>
      tab.page
        .getByLabel('Node name')
        .fill('attic')
        .then(() => tab.button('Create invitation').click()),
  },
  { name: 'events', path: '/cluster/events', text: /^tracker-\d$/ },
  { name: 'load', path: '/cluster/load', text: 'Data written' },
  { name: 'people', path: '/cluster/people', text: '(this browser)' },
  { name: 'audit', path: '/cluster/audit', text: /invite|key add/ },
  { name: 'settings', path: '/cluster/settings', text: 'thumbnails' },
];

/** The views that require no login: the login page, a download link and an upload link. */
export function publicViews([photos = '', inbox = '']: readonly string[]): readonly ConsoleView[] {
  return [
    { name: 'login', path: '/', text: 'Log in with a link' },
    { name: 'link', path: photos, text: 'Download all as a zip' },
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
