// Planted bugs in the paths that save time: local calls, prewritten files, and bodies in the log.

import type { PlantedBug } from '../planted-bug.ts';

export const shortPathBugs: readonly PlantedBug[] = [
  {
    id: 'local-seeder-holds-the-senders-buffer',
    what: 'A local seeder keeps the buffer of its caller, which reuses it.',
    file: 'src/platform/calls/local-calls.ts',
    find: 'return copyOf(body, into);',
    replace: 'return body[0] ?? copyOf(body, into);',
    detectors: ['src/platform/calls/local-calls.test.ts'],
  },
  {
    id: 'earlier-generation-is-replayed',
    what: 'The records of an earlier generation of a prewritten file are taken for new ones.',
    file: 'src/storage/kv/prewritten-records.ts',
    find: 'number < newest || ',
    replace: '',
    detectors: ['src/storage/kv/kv-prewritten.test.ts'],
  },
  {
    id: 'body-leaves-before-its-bundle-is-durable',
    what: 'A body is dropped from the state although no seeder has stored its bundle.',
    file: 'src/roles/tracker/journal/replay-chunks.ts',
    find: 'await this.#trySeeders(chunk, signal, (seeder) => sendToSeeder(seeder, request, this.#deps, signal));',
    replace:
      'this.#trySeeders(chunk, signal, (seeder) => sendToSeeder(seeder, request, this.#deps, signal)).catch(() => {});',
    detectors: ['src/roles/tracker/logged/body-mover.test.ts'],
  },
];
