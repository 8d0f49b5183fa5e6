// Every option of roles and local cluster, once: flag, environment variable, help and default come from these tables.
// `--listen` is `OFFSHORE_LISTEN`; a flag wins over the environment, the environment over the default.

import { parseBytes, parseMillis } from '../../base/units.ts';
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
const parseName = parser((text) => (namePattern.test(text) ? text : undefined), 'is 1 to 63 of a-z, 0-9, ".", "_" and "-", and begins with a letter or digit');
const parsePath = parser((text) => (text === '' || text.includes('\0') ? undefined : text), 'is a path');
const parseAddress = parser<HostPort>(parseHostPort, 'is HOST:PORT, such as 127.0.0.1:7001');
const parseUrl = parser(parseBaseUrl, 'is a base URL, such as http://127.0.0.1:7001');
const parseSwitch = parser((text) => (/^(?:|true|1|yes|on)$/i.test(text) ? true : /^(?:false|0|no|off)$/i.test(text) ? false : undefined), 'is true or false');
const logLevelNames = ['debug', 'info', 'warn', 'error', 'silent'] as const;
const parseLogLevel = parser((text) => logLevelNames.find((level) => level === text.toLowerCase().replace(/^warning$/, 'warn')), `is one of ${logLevelNames.join(', ')}`);

const parseKeys = parser((text) => (['all', 'root'] as const).find((each) => each === text), 'is all or root');

function parseCount(low: number, high: number): (text: string) => Parsed<number> {
  return parser((text) => {
    const count = Number(text);
    return /^\d{1,6}$/.test(text) && count >= low && count <= high ? count : undefined;
  }, `is a whole number from ${low} to ${high}`);
}

