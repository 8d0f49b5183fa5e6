// Decodes a text file. Windows programs save UTF-16 with a byte order mark, and old ones use their code page.

export function decodeText(bytes: Uint8Array): string {
  const bomEncoding = { 65534: 'utf-16le', 65279: 'utf-16be' }[(bytes[0] ?? 0) * 256 + (bytes[1] ?? 0)];
  try {
    return new TextDecoder(bomEncoding ?? 'utf-8', { fatal: true }).decode(bytes, { stream: true });
  } catch {
    return new TextDecoder('windows-1252').decode(bytes);
  }
}
