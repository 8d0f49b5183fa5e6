// Extracts the thumbnail that a camera has embedded in a JPEG (Exif 2.32, 4.5.8). A thumbnail that would need rotating
// is skipped.

/** `head`: the first bytes of the file; Exif ends within 64 KiB. */
export function cameraThumbnail(head: Uint8Array): Uint8Array | undefined {
  const view = new DataView(head.buffer, head.byteOffset, head.length);
  try {
    if (view.getUint16(0) !== 0xffd8) return undefined;
    let offset = 2;
    while (view.getUint16(offset) === 0xffe0) offset += 2 + view.getUint16(offset + 2);
    if (view.getUint16(offset) !== 0xffe1 || view.getUint32(offset + 4) !== 0x45786966) return undefined;
    const tiff = offset + 10;
    const isLittleEndian = view.getUint16(tiff) === 0x4949;
    const [readShort, readLong] = [
      (from: number) => view.getUint16(tiff + from, isLittleEndian),
      (from: number) => view.getUint32(tiff + from, isLittleEndian),
    ];
    const readTag = (directory: number, tag: number, read: typeof readShort): number | undefined => {
      for (let entry = 0; entry < readShort(directory); entry += 1)
        if (readShort(directory + 2 + 12 * entry) === tag) return read(directory + 10 + 12 * entry);
      return undefined;
    };
    const ifd0 = readLong(4);
    const ifd1 = readLong(ifd0 + 2 + 12 * readShort(ifd0));
    if (ifd1 === 0 || (readTag(ifd0, 0x0112, readShort) ?? 1) !== 1) return undefined;
    const [start = 0, bytes = 0] = [readTag(ifd1, 0x0201, readLong), readTag(ifd1, 0x0202, readLong)];
    const picture = head.subarray(tiff + start, tiff + start + bytes);
    return picture.length === bytes && isJpeg(picture) ? picture : undefined;
  } catch {
    // An offset is out of bounds.
    return undefined;
  }
}

export function isJpeg(bytes: Uint8Array): boolean {
  return bytes[0] === 0xff && bytes[1] === 0xd8 && bytes[2] === 0xff;
}
