import fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runs } from '../../../test/support/properties.ts';
import type { Action } from '../../model/bucket-policy/actions.ts';
import type { RequestContext } from '../../model/bucket-policy/conditions.ts';
import { matches, matchesAllBelow, matchesSomeBelow } from '../../model/bucket-policy/wildcards.ts';
import { evaluate, readPolicy, statementsOf, usersOf } from './policy.ts';

const defaults = { Effect: 'Allow', Principal: '*', Action: 's3:*', Resource: 'arn:aws:s3:::b*' };
const policyOf = (...changes: readonly object[]): string =>
  JSON.stringify({ Statement: changes.map((overrides) => ({ ...defaults, ...overrides })) });

function effectOf(policy: string, action: Action, key = 'k', context: RequestContext = {}): string {
  return evaluate(readPolicy(policy, 'b', 5), { action, key, context }) ?? 'none';
}

test('a statement applies only if its principal, action and resource all match', () => {
  const policy = policyOf({
    Principal: { AWS: 'arn:aws:iam:::user/ann' },
    Action: 's3:Get*',
    Resource: 'arn:aws:s3:::b/in/*.jp?',
  });
  const ann = { 'aws:username': 'ann' };
  assert.is(effectOf(policy, 'GetObject', 'in/a/b.jpg', ann), 'Allow');
  for (const [action, key, context] of [
    ['GetObject', 'in/b.jpg', { 'aws:username': 'bob' }],
    ['GetObject', 'in/b.jpg', {}],
    ['PutObject', 'in/b.jpg', ann],
    ['GetBucketLocation', '', ann],
    ['GetObject', 'inner.jpg', ann],
    ['GetObject', 'in/b.jpeg', ann],
  ] as const)
    assert.is(effectOf(policy, action, key, context), 'none', `${action} ${key}`);
});

test('a Deny overrides an Allow in either order, and also covers object versions', () => {
  const deny = { Effect: 'Deny', Action: ['s3:GetObject', 's3:DeleteObject'], Resource: 'arn:aws:s3:::b/private/*' };
  for (const policy of [policyOf({}, deny), policyOf(deny, {})]) {
    for (const action of ['GetObject', 'GetObjectVersion', 'GetObjectAttributes', 'DeleteObjectVersion'] as const)
      assert.equal([effectOf(policy, action, 'private/k'), effectOf(policy, action, 'public/k')], ['Deny', 'Allow']);
    assert.is(effectOf(policy, 'PutObject', 'private/k'), 'Allow');
  }
  assert.equal(usersOf(readPolicy(policyOf(deny), 'b', 5)), { readers: [], writers: [] });
});

test('a wildcard action never allows bucket administration or the governance bypass, but can deny them', () => {
  for (const action of ['PutBucketPolicy', 'DeleteBucket', 'BypassGovernanceRetention'] as const)
    assert.equal([effectOf(policyOf({}), action), effectOf(policyOf({ Effect: 'Deny' }), action)], ['none', 'Deny']);
});

test('NotPrincipal, NotAction and NotResource match everything that they do not list', () => {
  const deny = (overrides: object): string => policyOf({ Effect: 'Deny', ...overrides });
  const others = deny({ Principal: undefined, NotPrincipal: { AWS: 'ann' } });
  assert.equal(
    ['ann', 'bob', undefined].map((user) => effectOf(others, 'GetObject', 'k', { 'aws:username': user })),
    ['none', 'Deny', 'Deny'],
  );
  const readOnly = deny({ Action: undefined, NotAction: 's3:Get*' });
  assert.equal([effectOf(readOnly, 'GetObject'), effectOf(readOnly, 'PutObject')], ['none', 'Deny']);
  const pictures = deny({ Action: 's3:PutObject', Resource: undefined, NotResource: 'arn:aws:s3:::b/*.png' });
  assert.equal(
    ['a.png', 'a.exe'].map((key) => effectOf(pictures, 'PutObject', key)),
    ['none', 'Deny'],
  );
});

test("a resource can contain the caller's name", () => {
  const policy = policyOf({ Resource: `arn:aws:s3:::b/home/\${aws:username}/*` });
  assert.equal(
    ['ann', 'bob', undefined].map((user) => effectOf(policy, 'GetObject', 'home/ann/k', { 'aws:username': user })),
    ['Allow', 'none', 'none'],
  );
});

