// The contents of simulated files. Each is a short unique text that states its own size, so large files cost nothing.

import { OffshoreError } from '../../../src/base/errors.ts';
import type { ErrorCodeName } from '../../../src/base/error-codes.ts';

export const sizeOf = (content: string): number => Number(content.split(':')[1] ?? content.length);
export const encode = (content: string): Uint8Array => Buffer.from(content);
export const decode = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

export const namesOf = (path: string): string[] => path.split('/').filter((name) => name !== '');

/** How the disks of macOS compare names. */
export const fold = (name: string): string => name.normalize().toLowerCase();

export function refuse(code: ErrorCodeName, details = {}): never {
  throw new OffshoreError(code, details);
}

/** A broken rule. */
export class Violation extends Error {}
