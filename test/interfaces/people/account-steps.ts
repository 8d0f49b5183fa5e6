// Generates the steps that concern administrators and second factors. Neither may change what anyone can do with files,
// so the rules go on as before. Each step predicts its own outcome from the ledger.

import { newFactorChange } from '../../support/authenticator-app.ts';
import { Refused } from '../clients/client.ts';
import { assume } from '../model/access.ts';
import { pick } from '../scenario.ts';
import type { Step, StepContext } from './steps.ts';

export const accountSteps: readonly (readonly [(context: StepContext) => Step, number])[] = [
  [changeRole, 4],
  [changeFactor, 3],
  [inviteOther, 4],
  [logInWithCode, 3],
];

const { signal } = new AbortController();
const password = 'correct horse';

function changeRole({ world: { environment }, now, by: { name, uid } }: StepContext): Step {
  const role = now.ledger.admins.has(uid) ? 'user' : 'admin';
  return {
    kind: `role ${role}`,
    via: 'shell',
    args: [name],
    isOwed: true,
    run: () => environment.root.shell.run('user', 'set', name, '--role', role),
    record: ({ admins }) => (role === 'admin' ? admins.add(uid) : admins.delete(uid)),
  };
}

function changeFactor({ now, by }: StepContext): Step {
  const [code] = now.ledger.recoveryCodes.get(by.uid) ?? [];
  const change = code === undefined ? newFactorChange() : ({ kind: 'second-factor-off', code } as const);
  return {
    kind: change.kind,
    by,
    via: 'console',
    args: [],
    isOwed: true,
    run: () => by.console.call('changeAccount', { change }),
    record: ({ recoveryCodes }) =>
      change.kind === 'second-factor-on'
        ? recoveryCodes.set(by.uid, change.recoveryCodes)
        : recoveryCodes.delete(by.uid),
  };
}

/** Only an administrator can, and never past a second factor. */
function inviteOther({ world, now: { ledger }, by }: StepContext): Step {
  const { name, uid } = pick(world.rng, world.people);
  assume(uid !== by.uid);
  const isOwed = ledger.admins.has(by.uid) && !ledger.recoveryCodes.has(uid);
  const via = pick(world.rng, ['console', 'library']);
  const run = async (): Promise<void> => {
    if (via === 'console') await by.console.call('invite', { role: 'user', name });
    else
      await by.files.access
        .invite({ role: 'user', name, lastsMs: 60_000 }, signal)
        .catch((error) => Promise.reject(new Refused(error.code)));
    if (!isOwed) throw new Error('it must be refused');
  };
  return { kind: 'invite', by, via, args: [name], isOwed, run };
}

/** A password is enough exactly while there is no second factor. */
function logInWithCode({ now, by }: StepContext): Step {
  const [code, ...rest] = now.ledger.recoveryCodes.get(by.uid) ?? [];
  assume(code === undefined || rest.length > 0);
  const run = async (): Promise<void> => {
    await by.console.call('changeAccount', { change: { kind: 'password', password } });
    const logIn = (more: object) => by.console.call('login/password', { user: by.name, password, ...more });
    const isEnough = await logIn({}).then(
      () => true,
      () => false,
    );
    if (isEnough !== (code === undefined)) throw new Error(`the password was ${isEnough ? '' : 'not '}enough`);
    if (code !== undefined) await logIn({ code });
  };
  const record: Step['record'] = ({ recoveryCodes }) => code !== undefined && recoveryCodes.set(by.uid, rest);
  return {
    kind: code === undefined ? 'log in' : 'log in with a code',
    by,
    via: 'console',
    args: [],
    isOwed: true,
    run,
    record,
  };
}
