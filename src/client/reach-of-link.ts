// From where a link can be opened. A name that cannot be resolved counts as public, so that a broken resolver causes no
// false warning.

import { judgeLink, type LinkReach, reachOfAddresses } from '../model/link-reach.ts';

/** Returns the IP addresses of a host name, or none if they are unknown. */
export type LookUpHost = (host: string) => Promise<readonly string[]>;

export async function reachOfLink(url: string, lookUp?: LookUpHost): Promise<LinkReach> {
  const verdict = judgeLink(url);
  return typeof verdict === 'string' ? verdict : reachOfAddresses((await lookUp?.(verdict.host)) ?? []);
}
