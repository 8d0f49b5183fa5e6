// What `offshore --role=…` runs: the options of each role, checked one by one and against each other.

import { unreachable } from '../../base/assert.ts';
import type { NodeName } from '../../base/ids.ts';
import { isWildcard, parseBaseUrl, toBaseUrl, type HostPort } from './address.ts';
import { envName, gatewayTable, s3Table, processTable, seederTable, trackerTable, type Peer } from './option-table.ts';
import { readTable, splitArguments, switchesOf, unknownFlags, type Arguments, type Env, type OptionProblem, type ValuesOf } from './parse.ts';
import type { ChunkTransport } from '../../model/access.ts';
import { type Invitation, invitationString } from '../../model/access-strings.ts';

/** From OFFSHORE_INVITE, never from an option: `ps` shows those. */
interface Invited {
  readonly invitation?: Invitation;
}

export interface TrackerOptions extends Invited {
  readonly id: NodeName;
  readonly listen: HostPort;
  /** Base URL that others use; the entry of `id` in `peers` unless given. */
  readonly advertise: string;
  /** In order of name: all founding trackers, this one included; for one that joins, others of the cluster. */
  readonly peers: readonly (Peer & { readonly name: NodeName })[];
  /** What an empty folder means: a cluster to be founded, or one to be let into. */
  readonly start: 'found' | 'join';
  /** Backup to begin with instead of an empty state. */
  readonly restore?: string;
  /** Absent: all keys of the backup count again. */
  readonly restoredKeys?: 'root';
  readonly restoredSeeders?: 'lost';
  /** Where `serve` has just found the other trackers. */
  readonly found?: readonly { readonly name: NodeName; readonly url: string }[];
  /** The seeders' directories in which `serve` keeps copies of the names. */
  readonly nameCopyDirectories?: readonly string[];
  /** The first settings of a cluster that this tracker creates. */
  readonly settings?: readonly { readonly name: 'degraded-writes' | 'gateway'; readonly value: string }[];
  /** For a cluster that gets its first secret; absent: TLS. */
  readonly chunks?: ChunkTransport;
  /** A file outside the data disk which records that this tracker has run. */
  readonly markerFile?: string;
  /** An empty folder without a secret must not create an open cluster. */
  readonly requiresSecret?: true;
  readonly unlockFile?: string | undefined;
  /** A joining tracker asks the leader to add it, instead of waiting for `tracker add`. */
  readonly requestsSeat?: true;
  /** It is read-only, and runs only the duties that keep chunks in place. */
  readonly isStandby?: true;
  /** The first write waits for no more seeders than this. */
  readonly expectedSeeders?: number;
  readonly data: string;
}

export interface SeederOptions extends Invited {
  readonly id: NodeName;
  readonly listen: HostPort;
  readonly advertise: string;
  readonly trackers: readonly string[];
  readonly data: string;
  readonly zone: string;
  /** Undefined: the host name of the machine. */
  readonly host?: string;
  /** Undefined: the whole disk. */
  readonly capacityBytes?: number;
}

export interface GatewayOptions extends Invited {
  readonly id: NodeName;
  readonly listen: HostPort;
  readonly advertise: string;
  readonly trackers: readonly string[];
  readonly data?: string;
  readonly certificate?: { readonly chain: string; readonly key: string };
  readonly accessLog?: string;
  readonly serve?: 'all' | 'links';
  /** Replaces `advertise` as the base URL for links. */
  readonly publicUrl?: string;
}

export interface S3Options extends GatewayOptions {
  readonly data: string;
  readonly domain?: string;
}

export type RoleOptions =
  | { readonly role: 'tracker'; readonly options: TrackerOptions }
  | { readonly role: 'seeder'; readonly options: SeederOptions }
  | { readonly role: 'gateway'; readonly options: GatewayOptions }
  | { readonly role: 's3'; readonly options: S3Options };

export interface ProcessOptions {
  readonly logLevel: ValuesOf<typeof processTable>['log-level'];
  readonly allowedHosts?: readonly string[];
  /** Where a disk must be mounted before any role starts. */
  readonly mountPoint?: string;
  readonly roles: readonly RoleOptions[];
}

export type RoleName = RoleOptions['role'];
/** In the order in which one process starts them; it stops them the other way round, so that each still has the ones that it needs. */
export const roleNames: readonly RoleName[] = ['tracker', 'seeder', 'gateway', 's3'];
const portMax = 65_535;
const roleTables = { tracker: trackerTable, seeder: seederTable, gateway: gatewayTable, s3: s3Table } as const;

export type ReadRoles = { readonly ok: true; readonly value: ProcessOptions } | { readonly ok: false; readonly problems: readonly OptionProblem[] };

