// The pages that a gateway has of its own, for people in browsers: a directory, a password prompt, and what went wrong. They load nothing from elsewhere.

import { referenceTo } from '../../http/core/names-in-url.ts';
import { sizeText } from '../../base/human-format.ts';
import { mediaTypeOf } from '../../http/core/media-type.ts';
import type { NodeInfo } from '../../model/node-info.ts';
import { isHeicName } from '../../model/thumbnail.ts';
import { viewerMarkup, viewerScript, viewerStyle } from './guest-viewer.ts';

/** The colours are those of the console. */
const style = `:root{--page:#f5f7fa;--card:#fff;--ink:#141c28;--soft:#566274;--accent:#0b5fd9;--on-accent:#fff;--line:#e1e6ed;--edge:#8390a2;--danger:#c0262d;background:var(--page);color:var(--ink);font:100%/1.5 Inter,system-ui,sans-serif}
@media(prefers-color-scheme:dark){:root{--page:#0e131a;--card:#171e28;--ink:#e8edf4;--soft:#9eabbc;--accent:#74aeff;--on-accent:#08182f;--line:#2a3442;--edge:#6b7a8f;--danger:#ff8f8f}}
*{box-sizing:border-box}body{margin:0;font-size:.9375rem;overflow-wrap:anywhere}a{color:var(--accent);text-decoration:none}:focus-visible{outline:2px solid var(--accent);outline-offset:2px}
header{display:flex;gap:10px;align-items:center;padding:12px 20px;border-bottom:1px solid var(--line);background:var(--card);font-weight:700;letter-spacing:.06em}
main{margin:0 auto;max-width:70rem;padding:28px 20px 48px}h1{margin:0;font-size:1.5rem;font-weight:650;line-height:1.25}p{margin:8px 0 16px;color:var(--soft)}[role=alert]{color:var(--danger)}
main:not(:has(.files)){width:min(30rem,100% - 32px);margin-top:10vh;padding:28px 28px 16px;border:1px solid var(--line);border-radius:16px;background:var(--card)}
button,.button{display:inline-block;padding:10px 18px;border:0;border-radius:8px;background:var(--accent);color:var(--on-accent);font:inherit;font-weight:600;cursor:pointer}
input{width:100%;margin-top:6px;padding:10px 12px;border:1px solid var(--edge);border-radius:8px;background:none;color:var(--ink);font:inherit}
.files{display:grid;grid-template-columns:repeat(auto-fill,minmax(min(11rem,30%),1fr));gap:6px;margin:24px 0;padding:0;list-style:none}
.row{grid-column:1/-1;order:1}.row a{display:flex;gap:16px;justify-content:space-between;padding:12px 16px;border:1px solid var(--line);border-radius:10px;background:var(--card);color:inherit;font-weight:500}.row span{flex:none;color:var(--soft);font-weight:400}
.tile a{display:block;position:relative;aspect-ratio:1;overflow:hidden;border-radius:10px;background:var(--line)}.tile img{position:absolute;width:100%;height:100%;object-fit:cover;color:var(--ink)}
.tile img::before{content:attr(alt);position:absolute;inset:0;display:grid;place-items:center;padding:8px;background:var(--line);font-size:.8125rem;text-align:center}`;

const logo = '<svg width="28" height="28" viewBox="0 0 32 32" aria-hidden="true"><rect width="32" height="32" rx="9" fill="#0b5fd9"/><path d="M7 11q3-3 6 0t6 0 6 0M7 16q3-3 6 0t6 0 6 0M7 21q3-3 6 0t6 0 6 0" fill="none" stroke="#fff" stroke-width="2" stroke-linecap="round"/></svg>';

export const pageHead = `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark"><style>${style}</style>`;

/** `title` is HTML. The end tags may be left out. */
export function pageTop(title: string): string {
  return `<title>${title}</title><header>${logo}OFFSHORE</header><main><h1>${title}</h1>`;
}

export function listingHead({ title, owner, hasParent }: { readonly title: string; readonly owner: string | undefined; readonly hasParent: boolean }): string {
  const about = [owner === undefined ? 'Shared with you' : `Shared by <bdi>${escapeHtml(owner)}</bdi>`, ...(hasParent ? ['<a href="../"><u>Parent folder</u></a>'] : [])];
  return `${pageHead}<style>${viewerStyle}</style>${pageTop(escapeHtml(title))}<p>${about.join(' · ')}</p><a class="button" href="?zip">Download all as a zip</a><ul class="files">\n`;
}

export type ListingRow = Pick<NodeInfo, 'kind' | 'bytes'> & { readonly name: string };

/** Pictures stand first, as tiles, and load when they come near the window. */
export function listingRow({ name, ...node }: ListingRow): string {
  const slash = node.kind === 'directory' ? '/' : '';
  const [link, text] = [escapeHtml(referenceTo(name) + slash), escapeHtml(name + slash)];
  const { type, use } = mediaTypeOf(name + slash);
  if ((use === 'show' && type.startsWith('image/')) || isHeicName(name + slash)) return `<li class="tile"><a href="${link}"><img src="${link}?thumbnail" alt="${text}" loading="lazy"></a>\n`;
  return `<li class="row"><a href="${link}"><bdi>${text}</bdi><span>${slash === '' ? sizeText(node.bytes) : ''}</span></a>\n`;
}

export const listingEnd = `</ul>${viewerMarkup}</main><script>${viewerScript}</script>\n`;

/** `problem`: why the last attempt failed. */
export function passwordPage(problem: string | undefined): string {
  const alert = problem === undefined ? '' : `<p role="alert">${escapeHtml(problem)}</p>`;
  const form = '<form method="post"><p><label>Password <input type="password" name="password" required autofocus></label></p><p><button>Continue</button></p></form>';
  return `${pageHead}${pageTop('This link requires a password')}${alert}${form}\n`;
}

export function errorPage({ message, hint }: { readonly message: string; readonly hint: string | undefined }): string {
  return `${pageHead}${pageTop(escapeHtml(message))}${hint === undefined ? '' : `<p>${escapeHtml(hint)}`}\n`;
}

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
