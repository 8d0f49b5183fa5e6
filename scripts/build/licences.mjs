// The text of `offshore licences`: what a bundle holds and on which terms, taken from the packages themselves. First the list, then an empty line,
// then the full texts, which the licences want to travel with every copy.

import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../source-files.mjs';

/** Libraries that a package's addon or WebAssembly was compiled with: they are inside, and no import shows it. */
const compiledInto = {
  'node_modules/classic-level': [
    { name: 'leveldb', version: '1.20', licence: 'BSD-3-Clause', file: 'deps/leveldb/leveldb-1.20/LICENSE' },
    { name: 'snappy', version: '', licence: 'BSD-3-Clause', file: 'deps/snappy/snappy/COPYING' },
  ],
  'node_modules/@jsquash/jpeg': [{ name: 'mozjpeg', version: '', licence: 'IJG AND BSD-3-Clause AND Zlib', file: 'codec/LICENSE.codec.md', notice: 'This software is based in part on the work of the Independent JPEG Group.\n\n' }],
  'node_modules/@jsquash/png': [{ name: 'image-png', version: '', licence: 'MIT and others, see its text', file: 'codec/LICENSE.codec.md' }],
  'node_modules/@jsquash/webp': [{ name: 'libwebp', version: '', licence: 'BSD-3-Clause', file: 'codec/LICENSE.codec.md' }],
};

/** `inputs`: the files of esbuild's metafile. `others`: what is inside besides, as `{ name, version, licence, text }`. */
export function licenceText(inputs, others = []) {
  const folders = new Set(inputs.map((path) => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0]).filter((folder) => folder !== undefined));
  const parts = [partOf('.'), ...others, ...[...folders].sort().flatMap((folder) => [partOf(folder), ...librariesOf(folder)])];
  const widths = ['name', 'version'].map((field) => Math.max(...parts.map((part) => part[field].length)));
  const list = parts.map(({ name, version, licence }) => `${name.padEnd(widths[0])}  ${version.padEnd(widths[1])}  ${licence}\n`);
  const texts = parts.map(({ name, version, text }) => `\n${'='.repeat(80)}\n${`${name} ${version}`.trim()}\n\n${text.trim()}\n`);
  return `${list.join('')}${texts.join('')}`;
}

function librariesOf(folder) {
  return (compiledInto[folder] ?? []).map(({ file, notice = '', ...part }) => ({ ...part, text: notice + readFileSync(join(root, folder, file), 'utf8') }));
}

/** What a package's folder says about itself. */
export function partOf(folder) {
  const { name, version, license: licence, author, homepage } = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
  if (typeof licence !== 'string') throw new Error(`${folder} does not declare a licence, so it cannot be bundled`);
  const file = readdirSync(join(root, folder)).find((each) => /^licen[cs]e(?:\.|$)/i.test(each));
  const whose = [typeof author === 'object' ? author.name : author, homepage].filter((each) => each !== undefined).join(', ');
  return { name, version, licence, text: file === undefined ? `${licence}${whose === '' ? '' : `, ${whose}`} (the package has no licence file)` : readFileSync(join(root, folder, file), 'utf8') };
}
