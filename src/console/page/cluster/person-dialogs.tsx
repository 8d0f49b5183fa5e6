// The administrators' dialogs for adding, editing and removing a person.

import { signal } from '@preact/signals';
import { suggestUserName, userNamePattern, userNameRule } from '../../../model/access.ts';
import { NewPasswordFields, readNewPassword } from '../account/account.tsx';
import { CopyLink, CopyText } from '../parts/copy-text.tsx';
import { CloseButton, closeDialog, Form, showDialog } from '../parts/dialog.tsx';
import { Checkbox, Field, type FieldReader, invalidInput, Select } from '../parts/fields.tsx';
import { timeText } from '../parts/time.tsx';
import { call, toApiError } from '../state/api.ts';
import { attempt, notice } from '../state/notice.ts';
import { allGroups, allPeople, displayNameOf, type Person } from '../state/people.ts';
import { loginUrl } from '../state/router.ts';
import { currentUser, switchUser } from '../state/session.ts';

const gigabyte = 1e9;

/** The owner becomes an administrator, chooses a password right away, and takes root's place in this browser. */
export function showAddPersonDialog(kind: 'owner' | 'member'): Promise<void> {
  /** The name of a removed person, once the trackers have refused it. */
  const removedName = signal<string | undefined>(undefined);
  const ReturningField = () =>
    removedName.value === undefined ? null : (
      <Checkbox
        key={removedName.value}
        label={`This is the removed ${removedName.value}: give back their files`}
        name="returning"
        value={removedName.value}
        isChecked={false}
      />
    );
  const add = async (field: FieldReader): Promise<void> => {
    const displayName = field('displayName');
    const name = field('name').toLowerCase() || suggestUserName(displayName.split(' ')[0] ?? '');
    if (!userNamePattern.test(name)) throw invalidInput(`The username ${userNameRule}`);
    const password = kind === 'owner' ? readNewPassword(field) : undefined;
    const groups = kind === 'owner' ? ['operators'] : readGroups(field);
    const { note, warning } = await call('changeUser', {
      change: { kind: 'add', name, groups, returning: field('returning') === name },
    }).catch((error: unknown) => {
      if (toApiError(error).problem.hint?.endsWith('--returning')) removedName.value = name;
      throw error;
    });
    const message = warning ?? note;
    if (message !== undefined) notice.value = { text: message, isError: warning !== undefined };
    await attempt(`${name} was added, but the account is incomplete`, async () => {
      if (password !== undefined) await call('changeAccount', { change: { kind: 'password', user: name, password } });
      if (displayName !== name) await call('changeUser', { change: { kind: 'profile', name, displayName } });
      if (password === undefined) return;
      await call('changeUser', { change: { kind: 'role', name, role: 'admin' } });
      await switchUser({ user: name, password });
    });
    closeDialog();
    if (kind === 'member') await showLoginLink(name, `${name} was added, but has no login link yet`);
  };
  return showDialog(
    kind === 'owner' ? 'Create your account' : 'Invite a person',
    <Form submitLabel={kind === 'owner' ? 'Create' : 'Invite'} onSubmit={add}>
      <Field label="Full name" name="displayName" />
      <Field label="Username" name="name" placeholder="The first name, in lower case" isOptional />
      {kind === 'owner' ? <NewPasswordFields /> : <GroupFields checked={[]} />}
      <ReturningField />
    </Form>,
  );
}

