// Every route of every role, called with every kind of credential, on a closed cluster of real processes. The rows come from the table of routes, so a new
// route is tried by itself. Bodies are no JSON and queries are missing: a caller that gets in is told so, and changes nothing.

import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mustExist } from '../../src/base/assert.ts';
import { headerNames } from '../../src/protocol/headers.ts';
import { type Party, pathTo, type Role, type Route, type RouteName, routes } from '../../src/protocol/routes.ts';
import { LiveCluster } from '../cluster/live-cluster.ts';
import { Person, rootOf } from './people.ts';
import {
  ask,
  certificateOf,
  homeMade,
  post,
  type RawAnswer,
  type RawRequest,
  type Shown,
  ticketsOf,
  withKey,
} from './raw-requests.ts';
import { keyString } from '../../src/model/access-strings.ts';
import { S3Secrets } from '../../src/roles/tracker/access/s3-secrets.ts';
import { addS3Key } from '../s3/s3-user.ts';

/** What each caller counts as. */
const callers = {
  'no credential': [],
  'no credential, over TLS': [],
  "root's key over HTTP": [],
  "root's id with a wrong secret": [],
  "another cluster's root": [],
  "another cluster's tracker": [],
  'an ended key': [],
  'a user who is off': [],
  "root's ticket for another node": [],
  "a stranger's certificate that says tracker": [],
  "a tracker's certificate that a seeder signed": [],
  'a link that a seeder shows': [],
  'a link without a gateway': [],
  'a user': ['user'],
  'another user': ['user'],
  'root with a key for one folder': ['user'],
  'an operator': ['user', 'operator'],
  root: ['user', 'operator', 'root'],
  'a key for metrics': ['metrics'],
  'a link': ['link'],
  'a seeder': ['seeder'],
  "a seeder's key in a certificate that says tracker": ['seeder'],
  'a gateway': ['gateway'],
  "a gateway's key in a certificate that says seeder": ['gateway'],
  'an S3 role': ['s3'],
  'an S3 role for a user': ['s3-user'],
  'an S3 role with a wrong proof': [],
  'an S3 role for a bucket that is not public': [],
  'a proof for S3 that a gateway shows': [],
  'a tracker': ['tracker'],
} as const satisfies Record<string, readonly Party[]>;
type CallerName = keyof typeof callers;

let cluster: LiveCluster;
let other: LiveCluster;
let shown: Record<CallerName, (role: Role) => Shown>;
let token = '';

const nodeOf = (role: Role): string => `${role}-1`;
const always = (credential: Shown) => () => credential;

async function makeLink(): Promise<void> {
  const request = { share: { kind: 'read', path: '/file' }, lastsMs: 3_600_000 };
  token = JSON.parse(
    (await post(cluster.url('tracker-1'), withKey(rootOf(cluster).credential), pathTo('makeShare'), request)).text,
  ).token;
}

/** A key at trackers, and its tickets at the other nodes. */
async function asClient(atTracker: () => Shown): Promise<(role: Role) => Shown> {
  const tickets = await ticketsOf(cluster.url('tracker-1'), atTracker());
  return (role) => (role === 'tracker' ? atTracker() : (tickets.get(nodeOf(role)) ?? {}));
}

