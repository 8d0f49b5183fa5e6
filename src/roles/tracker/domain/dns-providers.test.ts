import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MockProviders } from '../../../../test/domain/mock-providers.ts';
import { reasonOf } from '../../../platform/outbound/connection-error.ts';
import { isChallengeVisible } from './dns-lookups.ts';
import { providerOf } from './dns-providers.ts';
import { type DomainServices, domainServices } from './services.ts';

const { signal } = new AbortController();

async function withMocks(run: (mocks: MockProviders, services: DomainServices) => Promise<void>): Promise<void> {
  const mocks = await new MockProviders().listen();
  const services = domainServices({ domainMocks: `${mocks.url},${mocks.url},${mocks.dns}`, isUnderTest: true });
  await run(mocks, services).finally(() => mocks.close());
}

for (const name of ['smith.dedyn.io', 'files.smith.dedyn.io', 'smith.duckdns.org']) {
  test(`${name} gets its address, the router's address, and a challenge that its name server shows`, () =>
    withMocks(async (mocks, services) => {
      const provider = providerOf({ name, token: mocks.token }, services);
      await provider.point({ address: '192.168.1.5', current: undefined }, signal);
      assert.is(mocks.addresses.get(name), '192.168.1.5');
      assert.is(await provider.point({ address: undefined, current: '192.168.1.5' }, signal), mocks.routerAddress);
      assert.is(mocks.addresses.get(name), mocks.routerAddress);

      mocks.lateQueries = 1;
      await provider.setChallenge('new', signal);
      const isVisible = (value: string): Promise<boolean> => isChallengeVisible({ name, value }, services);
      assert.equal([await isVisible('new'), await isVisible('new'), await isVisible('old')], [false, true, false]);
      await provider.setChallenge(undefined, signal);
      assert.is(mocks.texts.size, 0);
    }));

  test(`no error about ${name} contains the token, even if the provider repeats it`, () =>
    withMocks(async (mocks, services) => {
      const reason = (token: string) =>
        providerOf({ name, token }, services)
          .setChallenge('x', signal)
          .then(() => '', reasonOf);
      assert.match(await reason('another-token-0123456789'), /does not accept the token/);
      mocks.isFailing = true;
      assert.match(await reason(mocks.token), 'Account locked');
      assert.not.match(await reason(mocks.token), mocks.token);
    }));
}

test('deSEC, which limits updates, gets none while the router keeps its address', () =>
  withMocks(async (mocks, services) => {
    const provider = providerOf({ name: 'smith.dedyn.io', token: mocks.token }, services);
    await provider.point({ address: undefined, current: mocks.routerAddress }, signal);
    assert.is(mocks.addressUpdates, 0);
  }));

test('a test that lacks a mock gets an error, and never the address of a real service', () => {
  assert.throws(() => domainServices({ domainMocks: undefined, isUnderTest: true }), /must mock/);
  for (const domainMocks of ['', 'https://127.0.0.1:1', 'https://127.0.0.1:1,http://127.0.0.1:2'])
    assert.throws(() => domainServices({ domainMocks, isUnderTest: false }), /must mock/);
});

test.run();
