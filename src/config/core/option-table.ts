// Every option of roles and local cluster, once: flag, environment variable, help and default come from these tables.
// `--listen` is `OFFSHORE_LISTEN`; a flag wins over the environment, the environment over the default.

import { parseBytes, parseMillis } from '../../base/units.ts';
import { machineNamePattern, machineNameRule } from '../../model/access.ts';
import { parseBaseUrl, parseHostPort, parseOwnIp, type HostPort } from './address.ts';

export type Parsed<Value> = { readonly ok: true; readonly value: Value } | Unparsed;

export interface Unparsed {
  readonly ok: false;
  readonly problem: string;
  /** The part of a list that the problem is about; it stands before the problem then. */
  readonly about?: string;
}

export interface OptionRow<Value = unknown> {
  /** Placeholder in help: `HOST:PORT`; empty for a switch that takes no value. */
  readonly value: string;
  readonly about: string;
  parse(text: string): Parsed<Value>;
  readonly need: { readonly kind: 'required' } | { readonly kind: 'optional' } | { readonly kind: 'default'; readonly text: string };
}

export type OptionTable = Readonly<Record<string, OptionRow>>;

export interface Peer {
  readonly name: string;
  readonly url: string;
}

const required = { kind: 'required' } as const;
const optional = { kind: 'optional' } as const;
const withDefault = (text: string): { readonly kind: 'default'; readonly text: string } => ({ kind: 'default', text });

function right<Value>(value: Value): Parsed<Value> {
  return { ok: true, value };
}

/** A parser that answers undefined, with what to say when it does. */
function parser<Value>(parse: (text: string) => Value | undefined, problem: string): (text: string) => Parsed<Value> {
  return (text) => {
    const value = parse(text);
    return value === undefined ? { ok: false, problem } : right(value);
  };
}

const namePattern = /^[a-z0-9][a-z0-9._-]{0,62}$/;
const parseName = parser((text) => (namePattern.test(text) ? text : undefined), 'must be 1 to 63 characters (a-z, 0-9, ".", "_", "-") and start with a letter or digit');
const parsePath = parser((text) => (text === '' || text.includes('\0') ? undefined : text), 'must be a path');
const parseAddress = parser<HostPort>(parseHostPort, 'must be HOST:PORT, such as 127.0.0.1:7001');
const parseUrl = parser(parseBaseUrl, 'must be a base URL, such as http://127.0.0.1:7001');
const parseSwitch = parser((text) => (/^(?:|true|1|yes|on)$/i.test(text) ? true : /^(?:false|0|no|off)$/i.test(text) ? false : undefined), 'must be true or false');
const logLevelNames = ['debug', 'info', 'warn', 'error', 'silent'] as const;
const parseLogLevel = parser((text) => logLevelNames.find((level) => level === text.toLowerCase().replace(/^warning$/, 'warn')), `must be one of ${logLevelNames.join(', ')}`);

const parseKeys = parser((text) => (['all', 'root'] as const).find((each) => each === text), 'must be all or root');

function parseCount(low: number, high: number): (text: string) => Parsed<number> {
  return parser((text) => {
    const count = Number(text);
    return /^\d{1,6}$/.test(text) && count >= low && count <= high ? count : undefined;
  }, `must be an integer from ${low} to ${high}`);
}