function parseUrls(text: string): Parsed<readonly string[]> {
  const urls: string[] = [];
  for (const part of text.split(',')) {
    const url = parseBaseUrl(part.trim());
    if (url === undefined) return { ok: false, about: part.trim(), problem: /^http:\/\//i.test(part.trim()) ? 'is no address such as http://127.0.0.1:7001' : 'must begin with http://' };
    if (urls.includes(url)) return { ok: false, problem: `names ${url} twice` };
    urls.push(url);
  }
  return right(urls);
}

function parseHosts(text: string): Parsed<readonly string[]> {
  const hosts = text.split(',').map((part) => part.trim());
  const wrong = hosts.find((host) => !/^[A-Za-z0-9._-]+$/.test(host));
  return wrong === undefined ? right(hosts) : { ok: false, problem: `has "${wrong}", which is no host name such as files.example.org` };
}

/** Names are part of the founding map, equal on every tracker: they are given, never guessed from addresses. */
function parsePeers(text: string): Parsed<readonly Peer[]> {
  const peers: Peer[] = [];
  for (const part of text.split(',')) {
    const [name = '', address = ''] = part.trim().split('=', 2);
    const url = parseBaseUrl(address);
    if (!namePattern.test(name) || url === undefined) return { ok: false, problem: `has "${part.trim()}", which is not NAME=URL such as tracker-1=http://127.0.0.1:7001` };
    if (peers.some((peer) => peer.name === name || peer.url === url)) return { ok: false, problem: `names ${name} or ${url} twice` };
    peers.push({ name, url });
  }
  return right(peers);
}

export const processTable = {
  'log-level': { value: 'LEVEL', about: 'least important log lines to write: debug, info, warn, error, silent', parse: parseLogLevel, need: withDefault('info') },
  'allowed-hosts': { value: 'NAME,…', about: 'further host names by which browsers may ask this node, besides those in its other options', parse: parseHosts, need: optional },
  'mount-point': { value: 'DIR', about: 'start only while a disk is mounted at this folder; none: any folder will do', parse: parsePath, need: withDefault('none') },
} as const satisfies OptionTable;

export const trackerTable = {
  id: { value: 'NAME', about: 'name of this tracker, as in --peers', parse: parseName, need: required },
  listen: { value: 'HOST:PORT', about: 'address to serve on', parse: parseAddress, need: required },
  advertise: { value: 'URL', about: 'base URL others reach this tracker by (default: its entry in --peers)', parse: parseUrl, need: optional },
  peers: { value: 'NAME=URL,…', about: 'all trackers that found the cluster, this one included; the same list on each. With --join: those to ask', parse: parsePeers, need: required },
  join: { value: '', about: 'with an empty folder: found nothing, wait until "offshore tracker add" or "replace" lets this tracker in', parse: parseSwitch, need: withDefault('false') },
  restore: { value: 'FILE', about: 'with empty folders on all founding trackers: begin with this backup of "offshore tracker backup", the same on each', parse: parsePath, need: optional },
  keys: { value: 'WHICH', about: "with --restore: all keys of the backup count again, or only root's first one (all, root)", parse: parseKeys, need: withDefault('all') },
  chunks: { value: 'HOW', about: 'for a new closed cluster: chunks travel by tls, or unencrypted where all nodes are on 127.0.0.1 (local)', parse: parser((text) => (['tls', 'local'] as const).find((each) => each === text), 'is tls or local'), need: withDefault('tls') },
  'require-secret': { value: '', about: 'with an empty folder: refuse to start without a secret, instead of creating an open cluster', parse: parseSwitch, need: withDefault('false') },
  'marker-file': { value: 'FILE', about: 'created at the first start, outside the data disk; while it exists, an empty folder is refused unless --join is given', parse: parsePath, need: optional },
  data: { value: 'DIR', about: 'folder of the Raft log and the state; empty on the first start', parse: parsePath, need: required },
} as const satisfies OptionTable;

export const seederTable = {
  id: { value: 'NAME', about: 'name of this seeder', parse: parseName, need: required },
  listen: { value: 'HOST:PORT', about: 'address to serve on', parse: parseAddress, need: required },
  advertise: { value: 'URL', about: 'base URL others reach this seeder by (default: the address listened on)', parse: parseUrl, need: optional },
  trackers: { value: 'URL,…', about: 'base URLs of the trackers', parse: parseUrls, need: required },
  data: { value: 'DIR', about: 'folder of the chunks, best on a disk of its own', parse: parsePath, need: required },
  zone: { value: 'NAME', about: 'failure domain, such as a rack; copies are spread over zones', parse: parseName, need: withDefault('default') },
  host: { value: 'NAME', about: 'machine; copies are spread over hosts (default: the host name)', parse: parseName, need: optional },
  capacity: { value: 'SIZE', about: 'bytes to use at most, such as 500G (default: the whole disk)', parse: parser(parseBytes, 'is a size such as 500G'), need: optional },
} as const satisfies OptionTable;

const frontTable = {
  id: { value: 'NAME', about: 'name of this gateway', parse: parseName, need: required },
  listen: { value: 'HOST:PORT', about: 'address to serve on', parse: parseAddress, need: required },
  advertise: { value: 'URL', about: 'base URL that links get unless "offshore config set gateway" says another (default: the address listened on)', parse: parseUrl, need: optional },
  trackers: { value: 'URL,…', about: 'base URLs of the trackers', parse: parseUrls, need: required },
  data: { value: 'DIR', about: 'small folder for the key of this gateway; a closed cluster needs one', parse: parsePath, need: optional },
  certificate: { value: 'FILE', about: 'certificate with its chain (PEM) for browsers; read again when it changes', parse: parsePath, need: optional },
  'certificate-key': { value: 'FILE', about: 'private key of --certificate (PEM)', parse: parsePath, need: optional },
  'access-log': { value: 'FILE', about: 'write a JSON line for each request', parse: parsePath, need: optional },
} as const satisfies OptionTable;

export const gatewayTable = {
  ...frontTable,
  serve: { value: 'WHAT', about: 'links, or all: also the console and WebDAV (default: all in a closed cluster, links in an open one)', parse: parser((text) => (text === 'all' || text === 'links' ? text : undefined), 'is all or links'), need: optional },
} as const satisfies OptionTable;

export const s3Table = {
  ...frontTable,
  id: { value: 'NAME', about: 'name of this S3 role', parse: parseName, need: required },
  advertise: { value: 'URL', about: 'base URL that "offshore node ls" shows (default: the address listened on)', parse: parseUrl, need: optional },
  data: { value: 'DIR', about: 'small folder for the key of this role', parse: parsePath, need: required },
  certificate: { value: 'FILE', about: 'certificate with its chain (PEM) for https; read again when it changes', parse: parsePath, need: optional },
  domain: { value: 'NAME', about: 'also take the bucket from host names such as BUCKET.NAME', parse: parser((text) => (/^[a-z0-9.-]{1,200}$/.test(text) ? text : undefined), 'is a host name such as s3.example.org'), need: optional },
} as const satisfies OptionTable;

export const clusterTable = {
  dir: { value: 'DIR', about: 'folder of the cluster: data, logs and cluster.json', parse: parsePath, need: withDefault('.disks') },
  'base-port': { value: 'PORT', about: 'trackers listen on PORT+1, +2, …, seeders on PORT+101, …, gateways on PORT+201, …, or one on PORT+200 without --gateways, and S3 on PORT+100 (default: as before, else 7000)', parse: parseCount(1, 65_000), need: optional },
  trackers: { value: 'N', about: 'number of trackers (default: as before, else 3)', parse: parseCount(1, 9), need: optional },
  seeders: { value: 'N', about: 'number of seeders (default: as before, else 3)', parse: parseCount(0, 99), need: optional },
  gateways: { value: 'N', about: 'number of gateways for the links of share; 0 for none (default: as before, else 1)', parse: parseCount(0, 9), need: optional },
  s3: { value: 'N', about: '1 for an S3 role, 0 for none; an open cluster has none (default: as before, else 1)', parse: parseCount(0, 1), need: optional },
  capacity: { value: 'SIZE', about: 'bytes that each seeder uses at most, from its next start on (default: as before, else the whole disk)', parse: parser(parseBytes, 'is a size such as 500G'), need: optional },
  timeout: { value: 'TIME', about: 'how long to wait for nodes', parse: parser(parseMillis, 'is a duration such as 30s'), need: withDefault('60s') },
  detach: { value: '', about: 'up: return when all are ready instead of staying until Ctrl-C', parse: parseSwitch, need: withDefault('false') },
  restore: { value: 'FILE', about: 'up: begin all trackers with this backup; their old data is put aside, seeders keep theirs', parse: parsePath, need: optional },
  keys: { value: 'WHICH', about: "up --restore: all keys of the backup count again, or only root's first one (all, root)", parse: parseKeys, need: withDefault('all') },
  open: { value: '', about: 'up: found a cluster without keys, where every program that reaches its ports may do anything', parse: parseSwitch, need: withDefault('false') },
  address: { value: 'IP', about: 'up: found the cluster at this address of the machine, so that other machines reach it (default: 127.0.0.1)', parse: parser(parseOwnIp, 'must be an IP address of this machine, such as 192.168.1.5 or ::1'), need: optional },
  join: { value: '', about: 'start: begin a node with an empty folder, to be let in by "offshore tracker add", "tracker replace" or "seeder replace"; old data is put aside', parse: parseSwitch, need: withDefault('false') },
  json: { value: '', about: 'one JSON object a line on standard output', parse: parseSwitch, need: withDefault('false') },
} as const satisfies OptionTable;

/** `log-level` → `OFFSHORE_LOG_LEVEL`. */
export function envName(flag: string): string {
  return `OFFSHORE_${flag.toUpperCase().replaceAll('-', '_')}`;
}
