import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { readRoleOptions } from './role-options.ts';

const trackerFlags = ['--role=tracker', '--id=t1', '--listen=127.0.0.1:7001', '--peers=t2=http://h:2,t1=http://h:1', '--data=/d'];
const seederFlags = ['--role=seeder', '--id=s1', '--listen=127.0.0.1:7101', '--trackers=http://h:1', '--data=/s'];

function problemsOf(argv: readonly string[], env: Record<string, string> = {}): readonly string[] {
  const read = readRoleOptions(argv, env);
  return read.ok ? [] : read.problems.map(({ option, problem }) => `${option} ${problem}`);
}

test('a tracker takes its own address from --peers; peers are in order of name', () => {
  const read = readRoleOptions(trackerFlags, {});

  assert.equal(read, {
    ok: true,
    value: {
      logLevel: 'info',
      roles: [{ role: 'tracker', options: { id: 't1', listen: { host: '127.0.0.1', port: 7001 }, advertise: 'http://h:1', peers: [{ name: 't1', url: 'http://h:1' }, { name: 't2', url: 'http://h:2' }], start: 'found', data: '/d' } }],
    },
  });
});

test('a tracker that joins asks the others, and need not be listed itself', () => {
  const joining = ['--role=tracker', '--id=t4', '--listen=127.0.0.1:7004', '--data=/d', '--join'];
  const read = readRoleOptions([...joining, '--peers=t1=http://h:1,t4=http://h:4'], {});
  assert.ok(read.ok);
  assert.equal(read.value.roles[0]?.options, { id: 't4', listen: { host: '127.0.0.1', port: 7004 }, advertise: 'http://h:4', peers: [{ name: 't1', url: 'http://h:1' }], start: 'join', data: '/d' });
  const unlisted = readRoleOptions([...joining, '--peers=t1=http://h:1'], {});
  assert.is(unlisted.ok && unlisted.value.roles[0]?.options.advertise, 'http://127.0.0.1:7004');
  assert.match(problemsOf([...joining, '--peers=t4=http://h:4']).join(), 'must list at least one other tracker');
  assert.match(problemsOf([...joining, '--listen=:7004', '--peers=t1=http://h:1']).join(), '--advertise is required');
});

test('further host names are a list, of names only', () => {
  const read = readRoleOptions([...trackerFlags, '--allowed-hosts=a.example, b.example'], {});
  assert.equal(read.ok && read.value.allowedHosts, ['a.example', 'b.example']);
  assert.match(problemsOf([...trackerFlags, '--allowed-hosts=http://a.example']).join(), '--allowed-hosts: "http://a.example" must be a host name');
});

test('a seeder has defaults for what is not given', () => {
  const read = readRoleOptions([...seederFlags, '--capacity', '10G'], {});

  assert.equal(read, {
    ok: true,
    value: {
      logLevel: 'info',
      roles: [{ role: 'seeder', options: { id: 's1', listen: { host: '127.0.0.1', port: 7101 }, trackers: ['http://h:1'], zone: 'default', advertise: 'http://127.0.0.1:7101', data: '/s', capacityBytes: 10 * 1024 ** 3 } }],
    },
  });
});

test('a gateway needs no folder, and says by which address people reach it', () => {
  const flags = ['--role=gateway', '--id=g1', '--trackers=http://h:1'];
  const read = readRoleOptions([...flags, '--listen=127.0.0.1:7201'], {});
  assert.equal(read.ok && read.value.roles, [{ role: 'gateway', options: { id: 'g1', listen: { host: '127.0.0.1', port: 7201 }, advertise: 'http://127.0.0.1:7201', trackers: ['http://h:1'] } }]);
  assert.equal(problemsOf([...flags, '--listen=:7201']), ['--advertise is required: other machines cannot reach the gateway role at http://0.0.0.0:7201']);
  assert.match(problemsOf([...flags, '--listen=:1', '--zone=z']).join(), '--zone is not a valid option');
});

