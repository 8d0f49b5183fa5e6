// What a browser is told about a file, by its name: its type, and whether to show it or to keep it. Shown is only what cannot run scripts: they would
// run as the gateway's own, and see whatever else it serves.

interface MediaType {
  readonly type: string;
  readonly use: 'show' | 'keep';
}

const shown: Readonly<Record<string, string>> = {
  txt: 'text/plain; charset=utf-8', log: 'text/plain; charset=utf-8', md: 'text/plain; charset=utf-8', json: 'application/json', pdf: 'application/pdf',
  jpg: 'image/jpeg', jpeg: 'image/jpeg', png: 'image/png', gif: 'image/gif', webp: 'image/webp', avif: 'image/avif', bmp: 'image/bmp', ico: 'image/x-icon',
  mp3: 'audio/mpeg', m4a: 'audio/mp4', ogg: 'audio/ogg', opus: 'audio/ogg', flac: 'audio/flac', wav: 'audio/wav', mp4: 'video/mp4', webm: 'video/webm',
};

const kept: Readonly<Record<string, string>> = {
  html: 'text/html', htm: 'text/html', svg: 'image/svg+xml', xml: 'application/xml', js: 'text/javascript', css: 'text/css', csv: 'text/csv; charset=utf-8',
  zip: 'application/zip', gz: 'application/gzip', tgz: 'application/gzip', tar: 'application/x-tar', tif: 'image/tiff', tiff: 'image/tiff', mov: 'video/quicktime', mkv: 'video/x-matroska',
};

export function mediaTypeOf(name: string): MediaType {
  const ending = /\.([A-Za-z0-9]+)$/.exec(name)?.[1]?.toLowerCase() ?? '';
  if (Object.hasOwn(shown, ending)) return { type: shown[ending] ?? '', use: 'show' };
  return { type: (Object.hasOwn(kept, ending) ? kept[ending] : undefined) ?? 'application/octet-stream', use: 'keep' };
}

/** `Content-Disposition` (RFC 6266): the name in ASCII for old readers, and all of it as RFC 8187 writes it. */
export function disposition(name: string, use: MediaType['use']): string {
  const ascii = name.replace(/[^\x20-\x7e]|["\\%]/g, '_');
  const whole = encodeURIComponent(name).replace(/['()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`);
  return `${use === 'show' ? 'inline' : 'attachment'}; filename="${ascii}"${ascii === name ? '' : `; filename*=UTF-8''${whole}`}`;
}