test.before(async () => {
  [cluster, other] = await Promise.all([
    LiveCluster.up({ trackers: 1, seeders: 2, gateways: 1, s3: 1, capacity: '256M' }),
    LiveCluster.up({ trackers: 1, seeders: 1, capacity: '256M' }),
  ]);
  const root = rootOf(cluster);
  await root.script('config set chunks tls\necho text > offshore:/file\nmkdir /folder\ns3 add bucket');
  // Otherwise the nodes hear of the setting within half a minute.
  for (const verb of ['stop', 'start'] as const) await cluster.cluster(verb, 'gateway-1', 's3-1', 'seeder-1');
  const [alice, bob, olga, gone] = await Promise.all([
    Person.add(cluster, 'alice'),
    Person.add(cluster, 'bob'),
    Person.add(cluster, 'olga', '--group', 'operators'),
    Person.add(cluster, 'gone'),
  ]);
  const keyOf = ({ env }: Person) => mustExist(keyString.parse(env['OFFSHORE_KEY'] ?? ''), 'key add prints a key');
  const [ended, narrow] = [keyOf(await root.program()), keyOf(await root.program('--path', '/folder'))];
  const metrics = (await root.script(`key remove ${ended.id}\nuser off gone\nkey add --rights metrics`)).trim();
  await makeLink();
  const of = (node: string) => certificateOf(cluster, node);
  const [tracker, seeder, gateway] = [of('tracker-1'), of('seeder-2'), of('gateway-1')];
  const link = () => ({ headers: { [headerNames.link]: token } });
  const client = (person: Person) => asClient(always(withKey(person.credential)));
  const misdirected = await ticketsOf(cluster.url('tracker-1'), withKey(root.credential));
  const othersRoot = withKey(rootOf(other).credential);
  const othersTicket = mustExist((await ticketsOf(other.url('tracker-1'), othersRoot)).get('seeder-1'), 'a ticket');
  const asRoot = await client(root);
  const s3Key = await addS3Key(cluster, '--user', 'alice');
  const proof = (secret: string): string =>
    new S3Secrets({ secrets: undefined }).proofFor(s3Key.id, secret, Date.now());
  const byS3 = (credential: string, certificate = of('s3-1')): Shown => ({
    certificate,
    headers: { [headerNames.s3]: credential },
  });
  const atTrackers = (credential: Shown) => (role: Role) => (role === 'tracker' ? credential : {});
  const bucket = (await cluster.must(['stat', '-c', '%i', '/s3/bucket'])).stdout.trim();
  shown = {
    'an S3 role': always({ certificate: of('s3-1') }),
    'an S3 role for a user': await asClient(always(byS3(`caller 0 ${proof(s3Key.secret)}`))),
    'an S3 role with a wrong proof': atTrackers(byS3(`caller 0 ${proof('wrong')}`)),
    'an S3 role for a bucket that is not public': atTrackers(byS3(`owner ${bucket} -`)),
    'a proof for S3 that a gateway shows': atTrackers(byS3(`caller 0 ${proof(s3Key.secret)}`, gateway)),
    'no credential': always({ protocol: 'http' }),
    'no credential, over TLS': always({}),
    "root's key over HTTP": (role) => ({ ...asRoot(role), protocol: 'http' }),
    "root's id with a wrong secret": always(withKey({ id: root.credential.id, secret: alice.credential.secret })),
    "another cluster's root": (role) => (role === 'tracker' ? othersRoot : othersTicket),
    "another cluster's tracker": always({ certificate: certificateOf(other, 'tracker-1') }),
    'an ended key': always(withKey(ended)),
    'a user who is off': always(withKey(gone.credential)),
    "root's ticket for another node": always(mustExist(misdirected.get('seeder-2'), 'a ticket')),
    "a stranger's certificate that says tracker": always({ certificate: homeMade('tracker', 'tracker-1') }),
    "a tracker's certificate that a seeder signed": always({
      certificate: homeMade('tracker', 'tracker-1', { signer: seeder }),
    }),
    'a link that a seeder shows': (role) => (role === 'tracker' ? { ...link(), certificate: seeder } : link()),
    'a link without a gateway': link,
    'a user': await client(alice),
    'another user': await client(bob),
    'root with a key for one folder': await asClient(always(withKey(narrow))),
    'an operator': await client(olga),
    root: asRoot,
    'a key for metrics': always({ headers: { [headerNames.key]: `Bearer ${metrics}` } }),
    'a link': await asClient(() => ({ ...link(), certificate: gateway })),
    'a seeder': always({ certificate: seeder }),
    "a seeder's key in a certificate that says tracker": always({
      certificate: homeMade('tracker', 'tracker-1', { own: seeder.key }),
    }),
    'a gateway': always({ certificate: gateway }),
    "a gateway's key in a certificate that says seeder": always({
      certificate: homeMade('seeder', 'seeder-2', { own: gateway.key }),
    }),
    'a tracker': always({ certificate: tracker }),
  };
});

test.after(async () => {
  await Promise.all([cluster?.down(), other?.down()]);
});

const upgrades: Partial<Record<RouteName, string>> = { stream: 'offshore-raft/1', relays: 'offshore-relay/1' };

function requestFor(name: RouteName): RawRequest {
  const { method } = routes[name];
  const path = pathTo(name, { id: '1', class: 'copies=3', chunk: '0'.repeat(64), token }).replace('/*', '/file');
  const upgrade = upgrades[name];
  if (upgrade !== undefined) return { method, path, headers: { connection: 'Upgrade', upgrade } };
  const hasBody = method === 'POST' || method === 'PUT';
  return {
    method,
    path,
    ...(hasBody ? { headers: { [headerNames.contentType]: 'application/json' }, body: '{' } : {}),
  };
}

