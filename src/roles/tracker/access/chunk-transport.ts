// The `chunks` setting, which controls whether chunks are encrypted in transit. Only clusters with a secret have it.

import { OffshoreError } from '../../../base/errors.ts';
import type { ChunkTransport } from '../../../model/access.ts';
import type { Setting } from '../../../protocol/settings-api.ts';

export const transportName = 'chunks';

export function describeTransport(value: ChunkTransport): Setting {
  return {
    name: transportName,
    value,
    usual: 'tls',
    takes: 'tls or local',
    about: 'chunk transport: encrypted, or unencrypted if all nodes are on 127.0.0.1',
  };
}

export function parseTransport(value: string): ChunkTransport {
  if (value === 'tls' || value === 'local') return value;
  throw new OffshoreError(
    'bad-option',
    { setting: transportName, value },
    { message: `${transportName} must be tls or local` },
  );
}
