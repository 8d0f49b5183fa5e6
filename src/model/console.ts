// Where the console keeps the pieces of uploads and its thumbnails, and the code that logs a browser in. Data only.

export const systemPath = '/.offshore';
/** Like `/tmp`. An upload is a directory in it, and its pieces are files. */
export const piecesPath = `${systemPath}/uploads`;
/** `UID/CONTENT-ID` in it. `UID` is closed to other users; trackers let a reader of the picture open its thumbnail. */
export const thumbnailsPath = `${systemPath}/thumbnails`;

/** What stands behind `#`: a user's invitation, without the addresses that a browser has no use for. */
export function toLoginCode({ name, token }: { readonly name: string; readonly token: string }): string {
  return `${name}.${token}`;
}

export function parseLoginCode(code: string): { readonly name: string; readonly token: string } | undefined {
  const [, name, token] = /^([a-z_][a-z0-9_-]{0,31})\.([0-9a-f]{64})$/.exec(code) ?? [];
  return name === undefined || token === undefined ? undefined : { name, token };
}

/** The code in a pasted login link, which a mail program may have wrapped, quoted or put into a sentence. */
export function findLoginCode(pasted: string): string | undefined {
  return /(?:^|#)([a-z_][a-z0-9_-]{0,31}\.[0-9a-f]{64})/.exec(pasted.replace(/[\s>]/g, ''))?.[1];
}

/** Files that Finder and Explorer put beside those of their users. */
export function isExtraFile(name: string): boolean {
  return /^(?:\._.*|\.DS_Store|\.Spotlight-V100|\.Trashes|\.fseventsd|\.TemporaryItems|Thumbs\.db|desktop\.ini)$/s.test(
    name,
  );
}
