// Installs Debian's packages that the tests of the console and of WebDAV need, where they are missing and this user may. Without them those tests
// are skipped, loudly.

import { spawn, spawnSync } from 'node:child_process';

/** Each program with its packages. */
const programs = { chromium: ['chromium', 'fonts-dejavu-core'], litmus: ['litmus'] };

const isThere = (program) => spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;

/** It works in the background, and resolves with what went wrong. */
export async function installTestPrograms() {
  const packages = Object.entries(programs)
    .flatMap(([program, names]) => (isThere(program) ? [] : names))
    .join(' ');
  const asRoot = process.getuid() === 0 ? [] : ['sudo', '-n'];
  if (packages === '' || !isThere('apt-get') || spawnSync('env', [...asRoot, 'true']).status !== 0) return undefined;
  console.log(`installing ${packages}`);
  const install = `DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends -o DPkg::Lock::Timeout=120 ${packages}`;
  const child = spawn('env', [...asRoot, 'sh', '-c', `{ apt-get update -qq; ${install}; } > /dev/null`], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const code = await new Promise((resolve) => child.on('close', resolve));
  return code === 0 ? undefined : `apt-get could not install ${packages}`;
}
