// Generates thumbnails of what the gateway does not decode: videos, SVG, GIF, AVIF, and in Safari HEIC. The owner's
// browser stores them for all users.

import type { FolderEntry } from '../../api/file-calls.ts';
import { sendBytes } from '../state/api.ts';
import { kindOf } from './kinds.ts';

export const originalBytesMax = 20_000_000;
const edgePixels = 384;

/** Produces a JPEG, because Safari cannot encode WebP. Rejects if this browser cannot decode the file. */
export async function generateThumbnail(url: string, entry: FolderEntry): Promise<Blob | undefined> {
  const source = await (kindOf(entry) === 'film' ? loadVideoFrame(url) : loadImage(url));
  const [width, height] =
    source instanceof Image ? [source.naturalWidth, source.naturalHeight] : [source.videoWidth, source.videoHeight];
  const scale = Math.min(1, edgePixels / Math.max(width, height));
  const canvas = Object.assign(document.createElement('canvas'), {
    width: Math.ceil(width * scale),
    height: Math.ceil(height * scale),
  });
  const context = canvas.getContext('2d');
  if (context === null) return undefined;
  Object.assign(context, { fillStyle: '#fff', imageSmoothingQuality: 'high' });
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(source, 0, 0, canvas.width, canvas.height);
  // A video would otherwise continue to load, and hold its connection.
  if (!(source instanceof Image)) {
    source.removeAttribute('src');
    source.load();
  }
  return new Promise((resolve) => canvas.toBlob((blob) => resolve(blob ?? undefined), 'image/jpeg', 0.75));
}

export async function storeThumbnail(
  path: string,
  { isOwn, content, bytes }: FolderEntry,
  thumbnail: Blob,
): Promise<void> {
  if (isOwn && content !== undefined && thumbnail.size < bytes)
    await sendBytes('thumbnail', { path, content }, await thumbnail.arrayBuffer());
}

async function loadImage(src: string): Promise<HTMLImageElement> {
  const image = Object.assign(new Image(), { src });
  await image.decode();
  return image;
}

function loadVideoFrame(src: string): Promise<HTMLVideoElement> {
  return new Promise((resolve, reject) => {
    const video = Object.assign(document.createElement('video'), { src, muted: true, preload: 'metadata' });
    video.onloadedmetadata = () => {
      video.currentTime = Math.min(1, video.duration / 2);
    };
    video.onseeked = () => resolve(video);
    video.onerror = reject;
    setTimeout(reject, 15_000);
  });
}
