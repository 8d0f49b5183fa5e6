// The prompt as a person has it: the executable on a real terminal, a real cluster behind it, and screens compared with what they should be.

import { spawnSync } from 'node:child_process';
import { dirname, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PseudoTerminal } from '../support/pseudo-terminal.ts';
import { missingProgram, skipGroupIf } from '../support/skip.ts';
import { LiveCluster } from './live-cluster.ts';

const executable = resolve('dist/offshore');
let cluster: LiveCluster;

test.before(async () => {
  cluster = await LiveCluster.up({ trackers: 1, seeders: 2, capacity: '2G', shell: 'in-process' });
  await cluster.must(['shell', '-c', 'mkdir "/new stuff" /notes', '-c', 'touch /notes/alpha /notes/beta /notes/gamma']);
});

test.after(() => cluster.down());

async function onTerminal(command: readonly string[], use: (terminal: PseudoTerminal) => Promise<void>, columns = 80): Promise<void> {
  const home = cluster.path('home');
  // Nobody may press TAB twice here, however busy the machine is.
  const env = { HOME: home, OFFSHORE_TRACKER: cluster.trackerUrls.join(','), NO_COLOR: '1', OFFSHORE_COMPLETION_DEADLINE: '20s', PS1: 'bash> ', INPUTRC: '/dev/null' };
  const terminal = new PseudoTerminal(command, { cwd: resolve(home, '..'), env, columns });
  try {
    await use(terminal);
  } finally {
    await terminal.end();
  }
}

test('a session: completion, columns that follow the window, Ctrl-C, Ctrl-R, a paste, exit', () => onTerminal([process.execPath, executable, 'shell'], async (terminal) => {
  await terminal.shows('$');

  terminal.type('ls /no\t');
  await terminal.shows('$ ls /notes/');
  terminal.type('\r');
  await terminal.shows('$ ls /notes/', 'alpha  beta  gamma', '$');
  terminal.resize(12);
  terminal.type('ls notes\r');
  await terminal.shows('$ ls notes', 'alpha  gamma', 'beta', '$');
  terminal.resize(80);

  terminal.type('sleep 1000\r');
  await terminal.shows('$ sleep 1000');
  terminal.type('\x03');
  await terminal.shows('$ sleep 1000', '^C', '$');
  terminal.type('echo "status $?"\r');
  await terminal.shows('status 130', '$');

  terminal.type('\x12');
  terminal.type('ls /n');
  await terminal.shows('(reverse-i-search)\'ls /n\': ls /notes/');
  terminal.type('\r');
  await terminal.shows('$ ls /notes/', 'alpha  beta  gamma', '$');

  terminal.type('\x1b[200~echo one\ncd /notes\x1b[31m\r\npwd\x1b[201~');
  await terminal.shows('$ echo one', '> cd /notes[31m', '> pwd');
  terminal.type('\x03');
  await terminal.shows('$ echo one', '> cd /notes[31m', '> ^C', '$');
  terminal.type('\x1b[200~echo one\ncd /notes\npwd\x1b[201~');
  await terminal.shows('$ echo one', '> cd /notes', '> pwd');
  terminal.type('\r');
  await terminal.shows('> pwd', 'one', '/notes', '$');

  terminal.type('exit 3\r');
  assert.is(await terminal.ended, 3);
}));

test('a command does not show the secret that it asks for, and leaves the terminal as it was', () => onTerminal(['bash', '--norc', '--noprofile', '-i'], async (terminal) => {
  const secret = (await cluster.must(['secret', 'show'])).stdout.trim();
  const check = `'${executable}' secret check; echo "status $?"; stty -a | grep -ow -e '-\\?echo' -e '-\\?icanon'\r`;
  await terminal.shows('bash>');

  terminal.type(check);
  await terminal.shows('Paste your copy of the secret:');
  terminal.type(`${secret.slice(0, 20)}\r${secret.slice(20)}x\x7f\r`);
  await terminal.shows('Paste your copy of the secret:', '(paste the rest, or press Enter twice)', 'Your copy matches the cluster secret', 'status 0', 'icanon', 'echo', 'bash>');

  terminal.type(check);
  await terminal.shows('Paste your copy of the secret:');
  terminal.type('OFS\x03');
  await terminal.shows('status 130', 'icanon', 'echo', 'bash>');
}));