/** The gate's own refusals. A route that lets a caller in may still refuse what the caller asks for: relays that it did not invite, without a code. */
function isTurnedAway(name: RouteName, { status, headers, text }: RawAnswer): boolean {
  if (name === 'relays') return headers['x-offshore-code'] !== undefined;
  return (
    status === 401 || text.includes('link-over') || (status === 403 && !/may not write|travels by TLS only/.test(text))
  );
}

/** Some at once: a node waits a moment for a newer list before it refuses a credential. */
async function askAll(name: RouteName, role: Role): Promise<ReadonlyMap<CallerName, RawAnswer>> {
  const answers = new Map<CallerName, RawAnswer>();
  const waiting = Object.keys(callers) as CallerName[];
  const next = async (): Promise<void> => {
    for (let caller = waiting.shift(); caller !== undefined; caller = waiting.shift()) {
      const answer = await ask(cluster.url(nodeOf(role)), shown[caller](role), requestFor(name));
      answer.socket?.destroy();
      answers.set(caller, answer);
    }
  };
  await Promise.all(Array.from({ length: 12 }, next));
  if (name === 'revokeShares') await makeLink();
  return answers;
}

/** Returns one line for each caller whose response is wrong, so that a failure names them all. */
async function wrongResponses(name: RouteName, route: Route, role: Role): Promise<string[]> {
  const answers = await askAll(name, role);
  return (Object.entries(callers) as [CallerName, readonly Party[]][]).flatMap(([caller, parties]) => {
    // Seeders know no S3: its tickets are those of a link.
    const counted: readonly Party[] =
      role === 'tracker' ? parties : parties.map((each) => (each === 's3-user' ? 'link' : each));
    const isLetIn = route.who.includes('anyone') || counted.some((party) => route.who.includes(party));
    const answer = mustExist(answers.get(caller), 'each caller has sent a request');
    // A link for reading stores nothing, whichever caller shows it.
    const isUpload = name === 'sharedUpload' || name === 'sharedForm';
    const isRight = isUpload ? answer.status >= 400 : !isTurnedAway(name, answer) === isLetIn;
    if (isRight && !answer.text.includes('"code":"internal"')) return [];
    const expected = isLetIn && !isUpload ? 'admitted' : 'refused';
    return [`${role}: ${caller} must be ${expected}, and got ${answer.status} ${answer.text}`];
  });
}

for (const [name, route] of Object.entries(routes) as [RouteName, Route][]) {
  test(`${name} admits only ${route.who.join(', ')}`, async () => {
    const wrong: string[] = [];
    for (const role of route.roles) wrong.push(...(await wrongResponses(name, route, role)));
    assert.equal(wrong, []);
  });
}

const routesFor = (party: Party): string[] =>
  Object.entries(routes).flatMap(([name, { who }]) => ((who as readonly Party[]).includes(party) ? [name] : []));

test('callers without a credential reach only these routes', () => {
  const open = [
    'healthz',
    'readyz',
    'version',
    // Only the switch to frames: each frame passes the gate.
    'calls',
    'authority',
    'login',
    'joinNode',
    'shared',
    'sharedUpload',
    'sharedForm',
  ];
  assert.equal(routesFor('anyone'), open);
});

test('each route that leads to all files is for root alone', () => {
  const leading = [
    'beginBackup',
    'backupPage',
    'secret',
    'rotateSecret',
    'invite',
    'changeUser',
    'changeTrackers',
    'setAccess',
    'collectNow',
  ] as const;
  for (const name of leading) assert.equal(routes[name].who, ['root'], name);
  for (const name of ['secrets', 'snapshot', 'stream'] as const) assert.equal(routes[name].who, ['tracker'], name);
});

test('seeders, gateways and S3 roles reach no route that tells or changes names', () => {
  for (const party of ['seeder', 'gateway', 's3'] as const) {
    const named = [
      'batch',
      'node',
      'list',
      'find',
      'manifest',
      'manifests',
      'log',
      'versions',
      'removed',
      'watch',
      'contents',
    ];
    assert.equal(
      routesFor(party).filter((name) => named.includes(name)),
      [],
    );
  }
});

test('after all these requests the cluster works', async () => {
  assert.is((await cluster.must(['cat', '/file'])).stdout, 'text\n');
});

test.run();
