// Serves the page and its scripts, which the build embeds in the program. Every page has the same HTML; the other files
// have a content hash in their names.

import { brotliDecompressSync, gzipSync } from 'node:zlib';
import type { HttpRequest } from '../../http/request.ts';
import type { HttpReply } from '../../http/reply.ts';

/** Set by scripts/build/console.mjs: JSON that maps each file's path to its brotli-compressed content in base64. */
declare const OFFSHORE_CONSOLE: string | undefined;

const contentTypes: Readonly<Record<string, string>> = {
  html: 'text/html; charset=utf-8',
  js: 'text/javascript; charset=utf-8',
  css: 'text/css; charset=utf-8',
  svg: 'image/svg+xml',
  webmanifest: 'application/manifest+json',
};

/** Allows only our own scripts, and no conversion of strings to HTML: attackers choose file names. */
const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' blob:",
  "media-src 'self' blob:",
  "connect-src 'self'",
  "frame-src 'self'",
  "manifest-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
  "trusted-types 'none'",
].join('; ');

let embeddedAssets: Map<string, string> | undefined;
const encodedCache = new Map<string, Buffer>();

export function isPagePath(path: string): boolean {
  return /^\/(?:$|(?:browse|shared|search|activity|trash|links|connect|account|openid|certificate|cluster)(?:\/|$))/.test(
    path,
  );
}

/** Undefined if the path is not an asset of the console. */
export function assetReply({ path, header, base }: HttpRequest): HttpReply | undefined {
  embeddedAssets ??= new Map(
    Object.entries(
      JSON.parse(typeof OFFSHORE_CONSOLE === 'string' ? OFFSHORE_CONSOLE : '{}') as Record<string, string>,
    ),
  );
  const name = isPagePath(path) ? '/page.html' : path;
  const base64 = embeddedAssets.get(name);
  if (base64 === undefined) return undefined;
  // Browsers accept brotli only over TLS and from localhost.
  const encoding = ['br', 'gzip'].find((each) => header('accept-encoding')?.includes(each));
  const needsBasePath = name === '/page.html' && base !== '';
  const bytes = needsBasePath
    ? pageWithBasePath(base, base64)
    : (encodedCache.get(`${encoding} ${name}`) ?? transcode(Buffer.from(base64, 'base64'), encoding));
  if (!needsBasePath) encodedCache.set(`${encoding} ${name}`, bytes);
  const extraHeaders =
    name === '/page.html'
      ? { 'content-security-policy': contentSecurityPolicy }
      : { 'cache-control': 'public, max-age=31536000, immutable' };
  return {
    status: 200,
    headers: {
      'content-type': contentTypes[name.replace(/^.*\./, '')],
      'content-encoding': needsBasePath ? undefined : encoding,
      'content-length': String(bytes.length),
      vary: 'accept-encoding',
      ...extraHeaders,
    },
    body: [bytes],
  };
}

/** The scripts find the base path in their own URL, so only the HTML needs it. */
function pageWithBasePath(base: string, base64: string): Buffer {
  const escaped = base.replace(/[&"<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  const page = brotliDecompressSync(Buffer.from(base64, 'base64')).toString();
  return Buffer.from(page.replaceAll('"/assets/', () => `"${escaped}/assets/`));
}

function transcode(brotli: Buffer, encoding: string | undefined): Buffer {
  if (encoding === 'br') return brotli;
  return encoding === 'gzip' ? gzipSync(brotliDecompressSync(brotli)) : brotliDecompressSync(brotli);
}
