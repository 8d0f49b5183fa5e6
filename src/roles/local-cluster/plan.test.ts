import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOffshoreError } from '../../base/errors.ts';
import { readRoleOptions } from '../../config/core/role-options.ts';
import { argumentsOf, defaultShape, planLaterNode, planNodes, settleShape, urlsOf, type PlannedNode, type StartMode } from './plan.ts';

function messageOf(run: () => unknown): string {
  try {
    run();
    return 'ok';
  } catch (error) {
    return isOffshoreError(error, 'bad-option') ? error.message : String(error);
  }
}

test('trackers listen above the base port, seeders a hundred further, gateways two hundred', () => {
  const nodes = planNodes({ basePort: 7000, trackers: 3, seeders: 2, gateways: 1 }, '/d');

  assert.equal(nodes.map(({ name, url }) => `${name} ${url}`), [
    'tracker-1 http://127.0.0.1:7001', 'tracker-2 http://127.0.0.1:7002', 'tracker-3 http://127.0.0.1:7003',
    'seeder-1 http://127.0.0.1:7101', 'seeder-2 http://127.0.0.1:7102', 'gateway-1 http://127.0.0.1:7201',
  ]);
});

test('the gateway of a cluster by default leaves the ports of a cluster 200 further free', () => {
  const ports = (basePort: number): readonly number[] => planNodes({ ...defaultShape, basePort }, '/d', 'by-default').map(({ port }) => port);
  assert.equal(ports(7000).filter((port) => ports(7200).includes(port)), []);
  assert.is(Math.max(...ports(65_335)), 65_535);
  assert.is(messageOf(() => settleShape(undefined, { basePort: 65_335 })), 'ok');
});

test('the arguments of every node are ones that roles take', () => {
  const nodes = planNodes(defaultShape, '/d');

  for (const node of nodes) {
    const read = readRoleOptions(argumentsOf(node, nodes, undefined, node.role === 's3' ? 'with-keys' : 'keyless'), {});
    assert.ok(read.ok, node.name);
    assert.is(read.value.roles[0]?.options.advertise, node.url);
    const { options } = read.value.roles[0] ?? {};
    assert.is(options !== undefined && 'data' in options ? options.data : 'none', node.role === 'gateway' ? 'none' : `/d/${node.name}`);
  }
});

test('a tracker that joins asks the others, and those that founded the cluster never list it', () => {
  const later = planLaterNode('tracker-4', defaultShape, '/d');
  const nodes = [...planNodes(defaultShape, '/d'), later];
  const optionsOf = (node: PlannedNode, how?: StartMode): unknown => {
    const read = readRoleOptions(argumentsOf(node, nodes, how), {});
    const options = read.ok ? read.value.roles[0]?.options : undefined;
    return options !== undefined && 'peers' in options ? [options.peers.map(({ name }) => name).join(), options.start, options.restore] : read;
  };

  assert.equal(optionsOf(later), ['tracker-1,tracker-2,tracker-3', 'join', undefined]);
  const second = nodes[1] as PlannedNode;
  assert.equal(optionsOf(second), ['tracker-1,tracker-2,tracker-3', 'found', undefined]);
  assert.equal(optionsOf(second, { kind: 'join' }), ['tracker-1,tracker-3,tracker-4', 'join', undefined]);
  assert.equal(optionsOf(second, { kind: 'restore', file: '/b' }), ['tracker-1,tracker-2,tracker-3', 'found', '/b']);
  assert.equal(urlsOf([...nodes, { ...second, fate: 'gone' }]).length, 4);
  assert.equal(planLaterNode('seeder-2', defaultShape, '/d'), nodes.find((node) => node.name === 'seeder-2'), 'a seeder is as it was planned');
  for (const name of ['seeder-0', 'tracker-0', 'tracker-100', 'x']) assert.match(messageOf(() => planLaterNode(name, defaultShape, '/d')), '--join requires a name of the form tracker-N');
});

test('a capacity is for seeders alone', () => {
  const nodes = planNodes({ ...defaultShape, capacityBytes: 300_000_000 }, '/d');
  assert.equal(nodes.map((node) => argumentsOf(node, nodes).filter((each) => each.startsWith('--capacity'))), [[], [], [], ...[1, 2, 3].map(() => ['--capacity=300000000']), [], []]);
});

test('no log lies in a data folder: an empty one means a new node', () => {
  for (const node of planNodes(defaultShape, '/d')) assert.not(node.log.startsWith(`${node.data}/`));
});

test('a cluster keeps its trackers and ports; seeders may be added', () => {
  const shape = { basePort: 8000, trackers: 1, seeders: 2 };

  assert.equal(settleShape(undefined, {}), defaultShape);
  assert.equal(settleShape(shape, { seeders: 4, gateways: 2 }), { ...shape, seeders: 4, gateways: 2, s3: 1 });
  assert.match(messageOf(() => settleShape(shape, { seeders: 1 })), '--seeders is 2 for this cluster');
  assert.match(messageOf(() => settleShape(shape, { trackers: 3 })), '--trackers is 1 for this cluster');
  assert.match(messageOf(() => settleShape(shape, { basePort: 7000 })), '--base-port is 8000 for this cluster');
  assert.match(messageOf(() => settleShape(undefined, { basePort: 65_500 })), '--base-port is too high');
});

test('a cluster has a gateway unless somebody left it out, one from before there were gateways too', () => {
  const older = { basePort: 8000, trackers: 1, seeders: 2, s3: 0 };

  assert.equal(settleShape(older, {}), { ...older, gateways: 1 });
  assert.equal(settleShape({ ...older, gateways: 0 }, {}), { ...older, gateways: 0 });
  assert.equal(settleShape({ ...older, gateways: 2 }, { gateways: 0 }), { ...older, gateways: 0 });
});

test.run();
