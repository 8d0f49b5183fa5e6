// Ports for tests whose processes come and go.

import { createServer } from 'node:net';

/** Below the range from which Linux gives ports to whoever connects: a port must still be free when its node comes back. `OFFSHORE_TEST_PORTS=21000-21999` names others. */
const [lowest = 10_000, highest = 32_000] = process.env['OFFSHORE_TEST_PORTS']?.split('-').map(Number) ?? [];
/** Trackers take +1…, the S3 role +100, seeders +101…, gateways +200…. */
const portsOfCluster = [1, 2, 3, 4, 5, 100, 101, 102, 103, 104, 105, 106, 107, 108, 200, 201, 202];

/** The first of `count` free ports in a row. */
export function freePorts(count: number): Promise<number> {
  return freeBase(Array.from({ length: count }, (_, i) => i));
}

/** For `cluster up --base-port`. */
export function freeBasePort(): Promise<number> {
  return freeBase(portsOfCluster);
}

async function freeBase(offsets: readonly number[]): Promise<number> {
  for (let attempt = 0; attempt < 50; attempt += 1) {
    const base = lowest + Math.floor(Math.random() * (highest - Math.max(...offsets) - lowest));
    const free = await Promise.all(offsets.map((offset) => isFree(base + offset)));
    if (free.every((each) => each)) return base;
  }
  throw new Error('no free ports');
}

function isFree(port: number): Promise<boolean> {
  return new Promise((settle) => {
    const server = createServer();
    server.once('error', () => settle(false));
    server.listen(port, '127.0.0.1', () => server.close(() => settle(true)));
  });
}