test('of three roles in one process every two are compared', () => {
  const common = ['--role=tracker,seeder,gateway', '--peers=t=http://h:1', '--trackers=http://h:1', '--data=/d', '--tracker-id=t', '--seeder-id=s', '--gateway-id=s'];
  const listens = ['--tracker-listen=127.0.0.1:1', '--seeder-listen=127.0.0.1:2', '--gateway-listen=127.0.0.1:1'];
  assert.equal(problemsOf([...common, ...listens]), ['--listen cannot use port 1 for two roles; set --tracker-listen and --gateway-listen']);
});

test('every option may come from the environment; a flag wins', () => {
  const env = { OFFSHORE_ROLE: 'seeder', OFFSHORE_ID: 'from-env', OFFSHORE_LISTEN: ':7101', OFFSHORE_ADVERTISE: 'http://h:9', OFFSHORE_TRACKERS: 'http://h:1', OFFSHORE_DATA: '/s', OFFSHORE_LOG_LEVEL: 'warn' };

  const read = readRoleOptions(['--id=from-flag'], env);

  assert.ok(read.ok);
  assert.is(read.value.logLevel, 'warn');
  assert.is(read.value.roles[0]?.options.id, 'from-flag');
  assert.equal(read.value.roles[0]?.options.listen, { host: '0.0.0.0', port: 7101 });
});

test('two roles share options, or have them apart by prefix', () => {
  const shared = ['--role=tracker,seeder', '--peers=t1=http://h:1', '--trackers=http://h:1', '--data=/d/'];
  const apart = ['--tracker-id=t1', '--seeder-id=s1', '--tracker-listen=127.0.0.1:1', '--seeder-listen=127.0.0.1:2'];

  const read = readRoleOptions([...shared, ...apart], {});

  assert.ok(read.ok);
  assert.equal(read.value.roles.map(({ role, options }) => `${role} ${options.id} ${options.listen.port} ${'data' in options ? options.data : ''}`), ['tracker t1 1 /d/tracker', 'seeder s1 2 /d/seeder']);
});

test('data stays where the first release put it, for a role with a variable of its own and a shared flag too', () => {
  const flags = ['--role=tracker,seeder', '--peers=t1=http://h:1', '--trackers=http://h:1', '--tracker-id=t1', '--seeder-id=s1', '--tracker-listen=127.0.0.1:1', '--seeder-listen=127.0.0.1:2'];

  const read = readRoleOptions([...flags, '--data=/d'], { OFFSHORE_TRACKER_DATA: '/t' });

  assert.equal(read.ok && read.value.roles.map(({ options }) => 'data' in options && options.data), ['/d', '/d/seeder']);
});

const machine = { OFFSHORE_ID: 'pc1', OFFSHORE_LISTEN: '10.0.0.1:7000', OFFSHORE_PEERS: 'pc2=http://10.0.0.2:7000,pc1=http://10.0.0.1:7000', OFFSHORE_DATA: '/d' };

function placesOf(argv: readonly string[], env: Readonly<Record<string, string>>): readonly string[] {
  const read = readRoleOptions(argv, env);
  return read.ok ? read.value.roles.map(({ role, options }) => `${role} ${options.id} ${options.listen.host}:${options.listen.port} ${options.advertise}`) : read.problems.map(({ option, problem }) => `${option} ${problem}`);
}

test('all roles of a machine have one name, one folder, one address with ports in a row, and the trackers of the tracker', () => {
  const read = readRoleOptions(['--role=gateway,seeder,tracker'], machine);

  assert.ok(read.ok);
  assert.equal(placesOf(['--role=gateway,seeder,tracker'], machine), [
    'tracker pc1 10.0.0.1:7000 http://10.0.0.1:7000', 'seeder pc1 10.0.0.1:7001 http://10.0.0.1:7001', 'gateway pc1 10.0.0.1:7002 http://10.0.0.1:7002',
  ]);
  assert.equal(read.value.roles.map(({ options }) => ('trackers' in options ? options.trackers : undefined)), [undefined, ['http://10.0.0.2:7000', 'http://10.0.0.1:7000'], ['http://10.0.0.2:7000', 'http://10.0.0.1:7000']]);
});

