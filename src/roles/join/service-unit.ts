// The systemd unit for one node or one machine, with the same restrictions as the units in packaging/systemd.

import { dirname } from 'node:path';
import type { GatewayOptions, ProcessOptions } from '../../config/core/role-options.ts';
import type { NewNode } from './new-node.ts';

export const serviceUser = 'offshore';

const hardeningOptions = [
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

export interface Service {
  readonly name: string;
  readonly description: string;
  /** The arguments after the program name. */
  readonly words: readonly string[];
  /** The directories that it writes to. It also starts if the disk of an optional one is missing. */
  readonly required: readonly string[];
  readonly optional: readonly string[];
  readonly hasLowPort: boolean;
  /** Set for a service that runs backups. It may also write to disks below /media and /mnt. */
  readonly backupDirectories?: readonly string[];
  /** Set for a client. It must not need quoting. */
  readonly keyFile?: string;
}

export function serviceOf(node: NewNode): Service {
  const { invitation, data, words, options } = node;
  const { accessLog } = frontendOptionsOf(options);
  return {
    name: unitName(node),
    description: `OFFSHORE ${invitation.role} ${invitation.name}`,
    words,
    required: [data, ...(accessLog === undefined ? [] : [dirname(accessLog)])],
    optional: [],
    hasLowPort: options.roles.some(({ options: { listen } }) => listen.port > 0 && listen.port < 1024),
  };
}

/** `program`: the command and arguments that start this program. */
export function serviceText(
  { description, words, required, optional, hasLowPort, backupDirectories, keyFile }: Service,
  program: readonly string[],
): string {
  const targets = backupDirectories === undefined ? [] : ['/media', '/mnt', ...backupDirectories];
  const client = keyFile === undefined ? '' : `\nEnvironment=OFFSHORE_KEY_FILE=${keyFile}\nSuccessExitStatus=143`;
  const writable = [...required, ...[...optional, ...targets].map((path) => `-${path}`)].map(quoted).join(' ');
  const wantedMounts = optional.length === 0 ? '' : `\nWantsMountsFor=${optional.map(quoted).join(' ')}`;
  const capabilities = hasLowPort ? 'CAP_NET_BIND_SERVICE\nAmbientCapabilities=CAP_NET_BIND_SERVICE' : '';
  return `[Unit]
Description=${description}
Wants=network-online.target
After=network-online.target
RequiresMountsFor=${required.map(quoted).join(' ')}${wantedMounts}
StartLimitIntervalSec=0

[Service]
Type=exec
ExecStart=${[...program, ...words].map((word) => quoted(word).replaceAll('$', '$$$$')).join(' ')}
Environment=MALLOC_MMAP_THRESHOLD_=33554432 MALLOC_TRIM_THRESHOLD_=134217728 MALLOC_ARENA_MAX=4${client}
ReadWritePaths=${writable}
LimitNOFILE=65536
TimeoutStopSec=40s
Restart=on-failure
RestartSec=2s
# Do not restart if access was denied (6) or data is damaged (9).
RestartPreventExitStatus=6 9
User=${serviceUser}
Group=${serviceUser}
UMask=0027
CapabilityBoundingSet=${capabilities}
${hardeningOptions.join('\n')}

[Install]
WantedBy=multi-user.target
`;
}

/** Empty for a tracker or a seeder. */
export function frontendOptionsOf({ roles: [first] }: ProcessOptions): Partial<GatewayOptions> {
  return first?.role === 'gateway' || first?.role === 's3' ? first.options : {};
}

/** Quotes as in systemd.syntax(7): a percent sign would begin a specifier, and a line break another setting. */
function quoted(word: string): string {
  const text = /^[\w@%+=:,./-]+$/.test(word)
    ? word
    : `"${word.replace(/["\\]/g, '\\$&').replace(/\p{Cc}/gu, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)}"`;
  return text.replaceAll('%', '%%');
}
