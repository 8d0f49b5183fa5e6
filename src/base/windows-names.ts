// Windows forbids some characters in names, and drops a final dot or space. These are offset by U+F000 into a private
// use area, as in Cygwin and WSL.

export function toWindowsName(name: string): string {
  return name.replace(/[:*?"<>|\\]|[. ]$/g, (character) => String.fromCharCode(0xf000 + character.charCodeAt(0)));
}

export function fromWindowsName(name: string): string {
  const plain = name.replace(/[\uf03a\uf02a\uf03f\uf022\uf03c\uf03e\uf07c\uf05c]|[\uf02e\uf020]$/g, (character) =>
    String.fromCharCode(character.charCodeAt(0) - 0xf000),
  );
  return plain === '.' || plain === '..' ? name : plain;
}
