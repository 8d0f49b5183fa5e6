// The routes of encryption at rest: starting it, and the keys that nodes need in order to open their disks.

import * as v from 'valibot';
import { limits } from '../base/limits.ts';
import {
  type Encryption,
  encryptionCoverages,
  encryptionPhases,
  encryptionStates,
  type EncryptionStatus,
  type TrackerKeyReport,
} from '../model/encryption.ts';
import { objectOf, type TypeOf } from './schema/typed.ts';
import { hex, whole } from './schema/values.ts';

export const encryptionSchema = objectOf<Encryption>({
  generation: whole,
  seederGeneration: whole,
  phase: v.picklist(encryptionPhases),
  coverage: v.picklist(encryptionCoverages),
  origin: v.picklist(['start', 'converted']),
});

export const encryptionStatus = objectOf<EncryptionStatus>({
  state: v.picklist(encryptionStates),
  phase: v.picklist(encryptionPhases),
  notes: v.array(v.string()),
});

export const trackerKeyReport = objectOf<TrackerKeyReport>({
  generation: whole,
  secretNumber: whole,
  isSecretExposed: v.boolean(),
  hasUnlockFile: v.boolean(),
  problem: v.exactOptional(v.string()),
});

/** While a conversion or rotation is running, the request changes nothing. `plan` only checks the preconditions. */
export const encryptRequest = v.object({ action: v.picklist(['on', 'rotate']), mode: v.picklist(['run', 'plan']) });
export type EncryptRequest = TypeOf<typeof encryptRequest>;

/** `retired`: the wrapping keys of earlier lasting keys. */
export const wrappingKeysAnswer = v.object({ secretNumber: whole, current: hex(64), retired: v.array(hex(64)) });
export type WrappingKeysAnswer = TypeOf<typeof wrappingKeysAnswer>;

/** `holder`: the node key of the intended recipient. It drops the caller's shares with a serial below `keepFrom`. */
export const storeKeyShareRequest = v.object({ holder: hex(64), serial: whole, share: hex(64), keepFrom: whole });
export type StoreKeyShareRequest = TypeOf<typeof storeKeyShareRequest>;

export const keySharesAnswer = v.object({ shares: v.pipe(v.array(hex(64)), v.maxLength(limits.heldSharesMax)) });

/** The key depends on the server's certificate, so the client adds it to the request after the handshake. */
export const recoveryKeyHeader = 'offshore-recovery-key';

export const unlockAnswer = v.object({ name: v.string(), wasLocked: v.boolean() });
export type UnlockAnswer = TypeOf<typeof unlockAnswer>;
