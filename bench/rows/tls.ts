// Measures the cost of TLS by alternating the same transfers between two closed clusters, one of which sends chunks
// over TLS.

import type { Bench } from '../harness/bench.ts';
import { PairedRaces } from '../harness/paired-races.ts';
import type { Row } from './row.ts';

export const tls: Row = {
  name: 'tls',
  about: 'upload and download of large and small files with chunks=tls; reference: a cluster with chunks=local',
  packages: [],
  async run(bench: Bench) {
    const races = new PairedRaces({ ours: 'chunks=tls', reference: 'chunks=local' }, bench);
    return races.run({}, async ({ ours }) => {
      await ours.command('config', 'set', 'chunks', 'tls');
      await races.transfers();
    });
  },
};
