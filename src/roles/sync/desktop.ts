// What each system needs to start `folder run` at login, and to show a notification. Paths and texts are passed as
// data, or quoted for the file that they go into. The commands for macOS and Windows are untried.

import { execFile } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { messageOf, OffshoreError } from '../../base/errors.ts';

type Env = Readonly<Record<string, string | undefined>>;
type Command = readonly [program: string, ...words: string[]];

export interface Service {
  readonly name: string;
  readonly path: string;
  readonly content: string | Buffer;
  /** It may fail, because the service need not exist. */
  readonly stop: readonly Command[];
  readonly start: readonly Command[];
}

/** The variables that say where the settings and the keys are. */
const passedVariables = ['XDG_CONFIG_HOME', 'XDG_STATE_HOME', 'OFFSHORE_KEY_FILE', 'OFFSHORE_GATEWAY'];

/** `words`: the program and its arguments. */
export function serviceOf(words: readonly string[], env: Env, platform: NodeJS.Platform): Service {
  const variables = passedVariables.flatMap((name) => (env[name] ? [[name, env[name]] as const] : []));
  if (platform === 'darwin') return launchAgent(words, variables, env['HOME'] ?? '');
  if (platform === 'win32') return scheduledTask(words, env);
  const quoted = (text: string): string => JSON.stringify(text).replaceAll('%', '%%');
  const lines = [
    '[Unit]',
    'Description=OFFSHORE folder sync',
    '[Service]',
    `ExecStart=${words.map((word) => quoted(word).replaceAll('$', '$$$$')).join(' ')}`,
    ...variables.map(([name, value]) => `Environment=${quoted(`${name}=${value}`)}`),
    'Restart=always',
    'RestartSec=10',
    'Nice=5',
    '[Install]',
    'WantedBy=default.target',
  ];
  const name = 'offshore-folders.service';
  const systemctl = (...rest: string[]): Command => ['systemctl', '--user', ...rest];
  return {
    name,
    path: `${env['XDG_CONFIG_HOME'] || `${env['HOME']}/.config`}/systemd/user/${name}`,
    content: `${lines.join('\n')}\n`,
    stop: [systemctl('disable', '--now', name)],
    start: [systemctl('daemon-reload'), systemctl('enable', '--now', name)],
  };
}

export async function setService(
  { path, content, stop, start }: Service,
  state: 'on' | 'off',
  env: Env,
): Promise<void> {
  const run = ([program, ...words]: Command) => promisify(execFile)(program, words, { env });
  for (const command of stop) await run(command).catch(() => undefined);
  try {
    rmSync(path, { force: true });
    if (state === 'off') return;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
    for (const command of start) await run(command);
  } catch (cause) {
    const hint = 'Have your desktop start this command at login instead: offshore folder run';
    const reason = messageOf(cause).trim().split(/\r?\n/).join(': ');
    throw new OffshoreError('local-io', { hint }, { cause, message: `Cannot start the service: ${reason}` });
  }
}

/** A system without the command shows nothing. */
export function notify(title: string, text: string, env: Env, platform: NodeJS.Platform): void {
  const balloon =
    'Add-Type -A System.Windows.Forms; $n = New-Object Windows.Forms.NotifyIcon; $n.Icon = [Drawing.SystemIcons]::Information; $n.Visible = $true; $n.ShowBalloonTip(10000, $env:TITLE, $env:TEXT, 0); Start-Sleep 10; $n.Dispose()';
  const script = ['on run words', 'display notification (item 2 of words) with title (item 1 of words)', 'end run'];
  const commands: Partial<Record<NodeJS.Platform, Command>> = {
    darwin: ['osascript', ...script.flatMap((line) => ['-e', line]), title, text],
    win32: ['powershell', '-NoProfile', '-Command', balloon],
  };
  // The body of a notification is markup, and notify-send also reads backslashes in it.
  const [program, ...words] = commands[platform] ?? [
    'notify-send',
    '--',
    title,
    escaped(text).replaceAll('\\', '\\\\'),
  ];
  execFile(program, words, { env: { ...env, TITLE: title, TEXT: text }, windowsHide: true }, () => undefined).unref();
}

function launchAgent(
  words: readonly string[],
  variables: readonly (readonly [string, string])[],
  home: string,
): Service {
  const name = 'offshore.folders';
  const text = (value: string): string => `<string>${escaped(value)}</string>`;
  const [path, domain] = [`${home}/Library/LaunchAgents/${name}.plist`, `gui/${process.getuid?.()}`];
  const content = `<?xml version="1.0" encoding="UTF-8"?>
<plist version="1.0"><dict>
<key>Label</key>${text(name)}
<key>ProgramArguments</key><array>${words.map(text).join('')}</array>
<key>EnvironmentVariables</key><dict>${variables.map(([key, value]) => `<key>${key}</key>${text(value)}`).join('')}</dict>
<key>RunAtLoad</key><true/>
<key>KeepAlive</key><true/>
</dict></plist>
`;
  return {
    name,
    path,
    content,
    stop: [['launchctl', 'bootout', `${domain}/${name}`]],
    start: [['launchctl', 'bootstrap', domain, path]],
  };
}

/** A trigger for one's own login needs no administrator. `conhost --headless` keeps a console window from opening. */
function scheduledTask(words: readonly string[], env: Env): Service {
  const user = userInfo().username;
  const [name, path] = [`OFFSHORE folders of ${user}`, `${env['XDG_CONFIG_HOME']}/offshore/folders-task.xml`];
  const xml = `\ufeff<?xml version="1.0" encoding="UTF-16"?>
<Task version="1.2" xmlns="http://schemas.microsoft.com/windows/2004/02/mit/task">
<Triggers><LogonTrigger><UserId>${escaped(`${env['USERDOMAIN'] ?? '.'}\\${user}`)}</UserId></LogonTrigger></Triggers>
<Settings><DisallowStartIfOnBatteries>false</DisallowStartIfOnBatteries><StopIfGoingOnBatteries>false</StopIfGoingOnBatteries><ExecutionTimeLimit>PT0S</ExecutionTimeLimit></Settings>
<Actions><Exec><Command>conhost.exe</Command><Arguments>--headless ${escaped(words.map((word) => `"${word}"`).join(' '))}</Arguments></Exec></Actions>
</Task>
`;
  const schtasks = (verb: string, ...rest: string[]): Command => ['schtasks', verb, '/TN', name, ...rest];
  const [stop, start] = [
    [schtasks('/End'), schtasks('/Delete', '/F')],
    [schtasks('/Create', '/XML', path, '/F'), schtasks('/Run')],
  ];
  return { name, path, content: Buffer.from(xml, 'utf16le'), stop, start };
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
