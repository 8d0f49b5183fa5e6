// The Debian packages that tests need besides Node.js. A test whose program is missing is skipped.
// Nothing is installed unless the user asks for it with `./scripts/test --install`.

import { spawn, spawnSync } from 'node:child_process';

/** Each program with its packages. */
const programs = {
  'chromium-headless-shell': ['chromium-headless-shell', 'fonts-dejavu-core'],
  certutil: ['libnss3-tools'],
  curl: ['curl'],
  fish: ['fish'],
  fusermount3: ['fuse3'],
  getfattr: ['attr'],
  litmus: ['litmus'],
  'mkfs.ext4': ['e2fsprogs'],
  openssl: ['openssl'],
  pebble: ['pebble'],
  rsync: ['rsync'],
  sqlite3: ['sqlite3'],
  strace: ['strace'],
  zsh: ['zsh'],
};

const alternatives = { 'chromium-headless-shell': ['chromium'] };

/** An ordinary user's PATH lacks /sbin. */
const isInstalled = (program) => spawnSync('sh', ['-c', `PATH="$PATH:/sbin"; command -v ${program}`]).status === 0;

function missingPackages() {
  return Object.entries(programs)
    .flatMap(([program, packages]) => ([program, ...(alternatives[program] ?? [])].some(isInstalled) ? [] : packages))
    .join(' ');
}

/** Lines that say what to install; none if every program is installed. */
export function installHint() {
  const packages = missingPackages();
  if (packages === '') return [];
  return [
    'Some tests need programs that are not installed. Run `./scripts/test --install`, or as root:',
    `    apt-get install ${packages}`,
  ];
}

/** Installs the missing packages in the background, and resolves with the problems, one line each. */
export async function installTestPrograms() {
  const packages = missingPackages();
  if (packages === '') return [];
  if (!isInstalled('apt-get')) return [`--install requires apt-get; install these yourself: ${packages}`];
  const isRoot = process.getuid() === 0;
  // Any password prompt must come before the installation moves to the background.
  if (!isRoot && spawnSync('sudo', ['true'], { stdio: 'inherit' }).status !== 0)
    return [`--install requires root or sudo to install ${packages}`];
  console.log(`installing ${packages}`);
  const install = `DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends -o DPkg::Lock::Timeout=120 ${packages}`;
  const argv = [...(isRoot ? [] : ['sudo', '-n']), 'sh', '-c', `{ apt-get update -qq; ${install}; } > /dev/null`];
  const child = spawn('env', argv, { stdio: ['ignore', 'ignore', 'inherit'] });
  const code = await new Promise((resolve) => child.on('close', resolve));
  return code === 0 ? [] : [`apt-get could not install ${packages}`];
}
