// The steps in the console that docs/three-pcs.md describes, for the tests and for the proof of that page.

import type { BrowserTab } from '../console/browser.ts';

export async function openLoginLink(tab: BrowserTab, url: string): Promise<void> {
  await tab.page.goto(url);
  await tab.button(/^Log in as/).click();
  await tab.button(/^Account of/).waitFor();
}

/** Waits for the login page, because the previous page may have fields with the same labels. */
export async function logOut(tab: BrowserTab): Promise<void> {
  await Promise.all([tab.page.waitForEvent('load'), tab.choose(/^Account of/, 'Log out')]);
}

export async function logInWithPassword(tab: BrowserTab, user: string, password: string): Promise<void> {
  await tab.fill({ Username: user, Password: password });
  await tab.button('Log in').click();
  await tab.button(/^Account of/).waitFor();
}

export async function saveSecret(tab: BrowserTab, path: string): Promise<void> {
  const [download] = await Promise.all([tab.page.waitForEvent('download'), tab.button('Download').click()]);
  await download.saveAs(path);
  const [chooser] = await Promise.all([tab.page.waitForEvent('filechooser'), tab.button('Confirm your copy').click()]);
  await chooser.setFiles(path);
  await tab.waitForText('Your copy of the secret is correct');
}

export async function createOwner(tab: BrowserTab, fullName: string, password: string): Promise<void> {
  await tab.button('Create account').click();
  await tab.fill({ 'Full name': fullName, 'New password': password, 'Repeat the password': password });
  await tab.button('Create').click();
  await tab.waitForText('You are an administrator');
}

/** Returns the person's login link. */
export async function invitePerson(tab: BrowserTab, fullName: string): Promise<string> {
  await tab.button('Invite a person').click();
  await tab.fill({ 'Full name': fullName });
  await tab.button('Invite').click();
  return takeLink(tab);
}

/** Returns the link in the dialog, and closes the dialog. */
export async function takeLink(tab: BrowserTab): Promise<string> {
  const link = await tab.page.locator('dialog pre').first().innerText();
  await tab.button('Close').click();
  return link;
}

/** Waits for the first backup, which `serve` starts by itself. */
export async function addUsbBackup(tab: BrowserTab, path: string): Promise<void> {
  await tab.page.getByRole('link', { name: 'Backups', exact: true }).click();
  await tab.button('Add a backup').click();
  await tab.page.getByLabel('Destination').selectOption('usb');
  await tab.fill({ 'Folder on the disk': path });
  await tab.button('Add').click();
  await tab.waitForText('usb: complete as of');
}
