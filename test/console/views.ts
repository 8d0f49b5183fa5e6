// Every page and dialog of the console, and how to get there. The test for barriers and the screenshots both go through this list.

import type { Window } from './browser.ts';

export interface View {
  readonly name: string;
  readonly path: string;
  /** It is there when this shows. */
  readonly text: string | RegExp;
  readonly steps?: (window: Window) => Promise<unknown>;
}

const documents = '/browse/home/anna/Documents';

async function choose(window: Window, name: string, button: string): Promise<void> {
  await window.page.getByLabel(`Choose ${name}`).check();
  await window.button(button).click();
}

export const views: readonly View[] = [
  {
    name: 'folder',
    path: documents,
    text: '1 chosen',
    steps: ({ page }) => page.getByLabel('Choose Letter.txt').check(),
  },
  {
    name: 'photos',
    path: '/browse/home/anna/Photos',
    text: '18 items',
    steps: ({ page }) => page.locator('.thumbnail img').nth(5).waitFor(),
  },
  { name: 'empty', path: '/browse/home/anna/Inbox', text: 'Nothing here yet' },
  { name: 'missing', path: '/browse/nothing', text: 'Nothing has this name' },
  { name: 'picture', path: '/browse/home/anna/Photos/IMG_2042.jpg', text: /Stored on|each tracker keeps/ },
  { name: 'text', path: `${documents}/Letter.txt`, text: 'Bring back', steps: (window) => window.sees('tomatoes') },
  { name: 'markdown', path: `${documents}/Packing list.md`, text: 'Ferry' },
  {
    name: 'past',
    path: `${documents}?time`,
    text: 'gone since',
    steps: (window) => window.sees(/After anna deleted/).then(() => window.button('‹ Earlier').click()),
  },
  { name: 'move', path: documents, text: 'Up to', steps: (window) => choose(window, 'Letter.txt', 'Move or copy…') },
  { name: 'share', path: documents, text: 'The link works for', steps: (window) => choose(window, 'Taxes', 'Share') },
  { name: 'search', path: '/search/?words=t', text: /names found\./ },
  { name: 'activity', path: '/activity/home/anna', text: /made the folder/ },
  { name: 'trash', path: '/trash', text: 'Old draft.txt' },
  { name: 'links', path: '/links', text: 'Inbox' },
  {
    name: 'connect',
    path: '/connect',
    text: 'not shown again',
    steps: (window) => window.button('Make a key').click(),
  },
  {
    name: 'device',
    path: '/trash',
    text: 'Scan the code',
    steps: (window) =>
      window
        .button('root')
        .click()
        .then(() => window.button('Add a device').click()),
  },
  { name: 'overview', path: '/cluster/', text: 'There is room for' },
  {
    name: 'machines',
    path: '/cluster/machines',
    text: 'Without seeder-1',
    steps: (window) =>
      window
        .button('Change seeder-1')
        .waitFor()
        .then(() => window.page.getByRole('checkbox', { name: 'seeder-1' }).check()),
  },
  {
    name: 'disk',
    path: '/cluster/machines',
    text: 'What do you want to do?',
    steps: (window) => window.button('Change seeder-1').click(),
  },
  {
    name: 'add',
    path: '/cluster/add',
    text: 'Waiting for attic',
    steps: (window) =>
      window.page
        .getByLabel('Its name')
        .fill('attic')
        .then(() => window.button('Make an invitation').click()),
  },
  { name: 'events', path: '/cluster/events', text: /^tracker-\d$/ },
  { name: 'load', path: '/cluster/load', text: 'Written to the disks' },
  { name: 'people', path: '/cluster/people', text: '(this browser)' },
  { name: 'audit', path: '/cluster/audit', text: /invite|key add/ },
  { name: 'settings', path: '/cluster/settings', text: 'thumbnails' },
];

/** Without a login: the door, and the pages of the two links. */
export function strangersViews([photos = '', inbox = '']: readonly string[]): readonly View[] {
  return [
    { name: 'login', path: '/', text: 'There are no passwords' },
    { name: 'link', path: photos, text: 'Download all as a zip' },
    { name: 'link-form', path: inbox, text: 'You can send files' },
  ];
}

export async function show(window: Window, { path, text, steps }: View): Promise<void> {
  await window.page.goto(path);
  await steps?.(window);
  await window.page.locator('main, dialog, footer').getByText(text).filter({ visible: true }).first().waitFor();
  await window.page
    .getByText(/^(?:Asking the cluster|Loading)…/)
    .first()
    .waitFor({ state: 'hidden' });
}
