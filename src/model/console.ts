// Where the console keeps the pieces of uploads and its thumbnails, and the code that logs a browser in. Data only.

export const systemPath = '/.offshore';
/** Like `/tmp`. An upload is a directory in it, and its pieces are files. */
export const piecesPath = `${systemPath}/uploads`;
/** `UID/CONTENT-ID` in it. No other user can list `UID`, and only a reader of the picture knows its content id. */
export const thumbnailsPath = `${systemPath}/thumbnails`;

/** What stands behind `#`: a user's invitation, without the addresses that a browser has no use for. */
export function toLoginCode({ name, token }: { readonly name: string; readonly token: string }): string {
  return `${name}.${token}`;
}

export function parseLoginCode(code: string): { readonly name: string; readonly token: string } | undefined {
  const [, name, token] = /^([a-z_][a-z0-9_-]{0,31})\.([0-9a-f]{64})$/.exec(code) ?? [];
  return name === undefined || token === undefined ? undefined : { name, token };
}

/** Files that Finder and Explorer put beside those of their users. */
export function isExtraFile(name: string): boolean {
  return /^(?:\._.*|\.DS_Store|\.Spotlight-V100|\.Trashes|\.fseventsd|\.TemporaryItems|Thumbs\.db|desktop\.ini)$/s.test(
    name,
  );
}
