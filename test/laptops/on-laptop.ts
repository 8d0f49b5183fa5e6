// The jobs that the proof runs as the laptop's user, in a process of their own.

import { existsSync, writeFileSync } from 'node:fs';
import { connect, type TLSSocket } from 'node:tls';
import { createWebSocketStream, WebSocket } from 'ws';
import { mustExist } from '../../src/base/assert.ts';
import type { RemoteFiles } from '../../src/client/remote-files.ts';
import { openClient } from '../../src/library/open-client.ts';
import { userKeyStore } from '../../src/roles/shell/find-key.ts';
import { collect, mustRun } from '../contract/file-outcomes.ts';
import { remoteFilesContract } from '../contract/remote-files.ts';
import { runSeed } from '../mount-files/run-seed.ts';
import { processClient } from '../support/process-client.ts';

const { signal } = new AbortController();

export const jobs: Readonly<Record<string, (args: readonly string[]) => Promise<void>>> = {
  /** Requires root's key, because the contract changes owners. */
  contract: async () => {
    const { credential } = mustExist(userKeyStore(process.env).all()[0], 'the user has logged in');
    const empty = async (files: RemoteFiles): Promise<void> => {
      for (const { name } of await collect(files.list('/', signal)))
        await mustRun(files, { kind: 'remove', path: `/${name}`, what: 'tree' });
    };
    // The contract assumes small chunks.
    const connect = () => processClient(credential.trackers, { chunkBytes: 65_536 });
    const first = connect();
    await empty(first.files).finally(() => first.close());
    remoteFilesContract('through a tunnel', () => {
      const { files } = connect();
      return { files, drive: (promise) => promise.finally(() => empty(files)) };
    });
  },

  'mount-files': async ([seed]) => {
    const client = await openClient({}, signal);
    await runSeed(Number(seed), 120, { mounted: 'mnt', local: 'local', remote: client.files });
    await client.close();
  },

  /** Holds all the tunnels that it gets, and replaces those that are closed, until the file `stop` exists. */
  stranger: async ([url, kind, addresses]) => {
    const counts = { opened: 0, closed: 0, refused: 0 };
    const hold = (at: number): Promise<void> =>
      new Promise((resolve) => {
        const host = at % Number(addresses);
        const localAddress = `198.18.${Math.floor(host / 250)}.${1 + (host % 250)}`;
        const outer = new WebSocket(`${url}/tunnel?to=tracker`, { localAddress, rejectUnauthorized: false });
        let inner: TLSSocket | undefined;
        let timer: NodeJS.Timeout | undefined;
        outer.on('error', () => (counts.refused += 1));
        outer.once('open', () => {
          counts.opened += 1;
          if (kind === 'silent') return resolve();
          inner = connect({ socket: createWebSocketStream(outer), rejectUnauthorized: false }, resolve);
          const ask = () => inner?.write('GET /version HTTP/1.1\r\nHost: a\r\n\r\n');
          inner.on('error', () => undefined).resume();
          ask();
          timer = setInterval(ask, 30_000);
        });
        outer.once('close', () => {
          counts.closed += 1;
          clearInterval(timer);
          resolve();
        });
      });
    let next = 0;
    const open = async (): Promise<void> => {
      while (!existsSync('stop')) {
        await hold(next++);
        if (counts.opened >= 2100 && !existsSync('full')) writeFileSync('full', '');
      }
    };
    await Promise.all(Array.from({ length: 8 }, open));
    process.stdout.write(JSON.stringify(counts), () => process.exit(0));
  },
};
