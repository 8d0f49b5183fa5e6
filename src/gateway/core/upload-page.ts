// The page of an upload link: the result for each uploaded file, and the upload form. Browsers support drag and drop on
// the file field natively. File names are always escaped.

import { escapeHtml, pageHead, pageTop } from './page.ts';

/** The uploads that a link still accepts: one file with a fixed name, or any number of new files. */
export type Takes =
  { readonly kind: 'one'; readonly name: string; readonly replaces: boolean } | { readonly kind: 'many' };

export type SentLine =
  | { readonly kind: 'stored'; readonly name: string; readonly bytes: number }
  | { readonly kind: 'refused'; readonly name: string; readonly why: string };

const style =
  '<style>input{border:2px dashed var(--edge);box-sizing:border-box;font:inherit;margin-top:8px;padding:3rem 1rem;width:100%}</style>';

/** `sent` is undefined before the form is submitted, and empty if it was submitted without a file. */
export function uploadPage(page: { readonly takes: Takes; readonly sent: readonly SentLine[] | undefined }): string {
  const { takes, sent } = page;
  const isUsedUp = takes.kind === 'one' && sent?.some(({ kind }) => kind === 'stored') === true;
  const title = sent === undefined ? `Upload ${takes.kind === 'one' ? 'a file' : 'files'}` : outcome(sent);
  const list = sent === undefined || sent.length === 0 ? '' : `<ul>\n${sent.map(line).join('')}</ul>\n`;
  return `${pageHead}${style}${pageTop(title)}\n${list}${isUsedUp ? '' : form(takes)}`;
}

function outcome(sent: readonly SentLine[]): string {
  const stored = sent.filter(({ kind }) => kind === 'stored').length;
  if (sent.length === 0) return 'No file selected';
  if (stored === sent.length) return stored === 1 ? 'File uploaded' : `${stored} files uploaded`;
  return sent.length === 1 ? 'Upload failed' : `${stored} of ${sent.length} files uploaded`;
}

function line(sent: SentLine): string {
  const name = `<bdi>${escapeHtml(sent.name)}</bdi>`;
  return sent.kind === 'stored'
    ? `<li>${name}: ${sent.bytes} ${sent.bytes === 1 ? 'byte' : 'bytes'}\n`
    : `<li>${name} could not be uploaded: ${escapeHtml(sent.why)}\n`;
}

function form(takes: Takes): string {
  const [label, several, note] =
    takes.kind === 'many'
      ? ['Choose files, or drop them here:', ' multiple', 'Existing files will not be overwritten.']
      : [
          'Choose a file, or drop it here:',
          '',
          `Your file will ${takes.replaces ? 'replace' : 'be saved as'} <bdi>${escapeHtml(takes.name)}</bdi>.`,
        ];
  return `<form method="post" enctype="multipart/form-data"><p><label>${label} <input type="file" name="file" required${several}></label><p>${note}<p><button>Upload</button></form>\n`;
}
