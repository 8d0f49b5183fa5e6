import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { pause } from '../cluster/live-cluster.ts';
import { MockInternet } from '../domain/mock-internet.ts';
import { servedCertificate } from '../domain/served-certificate.ts';
import { freeBasePort } from '../support/free-ports.ts';
import { requireProgram } from '../support/skip.ts';
import { withTempFolder } from '../support/temp-folder.ts';
import { Sites } from './sites.ts';

const name = 'smith.dedyn.io';

test('a domain stays with the first site until the promotion, and then moves with its certificate', () =>
  withTempFolder(async (folder) => {
    requireProgram('pebble');
    const [internet, basePort] = [await MockInternet.start(), await freeBasePort()];
    await using _ = { [Symbol.asyncDispose]: () => internet.close() };
    const [first, second] = [{ address: '127.0.0.2' }, { address: '127.0.0.3' }];
    const target = { url: `${folder}/backup`, env: {} };
    await using sites = new Sites({ folder, basePort, first, second, disks: 3, target, env: internet.variables });
    await sites.startFirst();
    await sites.first.must(`domain set ${name}`, { stdin: `${internet.providers.token}\n` });
    await sites.change(2000);
    await sites.addTarget();
    await sites.backUp();
    await sites.startStandby().says(/Ready to take over/);
    assert.is(internet.providers.addresses.get(name), first.address);

    await sites.first.server?.kill();
    await sites.second.must(`standby promote ${sites.second.home} --yes --force`);

    const served = () =>
      servedCertificate({ host: second.address, port: basePort + 200, servername: name, ca: internet.root });
    while (internet.providers.addresses.get(name) !== second.address || !(await served()).isTrusted) await pause(100);
    assert.is(internet.orders, 1);
    assert.match(await sites.second.must('share /files/edited'), `https://${name}:${basePort + 200}/`);
  }));

test.run();
