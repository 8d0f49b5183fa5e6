import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MiB } from '../../base/limits.ts';
import { keyAllows } from './key-rights.ts';
import { chunkBytesOfPart } from './parts.ts';
import { allows, readPolicy } from './policy.ts';
import { toDocument } from './xml.ts';

test('the parts that clients send are cut into equal chunks', () => {
  const parts = [5 * MiB, 8 * MiB, 10 * MiB, 15 * MiB, 500 * MiB, 100e6, 5 * MiB + 1];
  assert.equal(parts.map(chunkBytesOfPart), [2.5 * MiB, 4 * MiB, 2.5 * MiB, 3.75 * MiB, 4 * MiB, 4e6, 4 * MiB]);
});

test('the folder of a key covers what is below it, and no name that begins alike', () => {
  const scopes = [{ path: '/s3/b/in', rights: ['read'] as const }, { rights: ['read', 'write'] as const }];
  assert.equal(
    ['/s3/b/in/x', '/s3/b/in', '/s3/b/inner/x', '/s3/b/'].map((path) => keyAllows(scopes, 'read', path)),
    [true, false, false, false],
  );
  assert.equal(
    [keyAllows(scopes, 'write', '/s3/b/in/x'), keyAllows(scopes, 'any', '/s3/b/'), keyAllows(scopes, 'any', '/s3/c/')],
    [false, true, false],
  );
});

const statement = {
  Effect: 'Allow',
  Principal: { AWS: 'arn:aws:iam:::user/ann' },
  Action: 's3:Get*',
  Resource: 'arn:aws:s3:::b/in/*',
};
const policyOf = (changed: object): string => JSON.stringify({ Statement: [{ ...statement, ...changed }] });

test('a policy allows its users its actions below its prefix', () => {
  const grants = readPolicy(policyOf({}), 'b');
  const asked = { user: 'ann', action: 'GetObject', key: 'in/x' } as const;
  const others = [
    { user: 'bob' },
    { user: undefined },
    { action: 'PutObject' },
    { action: 'GetBucketLocation' },
    { key: 'inner' },
  ] as const;
  assert.equal(
    [asked, ...others].map((each) => allows(grants, { ...asked, ...each })),
    [true, false, false, false, false, false],
  );
});

test('a policy that says more than is understood is refused', () => {
  const beyond = [
    { Effect: 'Deny' },
    { Condition: {} },
    { NotPrincipal: '*' },
    { Resource: 'arn:aws:s3:::b/*.jpg' },
    { Resource: 'arn:aws:s3:::c/*' },
    { Action: 's3:PutBucketPolicy' },
    { Principal: { AWS: 'arn:aws:iam::1:root' } },
  ];
  for (const changed of beyond)
    assert.throws(
      () => readPolicy(policyOf(changed), 'b'),
      (error: { code?: string }) => error.code === 'MalformedPolicy',
      JSON.stringify(changed),
    );
});

test('text stays text in XML', () => {
  assert.match(toDocument(['Error', [['Key', '<a>&"\r😀]]>']]]), '<Key>&lt;a&gt;&amp;&quot;&#xd;😀]]&gt;</Key>');
});

test.run();
