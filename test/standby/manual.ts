// Runs the commands of docs/standby.md on a machine with a simulated systemd: as an ordinary user, and as a service.

import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import * as assert from 'uvu/assert';
import { executable } from '../cluster/live-cluster.ts';
import { Machine } from '../three-pcs/home-network.ts';

export async function followManual(directory: string): Promise<string> {
  const page = readFileSync('docs/standby.md', 'utf8');
  const blocks = Object.fromEntries(
    [...page.matchAll(/```sh (\w+)\n([^`]*)\n```/g)].map(([, name, text]) => [name, text]),
  );
  const quoted = (start: string): string =>
    new RegExp(`\`(?:sudo )?(offshore ${start}[^\`]*)\``).exec(page)?.[1] ?? 'false';
  const machine = new Machine('cellar', '10.77.9.2', directory);
  const variables = 'set -e; export TARGET=/mnt/backup OFFSHORE_SECRET_FILE=/mnt/secret';
  const asUser = (script: string) =>
    machine.must(`runuser -u anna -- env HOME=/home/anna bash <<'END'\ncd; ${variables}\n${script}\nEND`);
  const until = (text: string, log: string): string => `until grep -qs '${text}' ${log}; do sleep 0.2; done`;
  await machine.powerOn();
  try {
    await machine.must(`cp -r ${dirname(executable)} /opt/offshore; ln -s /opt/offshore/offshore /usr/local/bin/offshore
      useradd -m anna; chown anna /mnt`);
    await asUser(`offshore serve first --base-port 8000 --capacity 256M > first.log 2>&1 & ${until('is running', 'first.log')}
      export OFFSHORE_TRACKER=http://10.77.9.2:8001
      offshore secret show > /mnt/secret; offshore secret check < /mnt/secret
      seq 100000 | offshore put - /numbers
      offshore backup add usb $TARGET; offshore backup now; kill %1; wait; rm -r first .config; cp -r $TARGET /mnt/copy`);

    const text =
      await asUser(`${blocks['start']} --capacity 256M > standby.log 2>&1 & ${until('Ready to', 'standby.log')}
      ${blocks['check']}
      echo y | ${blocks['promote']} --force
      export OFFSHORE_TRACKER=http://10.77.9.2:7001
      offshore tail -n 1 /numbers; ${quoted('key ls')}; ${quoted('share')}; kill %1; wait`);
    assert.match(text, /It proved .*is now the cluster, at 10.77.9.2.*100000\n/s);

    await machine.must(`${variables}; TARGET=/mnt/copy; mkdir -p /run/systemd/system; useradd -r offshore; chown -R offshore $TARGET
      ${quoted('service add')} --capacity 256M; ${until('Ready to', '/var/log/offshore-serve.log')}`);
    await machine.powerOff();
    await machine.powerOn();
    const service = await machine.must(`set -e; until offshore standby update /srv/offshore; do sleep 0.5; done
      offshore standby promote /srv/offshore --force --yes
      systemctl restart offshore-serve; until offshore login --data /srv/offshore/tracker --tracker http://10.77.9.2:7001; do sleep 0.5; done
      until offshore tail -n 1 /numbers; do sleep 0.5; done; offshore backup now`);
    assert.match(service, /is now the cluster.*100000\n.*is complete/s);
    return 'its commands work for an ordinary user, and for a service that is restarted before and after its promotion';
  } finally {
    await machine.powerOff();
  }
}
