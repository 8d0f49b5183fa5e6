// The host names under which a browser may reach this process. Any site can point its own name at this machine (DNS
// rebinding), and the browser then treats the responses as that site's. Names that an attacker cannot own are always
// accepted: IP addresses, `localhost`, names without a dot, and names reserved for the local network or machine (RFC
// 6761, 6762, 8375, and ICANN's `internal`).

const allowedNames = new Set<string>();
let clusterName: string | undefined;
const localName = /^(?:[^.]+|.+\.(?:localhost|local|internal|home\.arpa))$/;
const address = /^(?:\d{1,3}(?:\.\d{1,3}){3}|\[[0-9a-f:.]+\])$/;

/** Called at process start with the host names or URLs from its options. */
export function allowHostNames(names: Iterable<string>): void {
  for (const name of names) allowedNames.add(hostOf(name.replace(/^[a-z]+:\/\//i, '')));
}

/** Called when this process gets a publicly trusted certificate for the cluster's domain, or loses it. */
export function allowClusterName(name: string | undefined): void {
  clusterName = name;
}

export function isClusterName(host: string): boolean {
  return hostOf(host) === clusterName;
}

/** `host` is the value of the Host header, with or without a port. */
export function isAllowedHost(host: string): boolean {
  const name = hostOf(host);
  return address.test(name) || localName.test(name) || allowedNames.has(name) || name === clusterName;
}

function hostOf(host: string): string {
  return host.toLowerCase().replace(/\/$/, '').replace(/:\d*$/, '').replace(/\.$/, '');
}
