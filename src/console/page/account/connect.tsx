// `/connect`: connection settings for Explorer, Finder, rclone or a phone, with a new key for that program, limited to
// one folder.

import { useState } from 'preact/hooks';
import { CopyText } from '../parts/copy-text.tsx';
import { Form } from '../parts/dialog.tsx';
import { Field, Select } from '../parts/fields.tsx';
import { Button, Card, Page } from '../parts/page.tsx';
import { QrCode } from '../parts/qr-code.tsx';
import { call } from '../state/api.ts';
import { base } from '../state/base.ts';
import { homeFolder } from '../state/people.ts';
import { href, route } from '../state/router.ts';
import { currentUser } from '../state/session.ts';
import { shellWord } from '../../../base/shell-word.ts';
import { KeyTable } from './key-table.tsx';
import { showS3KeyDialog } from './s3-key.tsx';
import { clusterPathOf } from '../parts/typed-text.ts';

const programs = {
  Finder: 'In Finder, choose Go, then Connect to Server, and enter the details below.',
  'Windows Explorer':
    'Right-click This PC, choose Map network drive, and enter the details below. Explorer requires HTTPS, and limits files to 50 MB unless you run the command below as an administrator. “rclone mount” is faster.',
  'Phone app':
    'Add a WebDAV account in the app, such as PhotoSync or FolderSync for the camera’s photos, and enter the details below. The code holds the address with the username and the password: scan it, and copy them from there.',
  'Linux file manager': 'Choose Other Locations, and enter the details below.',
  rclone: 'Run the command below. You can then list the folder with “rclone ls offshore:”.',
};
type Program = keyof typeof programs;
const registryCommand = String.raw`reg add HKLM\SYSTEM\CurrentControlSet\Services\WebClient\Parameters /v FileSizeLimitInBytes /t REG_DWORD /d 4294967295 /f`;

interface ConnectionDetails {
  readonly program: Program;
  readonly url: string;
  readonly id: string;
  readonly secret: string;
}

export function Connect() {
  const [details, setDetails] = useState<ConnectionDetails | undefined>(undefined);
  const user = currentUser.value;
  const isClosed = user?.key !== undefined;
  const createKey = async (field: (name: string) => string): Promise<void> => {
    const [program, path] = [field('program') as Program, clusterPathOf(field('folder'))];
    const key = isClosed
      ? await call('addKey', { name: program, path, mayWrite: field('rights') === 'write', s3: false })
      : { id: 'anyone', secret: 'anything' };
    setDetails({ program, url: location.origin + href('dav', path), ...key });
  };
  return (
    <Page title="Connect an app" description="Each app gets its own key, which you can revoke separately.">
      <Card
        title="Files on your computer or phone"
        description="Finder, Explorer and file apps open one folder over WebDAV."
      >
        <Form isInline submitLabel={isClosed ? 'Create key' : 'Show connection details'} onSubmit={createKey}>
          <div class="fields">
            <Select label="App" name="program" options={Object.keys(programs).map((name) => [name, name])} />
            <Field label="Folder" name="folder" value={route.value.path === '/' ? homeFolder() : route.value.path} />
            {isClosed && (
              <Select
                label="Access"
                name="rights"
                options={[
                  ['write', 'Read and write'],
                  ['read', 'Read only'],
                ]}
              />
            )}
          </div>
        </Form>
        <div role="status">{details !== undefined && <Instructions {...details} />}</div>
      </Card>
      {isClosed && (
        <>
          <Card
            title="The offshore program"
            description="It syncs folders, and has a shell and mounts. All work from any network."
          >
            <CopyText label="Command to log in" text={`offshore login ${location.origin}${base}`} />
          </Card>
          <Card
            title="Backup programs"
            description="restic, Duplicati and others store their data in S3 buckets."
            actions={<Button onClick={() => showS3KeyDialog(user.name)}>New S3 key</Button>}
          />
          <Card
            title="Certificate warnings"
            description="Without a domain name, each device must trust the cluster’s own certificate authority."
            actions={
              <a class="button" href={href('certificate')}>
                Trust this cluster
              </a>
            }
          />
          <Card title="Devices and apps">
            <KeyTable user={undefined} />
          </Card>
        </>
      )}
    </Page>
  );
}

function Instructions({ program, url, id, secret }: ConnectionDetails) {
  return (
    <>
      <h3>{program}</h3>
      <p>{programs[program]} The password will not be shown again.</p>
      {program === 'rclone' ? (
        <CopyText
          label="Command"
          text={`rclone config create offshore webdav vendor=owncloud url=${shellWord(url)} user=${id} pass=${secret} --obscure`}
        />
      ) : (
        <>
          <CopyText
            label="Server address"
            text={program === 'Linux file manager' ? url.replace(/^http/, 'dav') : url}
          />
          <CopyText label="Username" text={id} />
          <CopyText label="Password" text={secret} />
          {program === 'Phone app' && <QrCode text={url.replace('://', `://${id}:${secret}@`)} />}
          {program === 'Windows Explorer' && <CopyText label="Command to allow large files" text={registryCommand} />}
        </>
      )}
    </>
  );
}