test('the shell neither shows nor remembers a secret that a command asks for', () => onTerminal([process.execPath, executable, 'shell'], async (terminal) => {
  const secret = (await cluster.must(['secret', 'show'])).stdout.trim();
  await terminal.shows('$');

  terminal.type('secret check\r');
  await terminal.shows('Paste your copy of the secret:');
  terminal.type(`${secret.slice(0, 10)}\x1b[200~${secret.slice(10, 20)}\n${secret.slice(20)}\x1b[201~\r`);
  await terminal.shows('$ secret check', 'Paste your copy of the secret:', 'Your copy matches the cluster secret', '$');

  terminal.type('\x1b[A');
  await terminal.shows('$ secret check');
  terminal.type('\r');
  await terminal.shows('Paste your copy of the secret:');
  terminal.type('OFS\x03');
  await terminal.shows('Paste your copy of the secret: ^C', '$');
}));

test('bash completes commands and paths of the cluster with the script of offshore completion', () => onTerminal(['bash', '--norc', '--noprofile', '-i'], async (terminal) => {
  await terminal.shows('bash>');
  terminal.type(`mkdir -p bin; ln -sf '${executable}' bin/offshore; PATH="$PWD/bin:$PATH"; source <(offshore completion bash); clear\r`);
  await terminal.shows('bash>');

  terminal.type('offshore check\t');
  await terminal.shows('bash> offshore checksum');
  terminal.type('/no\t');
  await terminal.shows('bash> offshore checksum /notes/');
  terminal.type('al\t');
  await terminal.shows('bash> offshore checksum /notes/alpha');
  terminal.type('\x15offshore ls /new\t');
  await terminal.shows('bash> offshore ls /new\\ stuff/');
  terminal.type('\x15offshore ls "/new\t');
  await terminal.shows('bash> offshore ls "/new stuff/"');
  terminal.type('\x15exit\r');
  assert.is(await terminal.ended, 0);
}));

/** A test that runs where this shell is installed, and is skipped elsewhere. */
function testIn(shell: string, rule: string, body: () => Promise<void>): void {
  skipGroupIf(missingProgram(shell), () => test(rule, body));
}

testIn('zsh', 'zsh completes commands and paths, quoted as they are begun', () => onTerminal(['zsh', '-f', '-i'], async (terminal) => {
  await terminal.shows('bash>');
  terminal.type(`mkdir -p bin; ln -sf '${executable}' bin/offshore; PATH="$PWD/bin:$PATH"; autoload -Uz compinit; compinit -u -D; source <(offshore completion zsh); PS1='zsh> '; clear\r`);
  await terminal.shows('zsh>');

  terminal.type('offshore check\t');
  await terminal.shows('zsh> offshore checksum');
  terminal.type('/no\t');
  await terminal.shows('zsh> offshore checksum /notes/');
  terminal.type('al\t');
  await terminal.shows('zsh> offshore checksum /notes/alpha');
  terminal.type('\x15offshore ls /new\t');
  await terminal.shows('zsh> offshore ls /new\\ stuff/');
  terminal.type('\x15offshore ls "/new\t');
  await terminal.shows('zsh> offshore ls "/new stuff/');
  terminal.type('\x15exit\r');
  assert.is(await terminal.ended, 0);
}));

testIn('fish', 'fish completes commands, with what they do, and paths', async () => {
  const lines = ['offshore check', 'offshore checksum /notes/al', 'offshore ls "/new', 'offshore ls --hu'];
  const env = { ...process.env, PATH: `${dirname(executable)}:${process.env['PATH'] ?? ''}`, HOME: cluster.path('home'), OFFSHORE_TRACKER: cluster.trackerUrls.join(','), OFFSHORE_COMPLETION_DEADLINE: '20s' };
  const script = `offshore completion fish | source; ${lines.map((line) => `complete -C '${line}'`).join('; ')}`;
  const { stdout, stderr } = spawnSync('fish', ['--no-config', '-c', script], { env, encoding: 'utf8' });
  assert.is(stdout, 'checksum\tPrint or check SHA-256, MD5, CRC-32C or content ids of files\n/notes/alpha\n/new stuff/\n--human-readable\n', stderr);
});

test.run();