/** `argv` without program name; `--role` may also come from OFFSHORE_ROLE. */
export function readRoleOptions(argv: readonly string[], givenEnv: Env): ReadRoles {
  const invite = (givenEnv['OFFSHORE_INVITE'] ?? '').replaceAll(/^[\s,]+$/g, '');
  const invitations = invitationString.parseAll(invite);
  if (invite !== '' && (invitations.length === 0 || invitations.includes(undefined))) return { ok: false, problems: [{ option: 'OFFSHORE_INVITE', problem: 'does not contain a complete invitation: "offshore invite" prints one, which begins with OFSJ1.' }] };
  const env = invitations.reduce(withInvitation, givenEnv);
  const given = splitArguments(argv, switchesOf([processTable, ...Object.values(roleTables)]));
  const { roles, problems: roleProblems } = parseRoles(given.flags.get('role') ?? env['OFFSHORE_ROLE'] ?? '');
  if (roleProblems.length > 0) return { ok: false, problems: roleProblems };
  const common = readTable(processTable, given, env);
  const asked = { roles, given, env: roles.includes('tracker') ? withTrackers(given, env) : env };
  const read: ReadRole[] = [];
  for (const role of roles) read.push(readRole(role, { ...asked, tracker: urlOfTracker(read) }));
  const problems = [
    ...given.words.map((word) => ({ option: word, problem: 'is not expected: options must begin with "--"' })),
    ...unknownFlags(given, knownFlags(roles)),
    ...common.problems,
    ...read.flatMap((each) => (each.ok ? [] : each.problems)),
  ];
  const options = read.flatMap((each) => (each.ok ? [invited(each.value, invitations)] : []));
  const stray = invitations.find((each) => !roles.some((role) => role === each?.role));
  if (stray !== undefined) problems.push({ option: 'OFFSHORE_INVITE', problem: `is for ${stray.role} ${stray.name}${stray.role === 'user' ? ': use it with "offshore login"' : ', but this process does not run that role'}` });
  problems.push(...conflicts(options));
  const logLevel = common.values['log-level'];
  if (problems.length > 0 || logLevel === undefined) return { ok: false, problems };
  const hosts = common.values['allowed-hosts'];
  const mountPoint = common.values['mount-point'];
  return { ok: true, value: { logLevel, ...(hosts === undefined ? {} : { allowedHosts: hosts }), ...(mountPoint === undefined || mountPoint === 'none' ? {} : { mountPoint }), roles: options } };
}

/** An invitation says the name of its node and where the trackers are, unless options do. */
function withInvitation(env: Env, invitation: Invitation | undefined): Env {
  if (invitation === undefined) return env;
  const { role, name, trackers } = invitation;
  const said = role === 'tracker'
    ? { peers: trackers.map((each) => `${each.name}=${each.url}`).join(','), join: 'true' }
    : { trackers: trackers.map(({ url }) => url).join(',') };
  const missing = Object.entries({ id: name, ...said }).filter(([option]) => (env[envName(option)] ?? '') === '');
  return { ...Object.fromEntries(missing.map(([option, value]) => [envName(`${role}-${option}`), value])), ...env };
}

function invited(each: RoleOptions, invitations: readonly (Invitation | undefined)[]): RoleOptions {
  const invitation = invitations.find((one) => one?.role === each.role);
  return invitation === undefined ? each : ({ ...each, options: { ...each.options, invitation } } as RoleOptions);
}

function parseRoles(text: string): { readonly roles: readonly RoleName[]; readonly problems: readonly OptionProblem[] } {
  const parts = text.split(',').map((each) => each.trim());
  if (parts.some((part) => !(roleNames as readonly string[]).includes(part))) return { roles: [], problems: [{ option: '--role', problem: `must be a comma-separated list of ${roleNames.join(', ')}, not "${text}"` }] };
  return { roles: roleNames.filter((name) => parts.includes(name)), problems: [] };
}

/** The other roles beside a tracker ask the trackers that it knows, unless `--trackers` names some. */
function withTrackers(given: Arguments, env: Env): Env {
  const name = envName('trackers');
  if ((env[name] ?? '') !== '') return env;
  const { values } = readTable({ peers: trackerTable.peers }, given, env, 'tracker-');
  // Wrong or missing peers are told once, for the tracker.
  const urls = values.peers?.map(({ url }) => url) ?? ['http://unknown'];
  return { ...env, [name]: urls.join(',') };
}

export function knownFlags(roles: readonly RoleName[]): Set<string> {
  const plain = roles.flatMap((role) => Object.keys(roleTables[role]));
  const prefixed = roles.flatMap((role) => Object.keys(roleTables[role]).map((name) => `${role}-${name}`));
  return new Set(['role', ...Object.keys(processTable), ...plain, ...prefixed]);
}

type ReadRole = { readonly ok: true; readonly value: RoleOptions } | { readonly ok: false; readonly problems: readonly OptionProblem[] };

