// `/cluster/setup`: the first-run checklist. Each step's state comes from the cluster, so it can be resumed anywhere.

import type { ComponentChildren } from 'preact';
import { countText } from '../../../base/human-format.ts';
import { keepOldSecretText } from '../../../model/backup.ts';
import { encryptionScopeText, encryptionText } from '../../../model/encryption.ts';
import { addDevice } from '../account/account.tsx';
import { showConfirmation } from '../parts/dialog.tsx';
import { FileButton } from '../parts/fields.tsx';
import { Icon } from '../parts/icon.tsx';
import { Button, Card, Page } from '../parts/page.tsx';
import { call } from '../state/api.ts';
import { status } from '../state/change-feed.ts';
import { attempt, notice } from '../state/notice.ts';
import { allPeople, ownerAccount } from '../state/people.ts';
import { href } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { useQuery } from '../state/use-query.ts';
import { DomainButtons, DomainSummary, useDomain } from './domain.tsx';
import { showAddPersonDialog } from './person-dialogs.tsx';

const rootOnlyText =
  'This requires root. On a machine, run “sudo offshore login --data /srv/offshore/tracker” (with your directory) and “sudo offshore console”, and open the link in a private window.';

export function Setup() {
  const isRoot = currentUser.value?.rank === 'root';
  const isSecretSaved = status.value?.secret?.copy === 'saved';
  const alarms = useQuery('alarms', {}).item;
  const { domain } = useDomain();
  const people = allPeople();
  const owner = ownerAccount();
  const machines = status.value?.trackers.length ?? 1;
  const encryption = status.value?.encryption;
  const confirmSecret = async (secret: string): Promise<void> => {
    await call('checkSecret', { secret });
    notice.value = { text: 'Your copy of the secret is correct. Move it to a safe place now.' };
  };
  return (
    <Page
      title="Welcome to OFFSHORE"
      description="Eight steps to storage that is safe and shared. You can return here from the Overview."
    >
      <ol class="setup">
        <Step
          title="Save the secret"
          isDone={isSecretSaved}
          text={`It logs you in as root, and opens every file. Keep it on a USB stick or in a password manager. ${isRoot || isSecretSaved ? '' : rootOnlyText}`}
        >
          {isRoot && (
            <>
              <Button onClick={() => attempt('Could not download the secret', downloadSecret)}>
                <Icon name="down" />
                Download
              </Button>
              <FileButton onText={confirmSecret}>Confirm your copy</FileButton>
            </>
          )}
        </Step>
        <Step
          title="Create your account"
          isDone={owner !== undefined}
          text={
            owner === undefined
              ? `It holds your own files, and manages people, machines, alarms and backups. ${isSecretSaved ? 'This browser then continues in it.' : 'Save the secret first.'}`
              : isRoot
                ? `This browser is logged in as root. For your own files, log in as ${owner.name}.`
                : 'You are an administrator. Under Account you can protect your login with a second factor.'
          }
        >
          {owner === undefined && isSecretSaved && (
            <Button onClick={() => showAddPersonDialog('owner')}>Create account</Button>
          )}
          {!isRoot && (
            <Button onClick={() => attempt('Could not create a login link', addDevice)}>Log in on your phone</Button>
          )}
        </Step>
        <Step
          title="Add machines"
          isDone={machines >= 3}
          text={`You have ${countText(machines, 'machine')}. With three, everything keeps working when one fails.`}
        >
          <a class="button" href={href('cluster', '/add')}>
            Add a machine
          </a>
        </Step>
        <Step
          title="Encrypt the disks"
          isDone={encryption !== undefined && encryption.state !== 'converting'}
          text={
            encryption === undefined
              ? `A disk that is sold, returned or stolen then reveals no file contents. Do this before you store files. ${isRoot ? '' : 'It replaces the secret, so open this page in a private window, and log in as root.'}`
              : [encryptionText(encryption), ...encryption.notes.map((note) => `${note}.`)].join(' ')
          }
        >
          {encryption === undefined && isRoot && <Button onClick={confirmEncryption}>Turn on encryption</Button>}
        </Step>
        <Step title="Get a name" isDone={domain?.state === 'ok'} text={<DomainSummary domain={domain} />}>
          <DomainButtons domain={domain} />
        </Step>
        <Step
          title="Invite people"
          isDone={people.length > 1}
          text="Each person gets a private folder, and a link to log in."
        >
          <Button onClick={() => showAddPersonDialog('member')}>Invite a person</Button>
        </Step>
        <Step
          title="Set up alarms"
          isDone={(alarms?.webhook ?? alarms?.mail) !== undefined}
          text="Get a message or a mail when a disk or a machine fails."
        >
          <a class="button" href={href('cluster', '/alarms')}>
            Set up alarms
          </a>
        </Step>
        <Step
          title="Add a backup"
          isDone={Boolean(status.value?.backups?.length)}
          text="Keep an encrypted copy elsewhere, in case of a fire or theft."
        >
          <a class="button" href={href('cluster', '/backups')}>
            Set up a backup
          </a>
        </Step>
      </ol>
    </Page>
  );
}

function Step({
  title,
  text,
  isDone,
  children,
}: {
  readonly title: string;
  readonly text: ComponentChildren;
  readonly isDone: boolean;
  readonly children: ComponentChildren;
}) {
  return (
    <li class={isDone ? 'is-done' : undefined}>
      <span class="step-number">
        {isDone && (
          <>
            <Icon name="check" />
            <span class="sr-only">Done:</span>
          </>
        )}
      </span>
      <Card title={title} description={text} actions={children} />
    </li>
  );
}

function confirmEncryption(): Promise<void> {
  return showConfirmation({
    title: 'Encrypt all disks?',
    text: `${encryptionScopeText} This cannot be undone. It replaces the secret, so you must repeat the first step afterwards. ${keepOldSecretText}`,
    label: 'Encrypt',
    run: () => call('encrypt', {}),
  });
}

/** A restore needs the secret's number, so the file's name has it. */
async function downloadSecret(): Promise<void> {
  const { secret, number } = await call('secret', {});
  const url = URL.createObjectURL(new Blob([`${secret}\n`], { type: 'text/plain' }));
  Object.assign(document.createElement('a'), { href: url, download: `offshore-secret-${number}.txt` }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
