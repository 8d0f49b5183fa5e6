// The outcome of decoding a picture for a thumbnail, and the file names that are worth the attempt. The gateway, its
// decoder thread and the console's page share them.

export type Decoded =
  | { readonly kind: 'generated'; readonly jpeg: Uint8Array }
  /** A format that the gateway does not decode. A browser may. */
  | { readonly kind: 'unsupported' }
  /** Damaged, or past a limit. It is not sent to browsers as a tile either. */
  | { readonly kind: 'refused' }
  /** Refused because the decoder ran out of time, or could not run. */
  | { readonly kind: 'stopped' };

/** On a response without a thumbnail: the page must not download the picture to generate one. */
export const refusedThumbnailHeader = 'offshore-thumbnail-refused';

export function isDecodedName(name: string): boolean {
  return /\.(?:jpe?g|png|webp)$/i.test(name);
}

/** Only an embedded JPEG preview is decoded (docs/decisions/0325). */
export function isHeicName(name: string): boolean {
  return /\.(?:heic|heif)$/i.test(name);
}

export function isJpeg(bytes: Uint8Array): boolean {
  return bytes[0] === 0xff && bytes[1] === 0xd8 && bytes[2] === 0xff;
}
