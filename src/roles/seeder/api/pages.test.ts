import { once } from 'node:events';
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OffshoreError } from '../../../base/errors.ts';
import { encodePages, encodePagesRequest, type PagesRequest } from '../../../protocol/page-frame.ts';
import type { Credentials } from '../../http/gate.ts';
import { type PagesDeps, servePages } from './pages.ts';

test('a connection serves no pages once its ticket has expired', async () => {
  const pages = Uint8Array.of(7);
  const socket = Object.assign(
    new Duplex({
      read: () => undefined,
      write(part, _, done) {
        this.emit('sent', part);
        done();
      },
    }),
    { setTimeout: () => socket },
  );
  let isExpired = false;
  const authenticate = () => {
    if (isExpired) throw new OffshoreError('ticket-refused');
    return { parties: ['user'] };
  };
  const station = {
    isOpen: () => true,
    pace: { serve: (work: () => unknown) => work() },
    store: { readPages: async () => pages },
  };
  const deps = {
    gate: { isClosed: () => true, authenticate },
    station: () => station,
    metrics: { count: () => undefined },
  };
  const credentials = { connection: { prove: () => undefined } } as Credentials;
  servePages(socket as unknown as Socket, credentials, deps as unknown as PagesDeps);
  const requestPages = async () => {
    socket.push(encodePagesRequest({ classCode: 3, chunk: 'ab'.repeat(32), start: 0, end: 1 } as PagesRequest));
    return (await Promise.race([once(socket, 'sent'), once(socket, 'close')]))[0];
  };
  assert.equal(await requestPages(), encodePages(pages));
  isExpired = true;
  assert.is(await requestPages(), undefined);
});

test.run();