export function showEditPersonDialog({
  name,
  displayName = '',
  groups,
  quotaBytes = 0,
  mayPurge = false,
  role,
}: Person): Promise<void> {
  const shownQuota = quotaBytes === 0 ? '' : String(Number((quotaBytes / gigabyte).toPrecision(4)));
  const save = async (field: FieldReader): Promise<void> => {
    if (field('quota') !== '' && Number(field('quota')) === 0)
      throw invalidInput('The quota must be above zero, or empty for no limit');
    const profile = {
      ...(field('displayName') !== displayName && { displayName: field('displayName') }),
      ...(field('quota') !== shownQuota && { quotaBytes: Math.ceil(Number(field('quota')) * gigabyte) }),
      ...((field('purge') !== '') !== mayPurge && ({ purge: mayPurge ? 'denied' : 'allowed' } as const)),
    };
    await call('changeUser', { change: { kind: 'groups', name, groups: readGroups(field) } });
    if (Object.keys(profile).length > 0) await call('changeUser', { change: { kind: 'profile', name, ...profile } });
    // Last, because administrators may resign.
    if ((field('admin') !== '') !== (role === 'admin'))
      await call('changeUser', { change: { kind: 'role', name, role: role === 'admin' ? 'user' : 'admin' } });
    closeDialog();
  };
  return showDialog(
    `Edit ${name}`,
    <Form submitLabel="Save" onSubmit={save}>
      <div class="fields">
        <Field label="Full name" name="displayName" value={displayName} isOptional />
        <Field label="Quota in GB" name="quota" type="number" value={shownQuota} placeholder="No limit" isOptional />
      </div>
      <Checkbox label="May delete their files from the trash forever" name="purge" isChecked={mayPurge} />
      <Checkbox
        label="Administrator: manages people, machines, alarms and backups"
        name="admin"
        isChecked={role === 'admin'}
      />
      <GroupFields checked={groups} />
    </Form>,
  );
}

export function showRemovePersonDialog({ name }: Person): Promise<void> {
  const remove = async (field: FieldReader): Promise<void> => {
    const [kind, to = ''] = (field('files') || 'keep').split(':');
    const { note, warning } = await call('removeUser', {
      name,
      disposal: kind === 'keep' || kind === 'trash' ? { kind } : { kind: 'transfer', to },
    });
    notice.value = {
      text: [`Removed ${displayNameOf(name)}.`, note, warning].filter(Boolean).join(' '),
      isError: warning !== undefined,
    };
    closeDialog();
  };
  const heirs = allPeople().flatMap((other) =>
    other.name === name ? [] : [[`transfer:${other.name}`, `Give all files to ${displayNameOf(other.name)}`] as const],
  );
  return showDialog(
    `Remove ${displayNameOf(name)}?`,
    <Form submitLabel="Remove" onSubmit={remove}>
      <p>Their devices, keys and links stop working. Files that they added to other people’s folders stay there.</p>
      {currentUser.value?.rank !== 'root' ? (
        <p>Their own folder is kept. Only root can give it away or move it to the trash.</p>
      ) : (
        <Select
          label="Their own folder"
          name="files"
          options={[
            ['keep', 'Keep it, and what they shared'],
            ...heirs,
            ['trash', 'Move it to the trash, but keep what they shared'],
          ]}
        />
      )}
    </Form>,
  );
}

export async function showLoginLink(
  name: string,
  failureText = `Could not create a login link for ${name}`,
): Promise<void> {
  const invited = await attempt(failureText, () => call('invite', { role: 'user', name }));
  if (invited === undefined) return;
  void showDialog(
    `Login link for ${name}`,
    <>
      <p>
        Share this link only with {name}. It can be used once, and is valid until {timeText(invited.endsMs)}.
      </p>
      <CopyLink url={loginUrl(invited.code)} />
      <details>
        <summary>Log in from a terminal instead</summary>
        <CopyText label="Paste this into “offshore login”" text={invited.invitation} />
      </details>
      <CloseButton />
    </>,
  );
}

function GroupFields({ checked }: { readonly checked: readonly string[] }) {
  return (
    <fieldset>
      <legend>Groups</legend>
      {[...new Set([...allGroups(), ...checked])].map((group) => (
        <Checkbox
          key={group}
          name="groups"
          value={group}
          label={group === 'operators' ? 'operators (can manage disks and settings)' : group}
          isChecked={checked.includes(group)}
        />
      ))}
      <Field label="New group" name="groups" placeholder="Optional" isOptional />
    </fieldset>
  );
}

function readGroups(field: FieldReader): string[] {
  return field('groups')
    .toLowerCase()
    .split(/[\s,;]+/)
    .filter(Boolean);
}
