// Follows docs/anywhere.md as written, with Chromium on the laptop, and then its remedy for a proxy that drops Upgrade.

import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { chromium } from 'playwright-core';
import { invitationString } from '../../src/model/access-strings.ts';
import { toLoginCode } from '../../src/model/console.ts';
import { pause } from '../cluster/live-cluster.ts';
import { pathOfProgram } from '../support/installed.ts';
import { readBlocks } from '../three-pcs/page-blocks.ts';
import { fenceOf, inLaptop, publicName, type World } from './world.ts';

/** `path` is the prefix below which nginx serves the gateway, with both slashes. */
export async function proveManual(world: World, path: string): Promise<string> {
  const page = readFileSync('docs/anywhere.md', 'utf8').replaceAll(
    `https://${publicName}`,
    `https://${publicName}${path.slice(0, -1)}`,
  );
  await world.startProxy('nginx', path);
  for (const { machines, commands, expected } of readBlocks(page)) {
    if (machines.includes('server'))
      for (const line of commands.trim().split('\n')) await world.must(line.replace('offshore ', ''));
    else if (commands.includes('offshore login')) await approve(world, commands);
    else if (machines.includes('laptop')) assert.equal(await world.laptop(commands), expected?.text);
  }
  const lines = fenceOf('anywhere.md', 'upgrade');
  const withoutLines = (block: string) =>
    lines
      .trim()
      .split('\n')
      .reduce((rest, line) => rest.replace(line, ''), block);
  await world.killProxy();
  await world.startProxy('nginx', path, withoutLines);
  assert.match((await world.user.bash('offshore ls')).stderr, /is behind a proxy that drops the Upgrade header/);
  await world.killProxy();
  await world.startProxy('nginx', path, (block) => withoutLines(block).replace('}', `${lines}}`));
  await world.laptop('offshore ls');
  return `at https://${publicName}${path}`;
}

/** The certificate is the proof's own; docs/domain.md is about getting a trusted one. */
async function approve(world: World, command: string): Promise<void> {
  const invitation = invitationString.parse(await world.must('user add anna'));
  assert.ok(invitation);
  const [opener, wrapper, opened] = [
    `${world.directory}/open`,
    `${world.directory}/chromium`,
    `${world.user.home}/opened`,
  ];
  writeFileSync(opener, `#!/bin/sh\necho "$1" >${opened}.new; mv ${opened}.new ${opened}`, { mode: 0o755 });
  writeFileSync(wrapper, `#!/bin/sh\nexec ${inLaptop.join(' ')} ${pathOfProgram('chromium')} "$@"`, { mode: 0o755 });
  const login = world.laptop(command, { BROWSER: opener });
  while (!existsSync(opened)) await Promise.race([login, pause(50)]);
  const browser = await chromium.launch({ executablePath: wrapper, args: ['--no-proxy-server', '--disable-gpu'] });
  try {
    const page = await browser.newPage({ ignoreHTTPSErrors: true });
    page.setDefaultTimeout(120_000);
    await page.goto(readFileSync(opened, 'utf8').trim());
    await page.getByText('Log in with a link').click();
    await page.getByLabel('Login link').fill(toLoginCode(invitation));
    for (const name of ['Use link', 'Connect']) await page.getByRole('button', { name, exact: true }).click();
    await Promise.all([login, page.getByText('You are logged in').waitFor()]);
  } finally {
    await browser.close();
  }
}
