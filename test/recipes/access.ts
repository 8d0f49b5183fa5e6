// The recipes for users, keys and the secret, and for a gateway behind nginx and Caddy, which terminate TLS.
// The spare machine is the user's laptop and the proxy.

import { pathOfProgram } from '../support/installed.ts';
import { checkCluster } from './cluster.ts';
import type { Site } from './site.ts';

export async function users(site: Site): Promise<void> {
  const {
    spare: laptop,
    servers: [, tracker],
  } = site;
  await site.block('save-secret');
  const [addUser, login, mkdir, addKey] = site.manual.block('people');
  await site.run(login, { on: laptop, input: await site.run(addUser) });
  await site.run(mkdir, { on: laptop });
  await site.write('backup.key', await site.run(addKey, { on: laptop }), laptop);
  await site.shell(
    `chmod 600 backup.key; export OFFSHORE_KEY_FILE=backup.key
echo data | offshore put - /home/alice/backups/file
offshore cat /home/alice/backups/file && exit 1 || test $? = 6`,
    laptop,
  );
  await site.block('team');
  await site.shell(`offshore touch /team/file; test "$(offshore stat -c '%G %a' /team/file)" = 'staff 664'`, laptop);

  await site.inline('offshore config local set tracker URL,…', {
    on: tracker,
    fill: { 'URL,…': 'http://10.0.0.1:7000' },
  });
  await site.inline('offshore login --data DIRECTORY', {
    on: tracker,
    fill: { DIRECTORY: '/var/lib/offshore/tracker' },
  });
  await site.shell('test $(offshore whoami) = root', tracker);

  await site.inline('secret rotate');
  await site.shell('offshore ls /team', laptop);
  await site.inline('secret rotate --stolen', { input: 'y' });
  await site.shell('! offshore ls /team', laptop);
  await checkCluster(site);
}

export async function gateway(site: Site): Promise<void> {
  const link = await site.inline('offshore share', { fill: { share: 'share /photos/sample' } });
  await site.shell(`curl -sSf '${link}' | cmp - sample`);
  await site.inline('share --list');
  await site.inline('share --revoke-all', { input: 'y' });
  await site.shell(`! curl -sf -o /dev/null '${link}'`);

  const login = await site.shell(`offshore key add dav --webdav --json | jq -r '.id + ":" + .secret'`);
  await site.run(site.manual.block('gateway')[2]);
  await checkProxy(site, new URL('https://files.example.org/'), login);
  await checkCaddy(site, new URL('https://files.example.org/'), login);
  await site.inline('offshore config set gateway https://example.org/files');
  await checkProxy(site, new URL('https://example.org/files/'), login);
  await site.inline('offshore config set console-http on');
}

async function checkProxy(site: Site, base: URL, login: string): Promise<void> {
  const configuration = site.manual.block('proxy');
  const nginx = pathOfProgram('nginx');
  if (nginx === undefined) return site.manual.skip(configuration, 'nginx is not installed');
  for (const recipe of configuration) {
    await site.write(
      'nginx.conf',
      `user root; pid /root/nginx.pid; events {}
http { access_log off; server {
  listen 443 ssl; ssl_certificate /root/proxy.pem; ssl_certificate_key /root/proxy.key;
  ${recipe.text.replace('location /', `location ${base.pathname}`)}
} }`,
      site.spare,
    );
    const certificate = await site.shell(
      `mkdir -p /var/lib/nginx
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=${base.host} -keyout proxy.key -out proxy.pem
${nginx} -c /root/nginx.conf -e /var/log/offshore-nginx.log; cat proxy.pem`,
      site.spare,
    );
    await useProxy(site, { base, login, certificate });
    await site.stop('nginx', site.spare);
    site.manual.passed.add(recipe);
  }
}

async function checkCaddy(site: Site, base: URL, login: string): Promise<void> {
  const configuration = site.manual.block('caddy');
  if (pathOfProgram('caddy') === undefined) return site.manual.skip(configuration, 'caddy is not installed');
  for (const recipe of configuration) {
    // No public authority is reachable here, so Caddy uses its own.
    await site.write('Caddyfile', `{\nlocal_certs\nskip_install_trust\n}\n${recipe.text}`, site.spare);
    await site.shell('setsid caddy run &>> /var/log/offshore-caddy.log & echo $! > caddy.pid', site.spare);
    const certificate = await site.until('cat .local/share/caddy/pki/authorities/local/root.crt', site.spare);
    await useProxy(site, { base, login, certificate });
    await site.stop('caddy', site.spare);
    site.manual.passed.add(recipe);
  }
}

/** Uploads by WebDAV, downloads by a link, and logs in to the console. */
async function useProxy(
  site: Site,
  { base, login, certificate }: { readonly base: URL; readonly login: string; readonly certificate: string },
): Promise<void> {
  await site.write('proxy.pem', certificate);
  const curl = `curl -sS --fail-with-body --cacert proxy.pem --resolve ${base.host}:443:10.0.0.4`;
  await site.until(`${curl} -u ${login} -T sample ${base.href}dav/${base.host}`);
  await site.shell(`${curl} "$(offshore share /${base.host} | grep -F ${base.href})" | cmp - sample; ${curl} -L ${base.href}
${curl} -c cookies -H 'Origin: ${base.origin}' -d "$(offshore console | cut -d# -f2)" ${base.href}api/login
${curl} -b cookies ${base.href}files/${base.host} | cmp - sample`);
}
