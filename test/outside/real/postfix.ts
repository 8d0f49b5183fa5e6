// An instance of Debian's Postfix on the loopback address. It has one mailbox, and cannot send mail anywhere.

import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { freePorts } from '../../support/free-ports.ts';

export async function startPostfix(tls: { readonly cert: Buffer; readonly key: Buffer }) {
  const [folder, port] = [mkdtempSync(`${tmpdir()}/postfix-`), await freePorts(1)];
  chmodSync(folder, 0o755);
  for (const name of ['config', 'queue', 'mail']) mkdirSync(`${folder}/${name}`);
  chmodSync(`${folder}/mail`, 0o777);
  writeFileSync(`${folder}/tls.pem`, Buffer.concat([tls.key, tls.cert]));
  const settings = {
    compatibility_level: '3.6',
    queue_directory: `${folder}/queue`,
    data_directory: `${folder}/data`,
    myhostname: 'mail.example.test',
    inet_interfaces: '127.0.0.1',
    inet_protocols: 'ipv4',
    mydestination: '',
    alias_maps: '',
    default_transport: 'error:only local delivery',
    relay_transport: 'error:only local delivery',
    smtpd_peername_lookup: 'no',
    smtpd_tls_chain_files: `${folder}/tls.pem`,
    smtpd_tls_security_level: 'encrypt',
    smtpd_helo_required: 'yes',
    smtpd_helo_restrictions: 'reject_invalid_helo_hostname, reject_non_fqdn_helo_hostname',
    virtual_mailbox_domains: 'example.test',
    virtual_mailbox_base: `${folder}/mail`,
    virtual_mailbox_maps: 'inline:{anna@example.test=anna}',
    virtual_uid_maps: 'static:65534',
    virtual_gid_maps: 'static:65534',
  };
  const services = [
    `127.0.0.1:${port} inet n - n - - smtpd`,
    'qmgr unix n - n 300 1 qmgr',
    'rewrite unix - - n - - trivial-rewrite',
    'cleanup unix n - n - 0 cleanup',
    'virtual unix - n n - - virtual',
    ...['tlsmgr', 'anvil', 'proxymap', 'error', 'bounce'].map(
      (name) => `${name} unix - - n - ${name === 'bounce' ? 0 : 1} ${name}`,
    ),
  ];
  const lines = Object.entries(settings).map((pair) => pair.join(' = '));
  writeFileSync(`${folder}/config/main.cf`, `${lines.join('\n')}\n`);
  writeFileSync(`${folder}/config/master.cf`, `${services.join('\n')}\n`);
  const postfix = (command: string) => execFileSync('/usr/sbin/postfix', ['-c', `${folder}/config`, command]);
  postfix('start');
  return {
    port,
    mailbox: () => (existsSync(`${folder}/mail/anna`) ? readFileSync(`${folder}/mail/anna`, 'utf8') : ''),
    [Symbol.dispose]() {
      postfix('stop');
      rmSync(folder, { recursive: true });
    },
  };
}
