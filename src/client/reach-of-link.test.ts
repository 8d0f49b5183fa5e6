import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { reachOfLink } from './reach-of-link.ts';

const hosts = {
  machine: ['127.0.0.1', '127.8.0.1', 'localhost', 'a.LOCALHOST', '[::1]', '0.0.0.0', '[::ffff:127.0.0.1]'],
  network: [
    ...['10.0.0.1', '172.16.0.1', '172.31.9.9', '192.168.1.20', '169.254.1.1', '100.64.0.1', '100.127.0.1'],
    ...['[fe80::1]', '[FD12:3456::1]', 'nas', 'nas.local', 'nas.local.', 'nas.home.arpa', 'nas.lan'],
  ],
  anywhere: ['172.15.0.1', '172.32.0.1', '100.128.0.1', '192.0.2.1', '[2001:db8::1]', '[fd::1]', '10.example.org'],
};

test('an address or a local name decides the reach of a link without a lookup', async () => {
  const lookUp = (host: string): never => assert.unreachable(`looked up ${host}`) as never;
  for (const [reach, all] of Object.entries(hosts))
    for (const host of all) assert.is(await reachOfLink(`https://${host}:7200/shared/x`, lookUp), reach, host);
});

test('a name works only at home if it resolves, and only to private addresses', async () => {
  const reachWith = (...addresses: string[]) => reachOfLink('https://smith.dedyn.io/', async () => addresses);

  assert.is(await reachWith('192.168.1.20', 'fd00::20'), 'network');
  assert.is(await reachWith('192.168.1.20', '2001:db8::20'), 'anywhere');
  assert.is(await reachWith(), 'anywhere');
});

test.run();
