// A client that reads a tree that another client has leased must see the holder's changes.

import { test } from 'uvu';
import { assertRecalls } from '../../../../test/support/leased-routes.ts';
import { mountNamespaceApi } from './namespace.ts';

const bundled = { read: () => Promise.reject(new Error('no file is read')), readMany: async () => new Map() };

test('reads that can reach a leased tree wait, including searches by content id, but listing its parent does not', () =>
  assertRecalls((app, world) => mountNamespaceApi(app, { ...world, bundled }), {
    '/v1/node?path=/t': true,
    '/v1/node?path=/u': false,
    '/v1/list?path=/t': true,
    '/v1/list?path=/': false,
    '/v1/usage?path=/': true,
    '/v1/usage?path=/u': false,
    '/v1/contents?prefix=00000': true,
  }));

test.run();
