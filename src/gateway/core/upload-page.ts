// The page of an upload link: the result for each uploaded file, and the upload form. Browsers support drag and drop on
// the file field natively. File names are always escaped.

import { escapeHtml, pageHead, pageTop } from './page.ts';

/** The uploads that a link still accepts: one file with a fixed name, or any number of new files. */
export type AcceptedUploads =
  | { readonly kind: 'one'; readonly name: string; readonly replaces: boolean }
  | { readonly kind: 'many'; readonly folder: string };

export type UploadResultLine =
  | { readonly kind: 'stored'; readonly name: string; readonly bytes: number }
  | { readonly kind: 'refused'; readonly name: string; readonly reason: string };

const style =
  '<style>input{padding:2.5rem 1rem;text-align-last:center;border:2px dashed var(--edge);border-radius:12px;background:var(--page)}::file-selector-button{display:block;margin:0 auto 12px;padding:8px 14px;border:1px solid var(--edge);border-radius:8px;background:var(--card);color:inherit;font:inherit}</style>';

/** `results` is undefined before the form is submitted, and empty if it was submitted without a file. */
export function uploadPage(page: {
  readonly accepts: AcceptedUploads;
  readonly owner: string | undefined;
  readonly results: readonly UploadResultLine[] | undefined;
}): string {
  const { accepts, owner, results } = page;
  const folder = accepts.kind === 'many' ? ` in the folder <b><bdi>${escapeHtml(accepts.folder)}</bdi></b>` : '';
  const receiver = `<p>${owner === undefined ? 'The owner' : `<b><bdi>${escapeHtml(owner)}</bdi></b>`} receives your upload${folder}.</p>`;
  const isUsedUp = accepts.kind === 'one' && results?.some(({ kind }) => kind === 'stored') === true;
  const title = results === undefined ? `Upload ${accepts.kind === 'one' ? 'a file' : 'files'}` : resultTitle(results);
  const list =
    results === undefined || results.length === 0 ? '' : `<ul>\n${results.map(renderResult).join('')}</ul>\n`;
  return `${pageHead}${style}${pageTop(title)}${receiver}\n${list}${isUsedUp ? '' : renderForm(accepts)}`;
}

function resultTitle(results: readonly UploadResultLine[]): string {
  const stored = results.filter(({ kind }) => kind === 'stored').length;
  if (results.length === 0) return 'No file selected';
  if (stored === results.length) return stored === 1 ? 'File uploaded' : `${stored} files uploaded`;
  return results.length === 1 ? 'Upload failed' : `${stored} of ${results.length} files uploaded`;
}

function renderResult(result: UploadResultLine): string {
  const name = `<bdi>${escapeHtml(result.name)}</bdi>`;
  return result.kind === 'stored'
    ? `<li>${name}: ${result.bytes} ${result.bytes === 1 ? 'byte' : 'bytes'}\n`
    : `<li>${name} could not be uploaded: ${escapeHtml(result.reason)}\n`;
}

function renderForm(accepts: AcceptedUploads): string {
  const [label, multiple, note] =
    accepts.kind === 'many'
      ? ['Choose files, or drop them here:', ' multiple', 'If a name is taken, both files are kept.']
      : [
          'Choose a file, or drop it here:',
          '',
          `Your file will ${accepts.replaces ? 'replace' : 'be saved as'} <bdi>${escapeHtml(accepts.name)}</bdi>.`,
        ];
  return `<form method="post" enctype="multipart/form-data"><p><label>${label} <input type="file" name="file" required${multiple}></label><p>${note}<p><button>Upload</button></form>\n`;
}
