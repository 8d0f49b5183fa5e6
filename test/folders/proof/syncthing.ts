// Syncthing on both laptops, connected directly, with discovery, relays, reports and upgrades switched off.

import { pause } from '../../cluster/live-cluster.ts';
import { isAlive, type Laptop, secondsUntil } from './home.ts';

const api = (laptop: Laptop, path: string, options = ''): Promise<string> =>
  laptop.sh(`curl -s -H 'X-API-Key: key' ${options} http://127.0.0.1:8384/rest/${path} || true`);

/** The first laptop's folder is paused until `begin`. */
export async function startSyncthing(
  laptops: readonly [Laptop, Laptop],
): Promise<AsyncDisposable & { begin(): Promise<unknown> }> {
  const generate =
    'rm -rf st; syncthing generate --home st --no-default-folder > /dev/null; syncthing serve --home st --device-id';
  const ids = await Promise.all(laptops.map(async (laptop) => (await laptop.sh(generate)).trim()));
  const off = [
    'globalAnnounceEnabled',
    'localAnnounceEnabled',
    'relaysEnabled',
    'natEnabled',
    'crashReportingEnabled',
    'startBrowser',
    'setLowPriority',
  ];
  const pids: number[] = [];
  for (const laptop of [...laptops].reverse()) {
    const CONFIG = `<configuration version="36">
<folder id="f" path="${laptop.top}" type="sendreceive" rescanIntervalS="3600" fsWatcherEnabled="true" fsWatcherDelayS="10">
${ids.map((id) => `<device id="${id}"/>`).join('')}<paused>${laptop === laptops[0]}</paused></folder>
${ids.map((id, at) => `<device id="${id}"><address>tcp://${laptops[at]?.address}:22000</address></device>`).join('')}
<gui enabled="true"><address>127.0.0.1:8384</address><apikey>key</apikey></gui>
<options><listenAddress>tcp://${laptop.address}:22000</listenAddress>${off.map((name) => `<${name}>false</${name}>`).join('')}
<urAccepted>-1</urAccepted><autoUpgradeIntervalH>0</autoUpgradeIntervalH><reconnectionIntervalS>5</reconnectionIntervalS><stunKeepaliveStartS>0</stunKeepaliveStartS></options>
</configuration>`;
    const start =
      'mkdir -p Documents/.stfolder; echo "$CONFIG" > st/config.xml; STMONITORED=1 syncthing serve --home st --no-browser --no-upgrade > st.log 2>&1 & echo $!';
    pids.push(Number(await laptop.sh(start, { CONFIG })));
  }
  await secondsUntil("Syncthing's connection", async () =>
    /"connected": true/.test(await api(laptops[0], 'system/connections')),
  );
  await pause(2000);
  return {
    begin: () => api(laptops[0], 'config/folders/f', `-X PATCH -d '{"paused":false}'`),
    async [Symbol.asyncDispose]() {
      for (const pid of pids) process.kill(pid, 'SIGKILL');
      await secondsUntil("Syncthing's end", () => !pids.some(isAlive));
    },
  };
}
