// Applies the steps of a conversion or key rotation. The nodes do the work, and the leader reports each finished phase.

import { unreachable } from '../../../../base/assert.ts';
import type { Encryption } from '../../../../model/encryption.ts';
import { mustAccessFact, updateAccessFact } from '../access/fact.ts';
import { type Context, refusal } from '../context.ts';
import { allocatorsFact } from '../records/records-facts.ts';
import { type EncryptionChange, encryptionFact, retiredKeysFact } from './records.ts';

export function applyEncryptionChange(context: Context, change: EncryptionChange): void {
  const { draft } = context;
  const { access, authority } = mustAccessFact(context);
  const current = draft.get(encryptionFact, 'only');
  switch (change.kind) {
    case 'begin':
      if (access !== 'closed') throw refusal('precondition-failed', { hint: 'Encryption requires a closed cluster.' });
      if (current === undefined || current.phase === 'done')
        save(context, {
          seederGeneration: 0,
          coverage: 'none',
          origin: 'start',
          ...current,
          generation: context.index,
          phase: 'trackers',
        });
      return;
    case 'advance':
      if (current?.generation === change.generation && current.phase === change.from)
        save(context, { ...current, ...nextPhase(context, current) });
      return;
    case 'retire-key':
      draft.put(retiredKeysFact, 'only', [...(draft.get(retiredKeysFact, 'only') ?? []), change.key]);
      return;
    case 'drop-retired-keys':
      if (authority.number === change.secretNumber) draft.remove(retiredKeysFact, 'only');
      return;
    default:
      unreachable(change);
  }
}

/** Restored trackers have no key shares yet, and older programs load the state unencrypted. */
export function markEncryptionRestored(context: Context): void {
  const current = context.draft.get(encryptionFact, 'only');
  if (current !== undefined) save(context, { ...current, phase: 'restored', coverage: 'none', origin: 'converted' });
}

function nextPhase({ draft }: Context, { phase, generation, coverage }: Encryption): Partial<Encryption> {
  switch (phase) {
    case 'trackers':
      return { phase: 'secret' };
    case 'secret':
    case 'restored':
      return { phase: 'seeders', seederGeneration: generation };
    case 'seeders':
      if (coverage !== 'none') return { phase: 'data' };
      return {
        phase: 'data',
        coverage: 'new',
        ...(draft.get(allocatorsFact, 'only')?.content !== 1 && { origin: 'converted' }),
      };
    case 'data':
    case 'done':
      return { phase: 'done', coverage: 'all' };
    default:
      return unreachable(phase);
  }
}

/** Nodes learn of the change with the list of nodes. */
function save(context: Context, encryption: Encryption): void {
  context.draft.put(encryptionFact, 'only', encryption);
  updateAccessFact(context, { changed: context.index });
}
