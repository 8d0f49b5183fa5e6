// The pages that a gateway has of its own, for people in browsers: a directory, and what went wrong. No script, no style from elsewhere.

import type { DirectoryEntry } from '../../model/node-info.ts';
import { referenceTo } from '../../http/core/names-in-url.ts';
import { sizeText } from '../../base/human-format.ts';
import { mediaTypeOf } from '../../http/core/media-type.ts';

/** The colours are those of the console. */
const style = `:root{--paper:#fbfaf6;--ink:#16242c;--soft:#51626c;--sea:#0a6075;--edge:#6f7f88;background:var(--paper);color:var(--ink);font:100%/1.5 system-ui,sans-serif}
@media(prefers-color-scheme:dark){:root{--paper:#0f181d;--ink:#e6ecee;--soft:#9db0b8;--sea:#6cc5d9;--edge:#6f838d}}
body{margin:0 auto;max-width:70rem;padding:0 16px 48px;overflow-wrap:anywhere}a{color:var(--sea);text-decoration:none}:focus-visible{outline:2px solid var(--sea);outline-offset:2px}
header{padding:16px 0 8px;border-bottom:1px solid var(--sea);font-size:.9375rem;font-weight:700;letter-spacing:.14em}h1{margin:24px 0 16px;font-size:1.75rem;font-weight:600;line-height:1.25}
button,.button{display:inline-block;padding:10px 16px;border:0;border-radius:4px;background:var(--sea);color:var(--paper);font:inherit;cursor:pointer}
.files{display:grid;grid-template-columns:repeat(auto-fill,minmax(8.5rem,1fr));gap:0 8px;margin:24px 0;padding:0;list-style:none}
.row{grid-column:1/-1;order:1;border-bottom:1px solid #8884}.row a{display:flex;gap:16px;justify-content:space-between;padding:10px 0}.row span{flex:none;color:var(--soft)}
.tile{margin-bottom:8px}.tile img{display:block;width:100%;aspect-ratio:1;object-fit:cover;background:#8882}`;

export const pageHead = `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark"><style>${style}</style>`;

/** `title` is HTML. The end tags may be left out. */
export function pageTop(title: string): string {
  return `<title>${title}</title><header>OFFSHORE</header><main><h1>${title}</h1>`;
}

export function listingHead(title: string): string {
  return `${pageHead}${pageTop(escapeHtml(title))}<a class="button" href="?zip">Download all as a zip</a><ul class="files">\n`;
}

/** Pictures stand first, as tiles, and load when they come near the window. */
export function listingRow({ name, node }: DirectoryEntry): string {
  const slash = node.kind === 'directory' ? '/' : '';
  const [link, text] = [escapeHtml(referenceTo(name) + slash), escapeHtml(name + slash)];
  const { type, use } = mediaTypeOf(name + slash);
  if (use === 'show' && type.startsWith('image/')) return `<li class="tile"><a href="${link}"><img src="${link}" alt="${text}" loading="lazy"></a>\n`;
  return `<li class="row"><a href="${link}"><bdi>${text}</bdi><span>${slash === '' ? sizeText(node.bytes) : ''}</span></a>\n`;
}

export const listingEnd = '</ul></main>\n';

export function errorPage({ message, hint }: { readonly message: string; readonly hint: string | undefined }): string {
  return `${pageHead}${pageTop(escapeHtml(message))}${hint === undefined ? '' : `<p>${escapeHtml(hint)}`}\n`;
}

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
