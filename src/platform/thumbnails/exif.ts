// Reads a picture's orientation, and the JPEG preview that a camera has embedded, from Exif data (Exif 2.32, 4.5.8).
// Damaged data counts as absent.

import { isJpeg } from '../../model/thumbnail.ts';

export interface Exif {
  /** 1 to 8 (Exif 2.32, figure 12). It applies to the preview too. */
  readonly orientation: number;
  readonly preview?: Buffer;
}

/** `tiff` begins with the TIFF header. */
export function parseExif(tiff: Buffer | undefined): Exif {
  let orientation = 1;
  if (tiff === undefined) return { orientation };
  const isLittleEndian = tiff[0] === 0x49;
  const read = (at: number, bytes: number): number =>
    isLittleEndian ? tiff.readUIntLE(at, bytes) : tiff.readUIntBE(at, bytes);
  const readTag = (directory: number, tag: number, bytes: number): number => {
    for (let entry = 0; entry < read(directory, 2); entry += 1)
      if (read(directory + 2 + 12 * entry, 2) === tag) return read(directory + 10 + 12 * entry, bytes);
    return 0;
  };
  try {
    const ifd0 = read(4, 4);
    const tagged = readTag(ifd0, 0x0112, 2);
    if (tagged >= 1 && tagged <= 8) orientation = tagged;
    const ifd1 = read(ifd0 + 2 + 12 * read(ifd0, 2), 4);
    if (ifd1 === 0) return { orientation };
    const start = readTag(ifd1, 0x0201, 4);
    const preview = tiff.subarray(start, start + readTag(ifd1, 0x0202, 4));
    return isJpeg(preview) ? { orientation, preview } : { orientation };
  } catch {
    // An offset is out of bounds.
    return { orientation };
  }
}
