// The paths where the console stores upload pieces and thumbnails, and the format of login codes. Data only.

export const systemPath = '/.offshore';
/** Shared by all users, like `/tmp`. Each upload is a subdirectory, and its pieces are files. */
export const piecesPath = `${systemPath}/uploads`;
/**
 * Thumbnails are stored as `UID/CONTENT-ID`. Other users cannot access `UID`, but trackers let any reader of a picture
 * open its thumbnail.
 */
export const thumbnailsPath = `${systemPath}/thumbnails`;

/**
 * The URL fragment of a login link: a user's invitation without the tracker addresses, which a browser does not need.
 */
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

/** Metadata files that Finder and Explorer create next to their users' files. */
export function isOsMetadataFile(name: string): boolean {
  return /^(?:\._.*|\.DS_Store|\.Spotlight-V100|\.Trashes|\.fseventsd|\.TemporaryItems|Thumbs\.db|desktop\.ini)$/s.test(
    name,
  );
}
