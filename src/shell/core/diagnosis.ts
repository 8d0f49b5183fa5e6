// What `doctor` makes of what it found: one sentence for each thing, what to do where something is wrong, the worst first.

export interface Finding {
  readonly state: 'well' | 'look' | 'wrong';
  readonly about: string;
  readonly text: string;
}

export interface NodeSeen {
  readonly name: string;
  readonly url: string;
  readonly version?: string;
  readonly revision?: string;
  readonly aheadMs?: number;
  readonly error?: string;
}

/** Clocks further apart than this show in times of files; the cluster itself does not depend on them. */
const skewMsMax = 5000;

export function diagnoseNodes(nodes: readonly NodeSeen[], own: { readonly version: string; readonly revision: string }): Finding[] {
  const away = nodes.filter(({ error }) => error !== undefined);
  const here = nodes.filter(({ error }) => error === undefined);
  const findings = away.map(({ name, url, error = '' }): Finding => ({ state: here.length === 0 ? 'wrong' : 'look', about: name, text: `${url}: ${error}. ${cureOf(error)}` }));
  if (here.length > 0) findings.push({ state: 'well', about: 'nodes', text: `${here.length} of ${nodes.length} responding` });
  const others = here.filter(({ version, revision }) => version !== own.version || revision !== own.revision);
  findings.push(others.length === 0
    ? { state: 'well', about: 'versions', text: `${own.version} (${own.revision}) everywhere` }
    : { state: 'look', about: 'versions', text: `this program is ${own.version} (${own.revision}); ${others.map(({ name, version, revision }) => `${name} ${version} (${revision})`).join(', ')}` });
  const skewed = here.filter(({ aheadMs = 0 }) => Math.abs(aheadMs) > skewMsMax);
  findings.push(skewed.length === 0
    ? { state: 'well', about: 'clocks', text: `within ${skewMsMax / 1000} s of this machine's` }
    : { state: 'look', about: 'clocks', text: `${skewed.map(({ name, aheadMs = 0 }) => `${name} is ${Math.round(Math.abs(aheadMs) / 1000)} s ${aheadMs > 0 ? 'ahead' : 'behind'}`).join(', ')}: file timestamps will be wrong. Synchronise the clocks (NTP)` });
  return findings;
}

/** What a reason for silence means for the person who reads it. */
export function cureOf(error: string): string {
  if (/ENOTFOUND|EAI_AGAIN/.test(error)) return 'The host name cannot be resolved: check its spelling and DNS.';
  if (/ is locked\./.test(error)) return 'Start another tracker, or give the saved secret to `offshore unlock`.';
  if (/ECONNREFUSED/.test(error)) return 'The machine is reachable, but nothing is listening on that port. Start the node, or correct the port.';
  if (/EHOSTUNREACH|ENETUNREACH/.test(error)) return 'There is no route to the host: check the network.';
  if (/Timed out|no connection within/i.test(error)) return 'There is no response: check the firewall, and whether the machine is up.';
  return "Check the node's log.";
}

/** The worst first, otherwise as found. */
export function sortFindings(findings: readonly Finding[]): Finding[] {
  const rank = { wrong: 0, look: 1, well: 2 };
  return [...findings].sort((left, right) => rank[left.state] - rank[right.state]);
}