/** What the roles of one process are read from. */
interface Asked {
  readonly roles: readonly RoleName[];
  readonly given: Arguments;
  readonly env: Env;
  /** By which others reach the tracker of this process, if that is the port it listens on. */
  readonly tracker: string | undefined;
}

/** Where ports are forwarded, nothing follows from the address of the tracker. */
function urlOfTracker(read: readonly ReadRole[]): string | undefined {
  const [first] = read;
  if (first?.ok !== true || first.value.role !== 'tracker') return undefined;
  const { advertise, listen } = first.value.options;
  return advertise.endsWith(`:${listen.port}`) ? advertise : undefined;
}

function readRole(role: RoleName, asked: Asked): ReadRole {
  switch (role) {
    case 'tracker': return readTracker(asked);
    case 'seeder': return readSeeder(asked);
    case 'gateway': case 's3': return readFront(role, asked);
    default: return unreachable(role);
  }
}

function readTracker(asked: Asked): ReadRole {
  const { given, env } = asked;
  const { values, problems } = readTable(trackerTable, given, env, 'tracker-');
  const { id, listen, peers, data } = values;
  if (problems.length > 0 || id === undefined || listen === undefined || peers === undefined || data === undefined) return { ok: false, problems };
  const start = values.join === true ? 'join' : 'found';
  const self = peers.find((peer) => peer.name === id);
  if (self === undefined && start === 'found') return refuse('--peers', `has no entry for --id ${id}: it must list all initial trackers, including this one. To add a tracker to an existing cluster, use --join`);
  if (self !== undefined && values.advertise !== undefined && values.advertise !== self.url) return refuse('--advertise', `is ${values.advertise}, but --peers lists ${self.url} for ${id}`);
  const advertise = self?.url ?? values.advertise ?? toBaseUrl(listen);
  if (self === undefined && values.advertise === undefined && (isWildcard(listen.host) || listen.port === 0)) return refuse('--advertise', `is required: other machines cannot reach the tracker role at ${advertise}`);
  if (start === 'join' && values.restore !== undefined) return refuse('--restore', 'cannot be used with --join: a joining tracker gets its state from the other trackers');
  if (values.seeders === 'lost' && values.restore === undefined) return refuse('--seeders', 'requires --restore');
  const restore = values.restore === undefined ? {} : { restore: values.restore, ...(values.seeders === 'lost' ? { restoredSeeders: values.seeders } : {}), ...(values.keys === 'root' ? { restoredKeys: values.keys } : {}) };
  const chunks = values.chunks === 'local' ? { chunks: values.chunks } : {};
  const guards = { ...(values['unlock-file'] === undefined ? {} : { unlockFile: values['unlock-file'] }), ...(values['marker-file'] === undefined ? {} : { markerFile: values['marker-file'] }), ...(values['require-secret'] === true ? { requiresSecret: true as const } : {}) };
  const known = start === 'join' ? peers.filter((peer) => peer !== self) : peers;
  if (known.length === 0) return refuse('--peers', 'must list at least one other tracker of the cluster when --join is used');
  const sorted = [...known].sort((a, b) => (a.name < b.name ? -1 : 1)).map((peer) => ({ name: peer.name as NodeName, url: peer.url }));
  return { ok: true, value: { role: 'tracker', options: { id: id as NodeName, listen, advertise, peers: sorted, start, ...restore, ...chunks, ...guards, data: ownFolder('tracker', data, asked) } } };
}

function readSeeder(asked: Asked): ReadRole {
  const { given, env } = asked;
  const { values, problems } = readTable(seederTable, given, env, 'seeder-');
  const { id, trackers, data, zone } = values;
  if (problems.length > 0 || id === undefined || values.listen === undefined || trackers === undefined || data === undefined || zone === undefined) return { ok: false, problems };
  const place = ownPlace('seeder', { ...values, listen: values.listen }, asked);
  if ('ok' in place) return place;
  const { listen, advertise } = place;
  const options: SeederOptions = {
    id: id as NodeName, listen, trackers, zone, advertise,
    data: ownFolder('seeder', data, asked),
    ...(values.host === undefined ? {} : { host: values.host }),
    ...(values.capacity === undefined ? {} : { capacityBytes: values.capacity }),
  };
  return { ok: true, value: { role: 'seeder', options } };
}

