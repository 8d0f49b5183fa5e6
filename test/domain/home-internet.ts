// Connects a simulated home (test/bad-days/home.ts) to the mock internet. Call it inside `inIsolatedNetwork`, where no
// route leads outside.

import { writeFileSync } from 'node:fs';
import { type Browser, chromium } from 'playwright-core';
import { Home } from '../bad-days/home.ts';
import { system } from '../bad-days/host.ts';
import { pathOfProgram } from '../support/installed.ts';
import { MockInternet } from './mock-internet.ts';

/** The router: the proof's own address in the home, and the resolver of all its programs. */
export const routerAddress = '192.168.1.1';

export interface ConnectedHome {
  /** It has no machines until `setUp`. */
  readonly home: Home;
  readonly internet: MockInternet;
}

/** `seconds`: the lifetime of certificates. */
export async function connectedHome(options: {
  readonly directory: string;
  readonly program: string;
  readonly seconds?: number;
}): Promise<ConnectedHome> {
  const { directory, program } = options;
  const variables: NodeJS.ProcessEnv = {};
  const home = new Home(
    { directory: `${directory}/home`, bridge: 'domain0', program, diskSize: '2g', variables },
    { encrypted: false, unlockFile: false, backup: false, asService: false },
  );
  system('ip', 'address', 'add', `${routerAddress}/24`, 'dev', home.network.bridge);
  writeFileSync(`${directory}/resolv.conf`, `nameserver ${routerAddress}\n`);
  system('mount', '--bind', `${directory}/resolv.conf`, '/etc/resolv.conf');
  const internet = await MockInternet.start({ ...options, address: routerAddress, dnsPort: 53 });
  Object.assign(variables, internet.variables);
  return { home, internet };
}

/** A Chromium that trusts Pebble's root, verifies every certificate, and looks names up in the mock DNS. */
export function launchTrustingBrowser(internet: MockInternet): Promise<Browser> {
  return chromium.launch({
    executablePath: pathOfProgram('chromium') ?? '',
    args: ['--disable-gpu', '--disable-quic', '--no-proxy-server'],
    env: { PATH: process.env['PATH'] ?? '', HOME: internet.browserHome() },
  });
}