function parseUrls(text: string): Parsed<readonly string[]> {
  const urls: string[] = [];
  for (const part of text.split(',')) {
    const url = parseBaseUrl(part.trim());
    if (url === undefined) return { ok: false, about: part.trim(), problem: /^http:\/\//i.test(part.trim()) ? 'must be a URL such as http://127.0.0.1:7001' : 'must begin with http://' };
    if (urls.includes(url)) return { ok: false, about: url, problem: 'must be listed only once' };
    urls.push(url);
  }
  return right(urls);
}

function parseHosts(text: string): Parsed<readonly string[]> {
  const hosts = text.split(',').map((part) => part.trim());
  const wrong = hosts.find((host) => !/^[A-Za-z0-9._-]+$/.test(host));
  return wrong === undefined ? right(hosts) : { ok: false, about: wrong, problem: 'must be a host name such as files.example.org' };
}

/** Names are part of the founding map, equal on every tracker: they are given, never guessed from addresses. */
function parsePeers(text: string): Parsed<readonly Peer[]> {
  const peers: Peer[] = [];
  for (const part of text.split(',')) {
    const [name = '', address = ''] = part.trim().split('=', 2);
    const url = parseBaseUrl(address);
    if (!namePattern.test(name) || url === undefined) return { ok: false, about: part.trim(), problem: 'must be NAME=URL, such as tracker-1=http://127.0.0.1:7001' };
    if (peers.some((peer) => peer.name === name || peer.url === url)) return { ok: false, about: part.trim(), problem: 'must not repeat the name or URL of another tracker' };
    peers.push({ name, url });
  }
  return right(peers);
}

export const processTable = {
  'log-level': { value: 'LEVEL', about: 'minimum level to log: debug, info, warn, error or silent', parse: parseLogLevel, need: withDefault('info') },
  'allowed-hosts': { value: 'NAME,…', about: 'host names that browsers may use for this node, in addition to the names in its other options', parse: parseHosts, need: optional },
  'mount-point': { value: 'DIR', about: 'refuse to start unless a disk is mounted at this directory; none disables the check', parse: parsePath, need: withDefault('none') },
} as const satisfies OptionTable;

export const trackerTable = {
  id: { value: 'NAME', about: 'name of this tracker, as in --peers', parse: parseName, need: required },
  listen: { value: 'HOST:PORT', about: 'address to listen on', parse: parseAddress, need: required },
  advertise: { value: 'URL', about: 'base URL at which nodes and clients reach this tracker (default: its entry in --peers)', parse: parseUrl, need: optional },
  peers: { value: 'NAME=URL,…', about: 'all initial trackers, including this one; must be the same on each. With --join: the existing trackers to contact', parse: parsePeers, need: required },
  join: { value: '', about: 'if the data directory is empty, wait for "offshore tracker add" or "replace" instead of creating a cluster', parse: parseSwitch, need: withDefault('false') },
  restore: { value: 'FILE', about: 'restore this file from "offshore tracker backup" or "offshore backup fetch"; all initial trackers need the same file and an empty data directory', parse: parsePath, need: optional },
  seeders: { value: 'STATE', about: 'with --restore: the old seeders still exist (kept), or "offshore backup refill" will fill new ones (lost)', parse: parser((text) => (['kept', 'lost'] as const).find((each) => each === text), 'must be kept or lost'), need: withDefault('kept') },
  keys: { value: 'WHICH', about: 'with --restore: restore all keys in the backup (all), or only root\'s first key (root)', parse: parseKeys, need: withDefault('all') },
  chunks: { value: 'MODE', about: 'for a new closed cluster: send chunks over TLS (tls), or unencrypted if all nodes are on 127.0.0.1 (local)', parse: parser((text) => (['tls', 'local'] as const).find((each) => each === text), 'must be tls or local'), need: withDefault('tls') },
  'require-secret': { value: '', about: 'if the data directory is empty, refuse to start without a secret instead of creating an open cluster', parse: parseSwitch, need: withDefault('false') },
  'unlock-file': { value: 'FILE', about: 'random bytes on another device, without which the encrypted disk stays locked; a single tracker needs it for "offshore encrypt on"', parse: parsePath, need: optional },
  'marker-file': { value: 'FILE', about: 'file to create on the first start, outside the data disk; while it exists, an empty data directory requires --join', parse: parsePath, need: optional },
  data: { value: 'DIR', about: 'directory for the Raft log and the state; must be empty on the first start', parse: parsePath, need: required },
} as const satisfies OptionTable;

export const seederTable = {
  id: { value: 'NAME', about: 'name of this seeder', parse: parseName, need: required },
  listen: { value: 'HOST:PORT', about: 'address to listen on', parse: parseAddress, need: required },
  advertise: { value: 'URL', about: 'base URL at which nodes and clients reach this seeder (default: the --listen address)', parse: parseUrl, need: optional },
  trackers: { value: 'URL,…', about: 'base URLs of the trackers', parse: parseUrls, need: required },
  data: { value: 'DIR', about: 'directory for chunks, preferably on a dedicated disk', parse: parsePath, need: required },
  zone: { value: 'NAME', about: 'failure domain, such as a rack; copies are spread across zones', parse: parseName, need: withDefault('default') },
  host: { value: 'NAME', about: 'name of this machine; copies are spread across hosts (default: the host name)', parse: parseName, need: optional },
  capacity: { value: 'SIZE', about: 'maximum space to use, such as 500G (default: the whole disk)', parse: parser(parseBytes, 'must be a size such as 500G'), need: optional },
} as const satisfies OptionTable;

const frontTable = {
  id: { value: 'NAME', about: 'name of this gateway', parse: parseName, need: required },
  listen: { value: 'HOST:PORT', about: 'address to listen on', parse: parseAddress, need: required },
  advertise: { value: 'URL', about: 'base URL for links, unless "offshore config set gateway" overrides it (default: the --listen address)', parse: parseUrl, need: optional },
  trackers: { value: 'URL,…', about: 'base URLs of the trackers', parse: parseUrls, need: required },
  data: { value: 'DIR', about: 'directory for this gateway\'s key; required in a closed cluster', parse: parsePath, need: optional },
  'public-url': { value: 'URL', about: 'base URL for links in place of --advertise, such as https://files.example.org', parse: parser((text) => /^(https?:\/\/[^/\s]+)\/?$/.exec(text)?.[1], 'must be a base URL, such as https://files.example.org'), need: optional },
  certificate: { value: 'FILE', about: 'TLS certificate chain (PEM) for browsers; reloaded when it changes', parse: parsePath, need: optional },
  'certificate-key': { value: 'FILE', about: 'private key for --certificate (PEM)', parse: parsePath, need: optional },
  'access-log': { value: 'FILE', about: 'log each request to this file as a JSON line', parse: parsePath, need: optional },
} as const satisfies OptionTable;

export const gatewayTable = {
  ...frontTable,
  serve: { value: 'WHAT', about: 'links, or all to add the console and WebDAV (default: all in a closed cluster, links in an open one)', parse: parser((text) => (text === 'all' || text === 'links' ? text : undefined), 'must be all or links'), need: optional },
} as const satisfies OptionTable;

export const s3Table = {
  ...frontTable,
  id: { value: 'NAME', about: 'name of this S3 role', parse: parseName, need: required },
  advertise: { value: 'URL', about: 'base URL shown by "offshore node ls" (default: the --listen address)', parse: parseUrl, need: optional },
  data: { value: 'DIR', about: 'directory for this node\'s key', parse: parsePath, need: required },
  certificate: { value: 'FILE', about: 'TLS certificate chain (PEM) for HTTPS; reloaded when it changes. The port still accepts plain HTTP', parse: parsePath, need: optional },
  domain: { value: 'NAME', about: 'also accept virtual-hosted-style requests to BUCKET.NAME', parse: parser((text) => (/^[a-z0-9.-]{1,200}$/.test(text) ? text : undefined), 'must be a host name such as s3.example.org'), need: optional },
} as const satisfies OptionTable;

const httpsRows = {
  certificate: { value: 'FILE', about: 'TLS certificate chain for browsers and S3 clients; reloaded when it changes (default: the cluster\'s own certificate)', parse: parsePath, need: optional },
  'certificate-key': gatewayTable['certificate-key'],
  domain: { value: 'NAME', about: 'host name to use in links; S3 also accepts requests to BUCKET.NAME', parse: parser((text) => (/^[a-z0-9][a-z0-9.-]{0,199}$/i.test(text) ? text.toLowerCase() : undefined), 'must be a host name such as files.example.org'), need: optional },
} as const satisfies OptionTable;

export const serveTable = {
  join: { value: '', about: 'join an existing cluster, with the invitation from "Add a machine" on standard input or in OFFSHORE_INVITE', parse: parseSwitch, need: withDefault('false') },
  address: { value: 'IP', about: 'listen only on this address; 127.0.0.1 keeps other machines out (default: this machine\'s address on the local network)', parse: parser(parseOwnIp, 'must be an IP address of this machine, such as 192.168.1.5'), need: optional },
  'base-port': { value: 'PORT', about: 'the console listens on PORT+200, S3 on PORT+100, the tracker on PORT+1, and seeders from PORT+101', parse: parseCount(1, 65_000), need: withDefault('7000') },
  name: { value: 'NAME', about: 'name of the first machine of a cluster (default: its host name)', parse: parser((text) => (machineNamePattern.test(text) ? text : undefined), machineNameRule), need: optional },
  capacity: { value: 'SIZE', about: 'maximum space per directory (default: the whole disk)', parse: parser(parseBytes, 'must be a size such as 500G'), need: optional },
  ...httpsRows,
  restore: { value: 'FILE', about: 'recreate a lost cluster in empty directories, from the file that "offshore backup fetch" wrote; with disks that have data, a tracker backup is enough', parse: parsePath, need: optional },
  recover: { value: '', about: 'make this machine the cluster, because the others or its first disk are lost; needs the secret, on standard input or in OFFSHORE_SECRET_FILE', parse: parseSwitch, need: withDefault('false') },
  yes: { value: '', about: 'with --recover: do not ask for confirmation', parse: parseSwitch, need: withDefault('false') },
  peer: { value: 'LIST', about: 'where other machines are now, if they have moved and the network has no multicast: NAME=IP, separated by commas', parse: parser((text) => (/^(?:(?:[\w.-]+=)?(?:http:\/\/)?(?:[\w.-]+|\[[\da-f:]+\])(?::\d{1,5})?(?:,|$))+$/i.test(text) ? text : undefined), 'must be a list such as pc2=192.168.1.12,pc3=192.168.1.13'), need: optional },
  standby: { value: 'TARGET', about: 'follow the backup in this directory or bucket, to be able to take over; needs the secret, on standard input or in OFFSHORE_SECRET_FILE', parse: parsePath, need: optional },
  'standby-ping': { value: 'URL', about: 'with --standby: request this URL after each complete cycle; none to stop that', parse: parser((text) => (/^(?:none|https?:\/\/\S+)$/.test(text) ? text : undefined), 'must be a URL that begins with https:// or http://, or none'), need: optional },
  'unlock-file': trackerTable['unlock-file'],
  unattended: { value: '', about: 'for services: use no empty directory, because its disk may not be mounted, and print no login link', parse: parseSwitch, need: withDefault('false') },
  'log-level': { ...processTable['log-level'], need: withDefault('warn') },
} as const satisfies OptionTable;

export const clusterTable = {
  dir: { value: 'DIR', about: 'directory for the cluster\'s data, logs and cluster.json', parse: parsePath, need: withDefault('.disks') },
  'base-port': { value: 'PORT', about: 'trackers listen on PORT+1, +2, …, seeders on PORT+101, …, S3 on PORT+100, and gateways on PORT+201, … (PORT+200 without --gateways) (default: the previous value, or 7000)', parse: parseCount(1, 65_000), need: optional },
  trackers: { value: 'N', about: 'number of trackers (default: the previous value, or 3)', parse: parseCount(1, 9), need: optional },
  seeders: { value: 'N', about: 'number of seeders (default: the previous value, or 3)', parse: parseCount(0, 99), need: optional },
  gateways: { value: 'N', about: 'number of gateways; 0 for none (default: the previous value, or 1)', parse: parseCount(0, 9), need: optional },
  s3: { value: 'N', about: '1 to run an S3 role, 0 for none; requires a closed cluster (default: the previous value, or 1)', parse: parseCount(0, 1), need: optional },
  capacity: { value: 'SIZE', about: 'maximum space per seeder; takes effect at its next start (default: the previous value, or the whole disk)', parse: parser(parseBytes, 'must be a size such as 500G'), need: optional },
  timeout: { value: 'TIME', about: 'how long to wait for nodes', parse: parser(parseMillis, 'must be a duration such as 30s'), need: withDefault('60s') },
  detach: { value: '', about: 'up: exit once all nodes are ready instead of running until Ctrl-C', parse: parseSwitch, need: withDefault('false') },
  restore: { value: 'FILE', about: 'up: restore all trackers from this backup; their old data is moved aside, and seeders keep their data', parse: parsePath, need: optional },
  keys: { value: 'WHICH', about: 'up --restore: restore all keys in the backup (all), or only root\'s first key (root)', parse: parseKeys, need: withDefault('all') },
  open: { value: '', about: 'up: create a cluster without authentication; anyone who can reach its ports has full access', parse: parseSwitch, need: withDefault('false') },
  address: { value: 'IP', about: 'up: create the cluster on this local IP address, so that other machines can reach it (default: 127.0.0.1)', parse: parser(parseOwnIp, 'must be an IP address of this machine, such as 192.168.1.5 or ::1'), need: optional },
  ...httpsRows,
  join: { value: '', about: 'start: use an empty data directory and wait for "offshore tracker add", "tracker replace" or "seeder replace"; old data is moved aside', parse: parseSwitch, need: withDefault('false') },
  json: { value: '', about: 'print one JSON object per line on standard output', parse: parseSwitch, need: withDefault('false') },
} as const satisfies OptionTable;

/** `log-level` → `OFFSHORE_LOG_LEVEL`. */
export function envName(flag: string): string {
  return `OFFSHORE_${flag.toUpperCase().replaceAll('-', '_')}`;
}