test('conditions are evaluated as on AWS, including keys that are missing from the request', () => {
  const cases: readonly (readonly [
    string,
    keyof RequestContext,
    unknown,
    readonly (string | undefined)[],
    readonly (string | undefined)[],
  ])[] = [
    ['StringEquals', 's3:prefix', ['', 'pub'], ['', 'pub'], ['pub/', 'PUB', undefined]],
    ['StringNotEquals', 's3:delimiter', ['/', '-'], ['x', undefined], ['/', '-']],
    ['StringEqualsIgnoreCase', 'aws:UserAgent', 'Curl', ['cURL'], ['wget']],
    ['StringLike', 's3:prefix', 'pub/*', ['pub/', 'pub/a/b'], ['pub', '']],
    ['StringLikeIfExists', 'aws:Referer', 'https://a/*', ['https://a/b', undefined], ['https://b/']],
    ['StringNotLike', 's3:x-amz-acl', 'public*', ['private', undefined], ['public-read']],
    ['NumericLessThanEquals', 's3:max-keys', 10, ['9', '10'], ['100', undefined]],
    ['Bool', 'aws:SecureTransport', false, ['false'], ['true']],
    ['Null', 's3:x-amz-acl', 'true', [undefined], ['private']],
    [
      'IpAddress',
      'aws:SourceIp',
      ['10.1.0.0/16', '2001:db8::/32'],
      ['10.1.2.3', '::ffff:10.1.0.1', '2001:db8:1::5'],
      ['10.2.0.1', '2001:db9::', '::1'],
    ],
    ['NotIpAddress', 'aws:SourceIp', '127.0.0.1', ['127.0.0.2', undefined], ['127.0.0.1']],
  ];
  for (const [operator, key, values, matching, failing] of cases) {
    const policy = policyOf({ Condition: { [operator]: { [key]: values } } });
    assert.equal(
      [...matching, ...failing].map((value) => effectOf(policy, 'ListBucket', '', { [key]: value })),
      [...matching.map(() => 'Allow'), ...failing.map(() => 'none')],
      operator,
    );
  }
});

test('an invalid or unsupported element is rejected with an error that names it', () => {
  const refused: readonly (readonly [object, string])[] = [
    [{ Effect: 'deny' }, 'Effect'],
    [{ Comment: 'x' }, 'Comment'],
    [{ Principal: undefined, NotPrincipal: '*' }, 'NotPrincipal'],
    [{ Principal: { AWS: 'arn:aws:iam::1:root' } }, '1:root'],
    [{ Principal: { Service: 'x' } }, 'Service'],
    [{ NotAction: 's3:*' }, 'NotAction'],
    [{ Action: 's3:PutBucketPolicy' }, 's3:PutBucketPolicy'],
    [{ Effect: 'Deny', Action: 's3:GetObjekt' }, 's3:GetObjekt'],
    [{ Effect: 'Deny', Action: 's3:GetObject', Resource: 'arn:aws:s3:::b' }, 'do not apply'],
    [{ Resource: 'arn:aws:s3:::c/*' }, ':::c'],
    [{ Resource: `arn:aws:s3:::b/\${aws:userid}` }, 'aws:userid'],
    [{ Resource: 'arn:aws:s3:::b/*a?*' }, '*a?*'],
    [{ Condition: { DateLessThan: { 's3:prefix': 'x' } } }, 'DateLessThan'],
    [{ Condition: { StringEquals: { 's3:ExistingObjectTag/a': 'x' } } }, 'ExistingObjectTag'],
    [{ Condition: { IpAddress: { 'aws:SourceIp': '10.0.0.0/33' } } }, '10.0.0.0/33'],
    [{ Condition: { Bool: { 'aws:SecureTransport': 'no' } } }, 'true or false'],
  ];
  for (const [overrides, name] of refused)
    assert.throws(
      () => readPolicy(policyOf(overrides), 'b', 5),
      (error: { code: string; message: string }) => error.code === 'MalformedPolicy' && error.message.includes(name),
      name,
    );
});

test('a Deny is rejected below format level 5, where older releases would ignore it', () => {
  assert.throws(() => readPolicy(policyOf({ Effect: 'Deny' }), 'b', 4), /format level 5/);
  assert.is(readPolicy(policyOf({ Condition: { StringLike: { 's3:prefix': 'a*' } } }), 'b', 4).length, 1);
});

test('the policy of a renamed bucket allows nothing, and still denies', () => {
  assert.equal(
    statementsOf(policyOf({}, { Effect: 'Deny' }), 'other').map(({ effect }) => effect),
    ['Deny'],
  );
});

test('wildcards match like regular expressions, and prefix checks agree with the checks of individual keys', () => {
  const textOf = (...characters: string[]) =>
    fc.array(fc.constantFrom(...characters), { maxLength: 5 }).map((each) => each.join(''));
  const [pattern, text] = [
    textOf('a', '/', '😀', '*', '?').filter((each) => !/\*.*\?.*\*/.test(each)),
    textOf('a', '/', '😀'),
  ];
  fc.assert(
    fc.property(pattern, text, text, (glob, prefix, rest) => {
      const isMatch = new RegExp(`^${glob.replaceAll('?', '.').replaceAll('*', '.*')}$`, 'u').test(prefix + rest);
      assert.is(matches(glob, prefix + rest), isMatch);
      assert.ok(isMatch ? matchesSomeBelow(glob, prefix) : !matchesAllBelow(glob, prefix));
    }),
    runs(5000),
  );
});

test.run();
