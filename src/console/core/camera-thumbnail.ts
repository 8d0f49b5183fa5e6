// Extracts the thumbnail that a camera has embedded in a JPEG (Exif 2.32, 4.5.8). A thumbnail that would need rotating
// is skipped.

/** `head`: the first bytes of the file; Exif ends within 64 KiB. */
export function cameraThumbnail(head: Uint8Array): Uint8Array | undefined {
  const view = new DataView(head.buffer, head.byteOffset, head.length);
  try {
    if (view.getUint16(0) !== 0xffd8) return undefined;
    let at = 2;
    while (view.getUint16(at) === 0xffe0) at += 2 + view.getUint16(at + 2);
    if (view.getUint16(at) !== 0xffe1 || view.getUint32(at + 4) !== 0x45786966) return undefined;
    const tiff = at + 10;
    const isLittle = view.getUint16(tiff) === 0x4949;
    const [short, long] = [
      (from: number) => view.getUint16(tiff + from, isLittle),
      (from: number) => view.getUint32(tiff + from, isLittle),
    ];
    const valueIn = (directory: number, tag: number, read: typeof short): number | undefined => {
      for (let entry = 0; entry < short(directory); entry += 1)
        if (short(directory + 2 + 12 * entry) === tag) return read(directory + 10 + 12 * entry);
      return undefined;
    };
    const first = long(4);
    const second = long(first + 2 + 12 * short(first));
    if (second === 0 || (valueIn(first, 0x0112, short) ?? 1) !== 1) return undefined;
    const [start = 0, bytes = 0] = [valueIn(second, 0x0201, long), valueIn(second, 0x0202, long)];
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
