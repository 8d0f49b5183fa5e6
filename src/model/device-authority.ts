// Where a gateway offers the CA that devices install, and what the console's page shows about it. Both paths need no
// login.

export const deviceAuthorityPaths = {
  certificate: '/assets/offshore-ca.crt',
  info: '/assets/offshore-ca.json',
} as const;

export interface DeviceAuthorityInfo {
  readonly name: string;
  readonly sha256: string;
}
