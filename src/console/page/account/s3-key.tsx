// Creates an S3 key, for all buckets or for one, and shows the settings for a program.

import { CopyText } from '../parts/copy-text.tsx';
import { CloseButton, Form, showDialog } from '../parts/dialog.tsx';
import { Field, type FieldReader, Select } from '../parts/fields.tsx';
import { call } from '../state/api.ts';
import { displayNameOf } from '../state/people.ts';

export function showS3KeyDialog(user: string): Promise<void> {
  const create = async (field: FieldReader): Promise<void> => {
    const bucket = field('bucket').replace(/^(?:s3:\/\/|\/s3\/)|\/+$/g, '');
    const { id, secret, endpoints } = await call('addKey', {
      user,
      name: field('name'),
      path: bucket === '' ? '/s3' : `/s3/${bucket}`,
      mayWrite: field('rights') === 'write',
      s3: true,
    });
    const endpoint = endpoints.find((url) => new URL(url).hostname === location.hostname) ?? endpoints[0];
    void showDialog(
      'S3 key',
      <>
        <p>
          Enter these in the program, with any region and path-style addressing. The secret will not be shown again.
        </p>
        {endpoint === undefined ? (
          <p class="warning">This cluster has no S3 server yet.</p>
        ) : (
          <CopyText label="Endpoint" text={endpoint.replace('http:', location.protocol)} />
        )}
        <CopyText label="Access key ID" text={id} />
        <CopyText label="Secret access key" text={secret} />
        <CloseButton />
      </>,
    );
  };
  return showDialog(
    `New S3 key for ${displayNameOf(user)}`,
    <Form submitLabel="Create S3 key" onSubmit={create}>
      <Field label="Name" name="name" placeholder="Laptop backup" />
      <Field label="Bucket" name="bucket" placeholder="All buckets" isOptional />
      <Select
        label="Access"
        name="rights"
        options={[
          ['write', 'Read and write'],
          ['read', 'Read only'],
        ]}
      />
    </Form>,
  );
}
