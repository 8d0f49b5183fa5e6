// Connects to a gateway or an S3 role as a browser does, and reports the certificate that it presents.

import { once } from 'node:events';
import { connect } from 'node:tls';

export interface ServedCertificate {
  /** Valid for the name, under `ca` alone. */
  readonly isTrusted: boolean;
  readonly fingerprint: string;
}

export async function servedCertificate(options: {
  readonly host: string;
  readonly port: number;
  readonly servername?: string;
  readonly ca: string;
}): Promise<ServedCertificate> {
  const socket = connect({ ...options, rejectUnauthorized: false });
  await once(socket, 'secureConnect');
  const served = { isTrusted: socket.authorized, fingerprint: socket.getPeerCertificate().fingerprint256 };
  socket.destroy();
  return served;
}
