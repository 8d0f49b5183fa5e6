// The commands that inspect a cluster, and a real Prometheus that scrapes it with the page's configuration, before and
// after a rotation of the secret.

import { pathOfProgram } from '../support/installed.ts';
import type { Site } from './site.ts';

const inspections = [
  'offshore status',
  'offshore repair',
  'offshore events',
  'offshore doctor',
  'logs --level warn',
  'metrics',
  'node ls',
  'log --admin',
  'offshore scrub pace',
  'offshore scrub start',
  'offshore scrub status',
  'fsck --verify',
];

export async function monitoring(site: Site): Promise<void> {
  await site.block('events');
  for (const command of inspections) await site.inline(command);
  for (const command of ['offshore health --url URL', 'offshore health --live --url URL'])
    await site.inline(command, { on: site.spare, fill: { URL: 'http://10.0.0.1:7101' } });
  await site.shell('mkdir -p /etc/prometheus; id prometheus || useradd --system prometheus');
  await site.block('metrics-key');
  await site.block('metrics-files');

  const configuration = site.manual.block('prometheus');
  const prometheus = pathOfProgram('prometheus');
  if (prometheus === undefined) return site.manual.skip(configuration, 'prometheus is not installed');
  for (const recipe of configuration) {
    await site.write('/etc/prometheus/prometheus.yml', `global: { scrape_interval: 3s }\n${recipe.text}`);
    await scrape(site, prometheus);
    await site.inline('secret rotate');
    await site.run(site.manual.block('metrics-key')[1]);
    await site.block('metrics-files');
    await scrape(site, prometheus);
    site.manual.passed.add(recipe);
  }
}

async function scrape(site: Site, prometheus: string): Promise<void> {
  await site.shell(`setpriv --reuid=prometheus --regid=prometheus --clear-groups ${prometheus} \
--config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/tmp/prometheus-$$ --web.listen-address=127.0.0.1:9090 \
&> /var/log/offshore-prometheus.log & echo $! > prometheus.pid`);
  const api = 'curl -sf http://127.0.0.1:9090/api/v1';
  await site.until(
    `${api}/targets | jq -e '.data.activeTargets | map(.lastError), length > 0 and all(.health == "up")'`,
  );
  for (const { text: metric } of site.manual.inlineMatching(/^offshore_\w+$/))
    await site.until(`${api}/query?query=${metric} | jq -e '.data.result | length > 0'`);
  await site.stop('prometheus', site.admin);
}
