// The programs that are tested on a mount. Each has a script of the same name in this directory, with two functions:
// `prepare` creates its inputs outside the mount, and `work` prints output that must be the same on the mount and on a
// local disk.

import type { Package } from '../../bench/harness/packages.ts';

interface TestedProgram {
  /** The Debian packages that it requires. */
  readonly packages: readonly Package['name'][];
  readonly about: string;
}

export const programs = {
  git: { packages: ['git', 'perl-base'], about: 'clone on a terminal, status, merge, gc, npm ci and a build' },
  npm: { packages: [], about: 'install the packages of this project, and build it' },
  make: { packages: ['make', 'gcc', 'libc6-dev'], about: 'make -j4 of 200 C files' },
  rsync: { packages: ['rsync'], about: 'copy a tree, and change it in place' },
  sqlite: { packages: ['sqlite3'], about: 'concurrent writers in four journal modes' },
  postgres: { packages: ['postgresql'], about: 'initdb, pgbench, crash recovery' },
  editor: { packages: ['vim', 'perl-base'], about: 'save in place, and by replacing the file' },
  archives: { packages: ['tar', 'zip', 'unzip'], about: 'create and extract tar and zip archives' },
  sockets: { packages: ['perl-base'], about: 'named pipes and Unix sockets' },
} as const satisfies Readonly<Record<string, TestedProgram>>;

export type ProgramName = keyof typeof programs;
