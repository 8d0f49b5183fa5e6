// Mistakes in encryption at rest.

import type { PlantedBug } from '../planted-bug.ts';

const records = 'src/storage/chunks/encoding/body-codec';

export const encryptionBugs: readonly PlantedBug[] = [
  {
    id: 'blocks-share-a-nonce',
    what: 'All blocks of a record are encrypted with the same nonce.',
    file: 'src/storage/chunks/encoding/block-cipher.ts',
    find: 'vectors[block]',
    replace: 'vectors[0]',
    detectors: [`${records}.test.ts`],
  },
  {
    id: 'records-share-a-salt',
    what: 'All records have the same key, so their nonces repeat.',
    file: `${records}.ts`,
    find: 'randomBytes(16)',
    replace: 'Buffer.alloc(16)',
    detectors: [`${records}.test.ts`],
  },
  {
    id: 'values-share-a-nonce',
    what: "A tracker's values are encrypted with the same nonce.",
    file: 'src/storage/encryption/encrypted-kv.ts',
    find: 'this.#counter += 1;',
    replace: '',
    detectors: ['src/storage/encryption/encrypted-kv.test.ts'],
  },
  {
    id: 'record-in-clear',
    what: 'A put that began before the key was set is written unencrypted.',
    file: `${records}.ts`,
    find: 'stored.fields.encoding?.cipher?.keyId !== this.#format.key?.id',
    replace: 'false',
    detectors: [`${records}.test.ts`],
  },
  {
    id: 'wrong-key-is-damage',
    what: 'A store tries a key without checking its fingerprint, and drops the chunks as damaged.',
    file: 'src/storage/encryption/cipher.ts',
    find: 'keys.find((each) => each.id === id)',
    replace: 'keys.find((each) => each.id === id) ?? keys[0]',
    detectors: [`${records}.test.ts`],
  },
  {
    id: 'conversion-misses-writes',
    what: "Writes during the conversion of a tracker's store are not copied.",
    file: 'src/storage/encryption/movable-kv.ts',
    find: 'this.#dirty.add(toHex(key));',
    replace: ';',
    detectors: ['src/roles/tracker/encryption/tracker-encryption.test.ts'],
  },
];
