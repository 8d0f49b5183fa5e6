// Names between URLs and the tree. Explorer cannot open some characters: it gets U+F000 plus each of them instead, as from Cygwin, and they are turned back
// for every client, because Explorer hands names on to Word.

export function isExplorer(userAgent: string | undefined): boolean {
  return userAgent?.startsWith('Microsoft-WebDAV-MiniRedir') === true;
}

export function forExplorer(name: string): string {
  return name.replace(/[:*?"<>|\\]|[. ]$/g, (sign) => String.fromCharCode(0xf000 + sign.charCodeAt(0)));
}

export function fromExplorer(name: string): string {
  const plain = name.replace(/[\uf03a\uf02a\uf03f\uf022\uf03c\uf03e\uf07c\uf05c]|[\uf02e\uf020]$/g, (sign) =>
    String.fromCharCode(sign.charCodeAt(0) - 0xf000),
  );
  return plain === '.' || plain === '..' ? name : plain;
}

/** macOS sends names decomposed, while other systems store them composed. The name as it came is first. */
export function formsOf(name: string): readonly string[] {
  return [...new Set([name, name.normalize('NFC'), name.normalize('NFD')])];
}