test('ports in a row are for the roles that share an address; one given for a role alone is taken as it is', () => {
  assert.equal(placesOf(['--role=seeder,gateway', '--trackers=http://h:1'], machine), ['seeder pc1 10.0.0.1:7000 http://10.0.0.1:7000', 'gateway pc1 10.0.0.1:7001 http://10.0.0.1:7001']);
  assert.equal(placesOf(['--role=tracker,seeder'], { ...machine, OFFSHORE_TRACKER_LISTEN: '10.0.0.1:7009' }), ['tracker pc1 10.0.0.1:7009 http://10.0.0.1:7000', 'seeder pc1 10.0.0.1:7000 http://10.0.0.1:7000']);
  assert.equal(placesOf(['--role=tracker,seeder', '--listen=:7000', '--advertise=http://10.0.0.1:7000'], machine), ['tracker pc1 0.0.0.0:7000 http://10.0.0.1:7000', 'seeder pc1 0.0.0.0:7001 http://10.0.0.1:7001']);
  assert.equal(placesOf(['--role=tracker,seeder', '--listen=:7000', '--advertise=http://10.0.0.1:7000', '--seeder-listen=:7101'], machine), ['tracker pc1 0.0.0.0:7000 http://10.0.0.1:7000', 'seeder pc1 0.0.0.0:7101 http://10.0.0.1:7101']);
  assert.equal(placesOf(['--role=tracker,seeder', '--listen=10.0.0.1:65535'], machine), ['--listen leaves no port for the seeder role: 65536 is out of range']);
});

test('a process that listens on every address is reached where its tracker is', () => {
  assert.equal(placesOf(['--role=tracker,seeder', '--listen=:7000'], machine), ['tracker pc1 0.0.0.0:7000 http://10.0.0.1:7000', 'seeder pc1 0.0.0.0:7001 http://10.0.0.1:7001']);
  assert.equal(placesOf(['--role=tracker,seeder', '--listen=:8000'], machine), ['--advertise is required: other machines cannot reach the seeder role at http://0.0.0.0:8001']);
});

test('a disk is asked for by its folder, and "none" asks for none', () => {
  const mountPointOf = (text: string): unknown => {
    const read = readRoleOptions([...seederFlags, `--mount-point=${text}`], {});
    return read.ok ? read.value.mountPoint : read.problems;
  };
  assert.is(mountPointOf('/disks/1'), '/disks/1');
  assert.is(mountPointOf('none'), undefined);
});

test('wrong peers are told once, not as missing trackers too', () => {
  assert.equal(placesOf(['--role=tracker,seeder', '--peers=10.0.0.1'], machine), ['--peers: "10.0.0.1" must be NAME=URL, such as tracker-1=http://127.0.0.1:7001']);
});

test('what is wrong is named', () => {
  const cases: readonly [readonly string[], string][] = [
    [trackerFlags.map((flag) => flag.replace('t1=http', 't3=http')), '--peers has no entry for --id t1: it must list all initial trackers, including this one'],
    [[...trackerFlags, '--advertise=http://h:5'], '--advertise is http://h:5, but --peers lists http://h:1 for t1'],
    [[...trackerFlags, '--peers=http://h:1'], '--peers: "http://h:1" must be NAME=URL, such as tracker-1=http://127.0.0.1:7001'],
    [[...trackerFlags, '--peers=t1=http://h:1,t1=http://h:2'], '--peers: "t1=http://h:2" must not repeat the name or URL of another tracker'],
    [[...trackerFlags, '--data'], '--data needs a value: DIR'],
    [[...trackerFlags, 'stray'], 'stray is not expected: options must begin with "--"'],
    [[...trackerFlags, '--log-level=loud'], '--log-level must be one of debug, info, warn, error, silent, not "loud"'],
    [[...seederFlags, '--listen=:7101'], '--advertise is required: other machines cannot reach the seeder role at http://0.0.0.0:7101'],
    [[...seederFlags, '--trackers=http://h:1,127.0.0.1:7001'], '--trackers: "127.0.0.1:7001" must begin with http://'],
    [[...seederFlags, '--trackers=http://h:1/path'], '--trackers: "http://h:1/path" must be a URL such as http://127.0.0.1:7001'],
    [[...seederFlags, '--capacity=lots'], '--capacity must be a size such as 500G, not "lots"'],
  ];
  for (const [argv, problem] of cases) assert.ok(problemsOf(argv).some((each) => each.startsWith(problem)), `${argv.join(' ')}: ${problemsOf(argv).join(' | ')}`);
});

test.run();
