// The people and groups that a folder is shared with. Its owner adds and removes them here.

import type { FolderEntry } from '../../api/file-calls.ts';
import { PersonLabel } from '../parts/avatar.tsx';
import { Form } from '../parts/dialog.tsx';
import { Select } from '../parts/fields.tsx';
import { Button, Loading } from '../parts/page.tsx';
import { call } from '../state/api.ts';
import { attempt, runChange } from '../state/notice.ts';
import { accountNameOf, allGroups, allPeople } from '../state/people.ts';
import { nameOf } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useAudience } from './audience.ts';

export const levelTexts = { edit: 'Can edit', view: 'Can view' } as const;

export function Members({ path, entry }: { readonly path: string; readonly entry: FolderEntry }) {
  const audience = useAudience(path)?.();
  if (audience === undefined) return <Loading />;
  const me = currentUser.value;
  const owner = accountNameOf(entry.uid) ?? String(entry.uid);
  const isGuest = audience.byModes === 'none' && audience.managers.some((name) => name !== me?.name);
  const mayShare = me?.rank === 'root' || (entry.isOwn && !isGuest);
  const setGrant = (name: string, level: string) =>
    call('setGrant', { path, name, ...((level === 'edit' || level === 'view') && { level }) });
  const candidates = [
    ...allPeople().map(
      ({ name, displayName }) => [name, displayName === undefined ? name : `${displayName} (${name})`] as const,
    ),
    ...allGroups().map((name) => [name, `Group: ${name}`] as const),
  ].filter(([name]) => name !== owner && !audience.grants.some((grant) => grant.name === name && grant.from === path));
  const byModes =
    typeof audience.byModes === 'number'
      ? accountNameOf(audience.byModes)
      : audience.byModes === 'everyone'
        ? 'Everyone'
        : undefined;
  const restrict = () =>
    runChange(
      'Could not restrict the folder',
      () => call('restrict', { path }),
      () => `Restricted “${nameOf(path)}”.`,
    );
  return (
    <>
      {mayShare && candidates.length > 0 && (
        <div class="inline-form">
          <Form isInline submitLabel="Add" onSubmit={(field) => setGrant(field('name'), field('level'))}>
            <Select label="Person or group" name="name" options={[['', 'Choose…'], ...candidates]} />
            <Select label="Access" name="level" options={Object.entries(levelTexts)} />
          </Form>
        </div>
      )}
      <ul class="rows">
        <li>
          <PersonLabel name={owner} />
          <span class="muted">Owner</span>
        </li>
        {audience.grants.map(({ name, to, level, from }) => (
          <li key={`${name} ${from}`}>
            <PersonLabel
              name={name}
              icon={to === 'group' ? 'people' : undefined}
              note={from !== path && `Through “${nameOf(from)}”`}
            />
            {from === path && (mayShare || audience.managers[0] === me?.name) ? (
              <select
                aria-label={`Access of ${name}`}
                value={level}
                onChange={({ currentTarget: { value } }) =>
                  void attempt(`Could not change the access of ${name}`, () => setGrant(name, value))
                }
              >
                {Object.entries({ ...levelTexts, remove: 'Remove' }).map(([value, text]) => (
                  <option key={value} value={value}>
                    {text}
                  </option>
                ))}
              </select>
            ) : (
              <span class="muted">{levelTexts[level]}</span>
            )}
          </li>
        ))}
        {byModes !== undefined && byModes !== owner && (
          <li>
            <PersonLabel name={byModes} icon="people" note="Through the folder’s Unix permissions" />
            {mayShare && path !== '/' && <Button onClick={restrict}>Restrict</Button>}
          </li>
        )}
      </ul>
    </>
  );
}