function readFront(role: 'gateway' | 's3', asked: Asked): ReadRole {
  const { given, env } = asked;
  const { values, problems } = readTable({ ...s3Table, ...gatewayTable, data: roleTables[role].data }, given, env, `${role}-`);
  const { id, trackers } = values;
  if (problems.length > 0 || id === undefined || values.listen === undefined || trackers === undefined) return { ok: false, problems };
  const place = ownPlace(role, { ...values, listen: values.listen }, asked);
  if ('ok' in place) return place;
  const { data, certificate: chain, 'certificate-key': key, 'access-log': accessLog } = values;
  if ((chain === undefined) !== (key === undefined)) return refuse('--certificate', 'and --certificate-key must be used together');
  const options: GatewayOptions = {
    id: id as NodeName, ...place, trackers,
    ...(data === undefined ? {} : { data: ownFolder(role, data, asked) }),
    ...(chain === undefined || key === undefined ? {} : { certificate: { chain, key } }),
    ...(accessLog === undefined ? {} : { accessLog }),
    ...('public-url' in values && typeof values['public-url'] === 'string' ? { publicUrl: values['public-url'] } : {}),
  };
  if (role === 'gateway') return { ok: true, value: { role, options: { ...options, ...(values.serve === undefined ? {} : { serve: values.serve }) } } };
  return { ok: true, value: { role, options: { ...options, data: options.data ?? '', ...(values.domain === undefined ? {} : { domain: values.domain }) } } };
}

interface Place {
  readonly listen: HostPort;
  readonly advertise: string;
}

/** Where a role is: of the roles that share an address, the first has the port itself, the next one the next port. */
function ownPlace(role: RoleName, values: { readonly listen: HostPort; readonly advertise?: string | undefined }, { roles, given, env, tracker }: Asked): Place | ReadRole {
  const offsetOf = (option: string): number => (isOwn(role, option, given, env) ? 0 : roles.filter((each) => !isOwn(each, option, given, env)).indexOf(role));
  const { host, port } = values.listen;
  const listen = port === 0 ? values.listen : { host, port: port + offsetOf('listen') };
  if (listen.port > portMax) return refuse('--listen', `leaves no port for the ${role} role: ${listen.port} is out of range`);
  const isBesideTracker = values.advertise === undefined ? isWildcard(host) : values.advertise === tracker;
  if (isBesideTracker && tracker !== undefined && port !== 0) return { listen, advertise: tracker.replace(/\d+$/, String(listen.port)) };
  const advertise = values.advertise === undefined ? reachable(role, listen) : nextUrl(values.advertise, offsetOf('advertise'));
  if (advertise === undefined) return refuse('--advertise', `leaves no port for the ${role} role`);
  return typeof advertise === 'string' ? { listen, advertise } : advertise;
}

function nextUrl(url: string, offset: number): string | undefined {
  if (offset === 0) return url;
  const [, base = '', port = ''] = /^(.*):(\d+)$/.exec(url) ?? [];
  return parseBaseUrl(`${base}:${Number(port) + offset}`);
}

/** The URL of the address listened on, where others can use it. */
function reachable(role: RoleName, listen: HostPort): string | ReadRole {
  if (isWildcard(listen.host)) return refuse('--advertise', `is required: other machines cannot reach the ${role} role at ${toBaseUrl(listen)}`);
  return listen.port === 0 ? refuse('--advertise', 'is required when --listen uses port 0') : toBaseUrl(listen);
}

/**
 * Roles that share `--data` get a folder each below it; one given for this role alone is taken as it is. A variable for this role has that effect even
 * where `--data` wins over it: clusters have their data there.
 */
function ownFolder(role: RoleName, data: string, { roles, given, env }: Asked): string {
  const own = `${role}-data`;
  return roles.length === 1 || given.flags.has(own) || (env[envName(own)] ?? '') !== '' ? data : `${data.replace(/\/+$/, '')}/${role}`;
}

/** Whether the value of an option was given for this role alone: `--seeder-data`. As in `readTable`, any flag wins over the environment. */
function isOwn(role: RoleName, option: string, given: Arguments, env: Env): boolean {
  const own = `${role}-${option}`;
  return given.flags.has(own) || (!given.flags.has(option) && (env[envName(own)] ?? '') !== '');
}

function refuse(option: string, problem: string): ReadRole {
  return { ok: false, problems: [{ option, problem }] };
}

/** What two roles of one process cannot share. */
function conflicts(roles: readonly RoleOptions[]): OptionProblem[] {
  return roles.flatMap((first, at) => roles.slice(at + 1).flatMap((second) => conflictsOf(first, second)));
}

function conflictsOf(first: RoleOptions, second: RoleOptions): OptionProblem[] {
  const problems: OptionProblem[] = [];
  const cure = (name: string): string => `set --${first.role}-${name} and --${second.role}-${name}`;
  const { host, port } = first.options.listen;
  const other = second.options.listen;
  if (port !== 0 && port === other.port && (host === other.host || isWildcard(host) || isWildcard(other.host))) {
    problems.push({ option: '--listen', problem: `cannot use port ${port} for two roles; ${cure('listen')}` });
  }
  if ('data' in first.options && 'data' in second.options && first.options.data === second.options.data) problems.push({ option: '--data', problem: `cannot be the same directory for two roles; ${cure('data')}` });
  return problems;
}
