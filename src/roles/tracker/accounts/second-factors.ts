// Second factors: turning them on and off, and consuming a code at a login. The record is in the vault, and each use
// replaces it through the log, so no code works twice, whichever tracker leads.

import { OffshoreError } from '../../../base/errors.ts';
import type { NewSecondFactor } from '../../../model/second-factor.ts';
import { hashOfSecret } from '../../../security/key-pair.ts';
import { stepOfCode } from '../../../security/totp.ts';
import type { ChangeOf } from '../../../storage/meta/core/access/change.ts';
import { profileTable, vaultTable } from '../../../storage/meta/core/accounts/records.ts';
import type { Rows } from '../../../storage/meta/core/records/tables.ts';
import { type AccessRouteDeps, readRows } from '../access/route-helpers.ts';
import type { SecretManager } from '../access/secret-manager.ts';
import type { Vault } from '../access/vault.ts';
import { metaMachine } from '../tracker-raft.ts';
import type { PasswordChecker } from './password-checker.ts';

interface SecondFactor {
  readonly secret: string;
  readonly recoveryHashes: readonly string[];
  /** The codes of this step and all earlier ones are used. */
  readonly usedStep: number;
  /** The hash of the key that the last code admitted, so that its login can be retried. */
  readonly admitted?: string;
}

interface SecondFactorDeps extends AccessRouteDeps {
  readonly secretManager: Pick<SecretManager, 'seal'>;
  readonly vault: Vault;
  readonly passwords: PasswordChecker;
}

type FactorChange = ChangeOf<'set-second-factor'>;

/** Also undefined after `secret rotate --stolen`, which leaves a record that cannot be decrypted. */
export function secondFactorOf(rows: Rows, user: string, vault: Vault): SecondFactor | undefined {
  return vault.read<SecondFactor>(rows, `second factor ${user}`);
}

/** Returns undefined for a repeated request. */
export async function turnOnSecondFactor(
  { user, secret, recoveryCodes, code }: NewSecondFactor & { readonly user: string; readonly code: string },
  deps: SecondFactorDeps,
  signal: AbortSignal,
): Promise<FactorChange | undefined> {
  const { factor, base } = await load(user, deps, signal);
  if (factor?.secret === secret) return undefined;
  if (factor !== undefined)
    throw new OffshoreError(
      'exists',
      { hint: 'Turn it off first.' },
      { message: 'This account already has a second factor' },
    );
  if (metaMachine(deps.raft).rows.get(profileTable, user)?.identity !== undefined)
    throw new OffshoreError(
      'precondition-failed',
      { hint: "Use the provider's second factor, or disconnect the provider first." },
      { message: 'An account that is connected to an identity provider cannot have a second factor here' },
    );
  const usedStep = stepOfCode({ secret, code: normalize(code) }, deps.clock.wallMs());
  if (usedStep === undefined) {
    const hint = `Compare your phone's clock with the cluster's: ${new Date(deps.clock.wallMs()).toUTCString()}.`;
    throw new OffshoreError('code-refused', { hint }, { message: 'The code is incorrect' });
  }
  const recoveryHashes = recoveryCodes.map((each) => hashOfSecret(normalize(each)));
  return { ...base, why: 'on', sealed: await seal(user, { secret, recoveryHashes, usedStep }, deps, signal) };
}

/** Without `code`, an administrator resets it. Returns undefined if there is none. */
export async function turnOffSecondFactor(
  { user, code }: { readonly user: string; readonly code?: string },
  deps: Omit<SecondFactorDeps, 'secretManager'>,
  signal: AbortSignal,
): Promise<FactorChange | undefined> {
  const { factor, base } = await load(user, deps, signal);
  if (factor === undefined) return undefined;
  if (code !== undefined) consume({ user, factor, code }, deps);
  return { ...base, why: 'off' };
}

/** Call once the password is verified, and apply the change before the login. Throws `code-required`. */
export async function useSecondFactor(
  { user, code, keyHash }: { readonly user: string; readonly code: string | undefined; readonly keyHash: string },
  deps: SecondFactorDeps,
  signal: AbortSignal,
): Promise<FactorChange | undefined> {
  const { factor, base } = await load(user, deps, signal);
  if (factor === undefined || factor.admitted === keyHash) return undefined;
  if (code === undefined) throw new OffshoreError('code-required');
  const after = { ...consume({ user, factor, code }, deps), admitted: keyHash };
  const why = after.usedStep === factor.usedStep ? 'recovery-code' : 'code';
  return { ...base, why, sealed: await seal(user, after, deps, signal) };
}

/** For the ways in that ask for no code: a login link from another user, and an identity provider. */
export function mustHaveNoSecondFactor(
  rows: Rows,
  { user, hint }: { readonly user: string; readonly hint: string },
  vault: Vault,
): void {
  if (secondFactorOf(rows, user, vault) !== undefined)
    throw new OffshoreError(
      'precondition-failed',
      { hint },
      { message: `This would bypass the second factor of ${user}` },
    );
}

function consume(
  { user, factor, code: typed }: { readonly user: string; readonly factor: SecondFactor; readonly code: string },
  { passwords, clock }: Pick<SecondFactorDeps, 'passwords' | 'clock'>,
): SecondFactor {
  const code = normalize(typed);
  return passwords.guess(`second factor ${user}`, () => {
    const step = stepOfCode({ secret: factor.secret, code }, clock.wallMs());
    if (step !== undefined && step > factor.usedStep) return { ...factor, usedStep: step };
    const recoveryHashes = factor.recoveryHashes.filter((hash) => hash !== hashOfSecret(code));
    if (recoveryHashes.length < factor.recoveryHashes.length) return { ...factor, recoveryHashes };
    throw new OffshoreError('code-refused');
  });
}

/** People copy codes with spaces and hyphens, and some keyboards produce capitals or full-width digits. */
function normalize(code: string): string {
  return code
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^a-z0-9]/g, '');
}

function load(
  user: string,
  deps: AccessRouteDeps & { readonly vault: Vault },
  signal: AbortSignal,
): Promise<{ readonly factor: SecondFactor | undefined; readonly base: Omit<FactorChange, 'why'> }> {
  return readRows(deps, signal, (view) => {
    const replaces = view.get(vaultTable, `second factor ${user}`);
    return {
      factor: secondFactorOf(view, user, deps.vault),
      base: { kind: 'set-second-factor', name: user, ...(replaces !== undefined && { replaces }) } as const,
    };
  });
}

function seal(
  user: string,
  factor: SecondFactor,
  { secretManager }: SecondFactorDeps,
  signal: AbortSignal,
): Promise<string> {
  return secretManager.seal(`second factor ${user}`, JSON.stringify(factor), signal);
}
