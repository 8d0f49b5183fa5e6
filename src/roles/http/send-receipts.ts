// Sends receipts for a request that asks for them, while its body arrives or is relayed. It sends none while nothing
// moves, so that the client still leaves a node that hangs.

import type { Progress } from '../../async/progress.ts';
import type { CancelTimer, Clock } from '../../base/clock.ts';
import { limits } from '../../base/limits.ts';
import { writeParts } from '../../platform/calls/write-parts.ts';
import type { FrameBindings, SocketBindings } from '../../platform/http-server.ts';
import { encodeResponse } from '../../protocol/call-frame.ts';
import { formatReceipt, receiptHeader, receiptStatus } from '../../protocol/receipts.ts';

export function sendReceipts(
  { framed, outgoing }: Partial<SocketBindings & FrameBindings>,
  relayed: Progress,
  clock: Clock,
): CancelTimer | undefined {
  const socket = framed?.socket ?? outgoing?.socket;
  if (!socket || framed?.local !== undefined) return undefined;
  let reportedBytes = socket.bytesRead;
  const report = (): void => {
    if (!socket.writable || framed?.status !== undefined || outgoing?.headersSent === true) return;
    const bytes = socket.bytesRead + relayed.bytes - reportedBytes;
    // Receipts must not pile up for a peer that does not read them.
    if (bytes > 0 && socket.writableLength === 0) {
      reportedBytes += bytes;
      const text = formatReceipt({ bytes, leg: relayed.leg });
      const headers = { [receiptHeader]: text };
      if (framed !== undefined) writeParts(socket, encodeResponse({ status: receiptStatus, headers, body: [] }));
      else socket.write(`HTTP/1.1 ${receiptStatus} Processing\r\n${receiptHeader}: ${text}\r\n\r\n`);
    }
    cancel = clock.schedule(limits.receiptIntervalMs, report);
  };
  let cancel = clock.schedule(limits.receiptIntervalMs, report);
  return () => cancel();
}
