// The connections over which this seeder relays chunks. The receivers dial them, so they must be authenticated: this
// seeder sends a token with an ordinary relay to the address in the layout, and accepts only a connection that presents
// it.

import { randomBytes } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { headerNames } from '../../protocol/headers.ts';
import { relayProtocol } from '../../protocol/relay-frame.ts';
import { confirmUpgrade } from '../http-upgrades.ts';
import { RelaySender } from './relay-sender.ts';

interface Invitation {
  readonly token: string;
  readonly createdMs: number;
}

const tokenBytes = 16;

export class RelaySenders {
  readonly #clock: Clock;
  readonly #allowsPlain: (url: string) => boolean;
  /** Keyed by the address in the layout: trackers restored from a backup may give a seeder's id to another seeder. */
  readonly #senders = new Map<string, RelaySender>();
  readonly #invitations = new Map<string, Invitation>();

  /** `allowsPlain`: whether chunks may be sent to this seeder unencrypted. */
  constructor(deps: { readonly clock: Clock; readonly allowsPlain?: (url: string) => boolean }) {
    this.#allowsPlain = deps.allowsPlain ?? (() => true);
    this.#clock = deps.clock;
  }

  /** Undefined for a seeder that has not opened a connection. It may not support the protocol. */
  to(url: string): RelaySender | undefined {
    const sender = this.#senders.get(url);
    return sender?.isEncrypted === true || this.#allowsPlain(url) ? sender : undefined;
  }

  /** Generates a token for a seeder without a connection; undefined while an earlier token is recent. */
  invite(url: string): string | undefined {
    const nowMs = this.#clock.monotonicMs();
    const last = this.#invitations.get(url);
    if (this.to(url) !== undefined || (last !== undefined && nowMs - last.createdMs < limits.relayInvitationMs))
      return undefined;
    const token = randomBytes(tokenBytes).toString('hex');
    this.#invitations.set(url, { token, createdMs: nowMs });
    return token;
  }

  /** Handles the server's `upgrade` event. */
  accept(request: IncomingMessage, socket: Socket, head: Uint8Array): void {
    socket.on('error', () => socket.destroy());
    const token = request.headers[headerNames.relays];
    const [url] = [...this.#invitations].find(([, each]) => each.token === token) ?? [];
    if (url === undefined || request.headers.upgrade !== relayProtocol || head.length > 0) {
      socket.once('finish', () => socket.destroy());
      socket.end('HTTP/1.1 403 Forbidden\r\nconnection: close\r\ncontent-length: 0\r\n\r\n');
      return;
    }
    this.#invitations.delete(url);
    const sender: RelaySender = new RelaySender(url, socket, {
      clock: this.#clock,
      acceptsMidstates: request.headers[headerNames.midstates] === 'accepted',
      onReady: () => {
        const before = this.#senders.get(url);
        this.#senders.set(url, sender);
        if (before !== sender) before?.close();
      },
      onClose: () => {
        if (this.#senders.get(url) === sender) this.#senders.delete(url);
      },
    });
    confirmUpgrade(socket, relayProtocol);
  }
}
