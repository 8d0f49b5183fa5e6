// Scales decoded pixels down to a thumbnail, turns them upright, and puts transparent parts on white. Each thumbnail
// pixel is the mean of the pixels that it covers.

import { limits } from '../../base/limits.ts';

/** RGBA, row by row. */
export interface Pixels {
  readonly data: Uint8ClampedArray;
  readonly width: number;
  readonly height: number;
}

export function shrink(source: Pixels, orientation: number): Pixels {
  const scale = Math.min(1, Math.sqrt(limits.thumbnailPixels / (source.width * source.height)));
  const [columns, rows] = [Math.ceil(source.width * scale), Math.ceil(source.height * scale)];
  const isTransposed = orientation >= 5;
  const flipsColumns = [2, 3, 7, 8].includes(orientation);
  const flipsRows = [3, 4, 6, 7].includes(orientation);
  const data = new Uint8ClampedArray(columns * rows * 4);
  for (let row = 0; row < rows; row += 1)
    for (let column = 0; column < columns; column += 1) {
      const x = flipsColumns ? columns - 1 - column : column;
      const y = flipsRows ? rows - 1 - row : row;
      const box = {
        left: Math.floor((column * source.width) / columns),
        right: Math.floor(((column + 1) * source.width) / columns),
        top: Math.floor((row * source.height) / rows),
        bottom: Math.floor(((row + 1) * source.height) / rows),
      };
      data.set(meanOf(source, box), 4 * (isTransposed ? x * rows + y : y * columns + x));
    }
  return isTransposed ? { data, width: rows, height: columns } : { data, width: columns, height: rows };
}

function meanOf({ data, width }: Pixels, box: Record<'left' | 'right' | 'top' | 'bottom', number>): number[] {
  let red = 0;
  let green = 0;
  let blue = 0;
  let opacity = 0;
  let opaque = 0;
  // In a large box, a quarter of the pixels has the same mean.
  const step = box.bottom - box.top >= 8 ? 2 : 1;
  for (let y = box.top; y < box.bottom; y += step)
    for (let at = 4 * (y * width + box.left), end = 4 * (y * width + box.right); at < end; at += 4 * step) {
      const alpha = data[at + 3] as number;
      red += (data[at] as number) * alpha;
      green += (data[at + 1] as number) * alpha;
      blue += (data[at + 2] as number) * alpha;
      opacity += alpha;
      opaque += 255;
    }
  const white = 255 * (opaque - opacity);
  return [(red + white) / opaque, (green + white) / opaque, (blue + white) / opaque, 255];
}
