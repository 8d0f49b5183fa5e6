// IP addresses and CIDR ranges, for the condition key aws:SourceIp. An IPv4 address equals its IPv4-mapped IPv6 form.

export interface AddressRange {
  readonly start: bigint;
  readonly hostBits: bigint;
}

/** Undefined for text that is neither an address nor a range. */
export function parseRange(text: string): AddressRange | undefined {
  const [, address = '', length] = /^([^/]+)(?:\/(\d{1,3}))?$/.exec(text) ?? [];
  const bits = address.includes(':') ? 128 : 32;
  const start = parseAddress(address);
  const hostBits = bits - Number(length ?? bits);
  return start === undefined || hostBits < 0 ? undefined : { start, hostBits: BigInt(hostBits) };
}

export function isInRange({ start, hostBits }: AddressRange, text: string): boolean {
  const address = parseAddress(text.replace(/%.*/, ''));
  return address !== undefined && address >> hostBits === start >> hostBits;
}

function parseAddress(text: string): bigint | undefined {
  const octets = /^(?:::ffff:)?(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})$/i.exec(text)?.slice(1).map(BigInt);
  if (octets !== undefined)
    return octets.some((each) => each > 255n) ? undefined : octets.reduce((sum, each) => (sum << 8n) | each, 0xffffn);
  const halves = text.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const [left = [], right = []] = halves;
  const missing = 8 - left.length - right.length;
  if (halves.length > 2 || (halves.length === 2 ? missing < 1 : missing !== 0)) return undefined;
  const groups = [...left, ...new Array<string>(missing).fill('0'), ...right];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return BigInt(`0x${groups.map((group) => group.padStart(4, '0')).join('')}`);
}
