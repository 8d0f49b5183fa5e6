// The unit of systemd for one node, with the same limits as those in packaging/systemd.

import type { NewNode } from './new-node.ts';

export const serviceUser = 'offshore';

const limitsOfService = [
  'CapabilityBoundingSet=',
  'NoNewPrivileges=yes',
  'ProtectSystem=strict',
  'ProtectHome=read-only',
  'ProtectProc=invisible',
  'ProtectClock=yes',
  'ProtectHostname=yes',
  'ProtectControlGroups=yes',
  'ProtectKernelLogs=yes',
  'ProtectKernelModules=yes',
  'ProtectKernelTunables=yes',
  'PrivateDevices=yes',
  'PrivateTmp=yes',
  'RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK',
  'RestrictNamespaces=yes',
  'RestrictRealtime=yes',
  'RestrictSUIDSGID=yes',
  'LockPersonality=yes',
  'SystemCallArchitectures=native',
  'SystemCallFilter=@system-service',
  'SystemCallErrorNumber=EPERM',
];

export function unitName({ invitation: { role, name } }: Pick<NewNode, 'invitation'>): string {
  return `offshore-${name.startsWith(role) ? name : `${role}-${name}`}.service`;
}

/** `program`: the words that start this program. */
export function unitText(
  { invitation: { role, name }, data, words }: Omit<NewNode, 'options'>,
  program: readonly string[],
): string {
  return `[Unit]
Description=OFFSHORE ${role} ${name}
Wants=network-online.target
After=network-online.target
RequiresMountsFor=${quoted(data)}
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=${[...program, ...words].map((word) => quoted(word).replaceAll('$', '$$$$')).join(' ')}
Environment=MALLOC_MMAP_THRESHOLD_=33554432 MALLOC_TRIM_THRESHOLD_=134217728 MALLOC_ARENA_MAX=4
ReadWritePaths=${quoted(data)}
LimitNOFILE=65536
TimeoutStopSec=40s
Restart=on-failure
RestartSec=2s
# Not when it was refused (6), and not after damaged data (9).
RestartPreventExitStatus=6 9
User=${serviceUser}
Group=${serviceUser}
UMask=0027
${limitsOfService.join('\n')}

[Install]
WantedBy=multi-user.target
`;
}

/** As systemd.syntax(7) has it: a percent sign would begin a specifier, and a line break another setting. */
function quoted(word: string): string {
  const text = /^[\w@%+=:,./-]+$/.test(word)
    ? word
    : `"${word.replace(/["\\]/g, '\\$&').replace(/\p{Cc}/gu, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)}"`;
  return text.replaceAll('%', '%%');
}
