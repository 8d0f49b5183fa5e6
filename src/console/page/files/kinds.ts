// Classifies a file by its extension, for icons, the viewer and search.

import type { Entry } from '../../api/file-calls.ts';

export const endings = {
  picture: ['jpg', 'jpeg', 'png', 'gif', 'webp', 'avif', 'bmp', 'svg', 'heic'],
  film: ['mp4', 'webm', 'mov', 'm4v', 'mkv'],
  sound: ['mp3', 'm4a', 'ogg', 'opus', 'flac', 'wav'],
  text: [
    'txt',
    'md',
    'pdf',
    'log',
    'json',
    'csv',
    'xml',
    'html',
    'css',
    'js',
    'ts',
    'py',
    'sh',
    'c',
    'h',
    'yml',
    'yaml',
    'toml',
    'ini',
    'conf',
  ],
};

export type Kind = keyof typeof endings | 'folder' | 'other';

export function endingOf(name: string): string {
  return /\.([^.]+)$/.exec(name)?.[1]?.toLowerCase() ?? '';
}

export function kindOf({ name, kind }: Pick<Entry, 'name' | 'kind'>): Kind {
  if (kind === 'directory') return 'folder';
  const ending = endingOf(name);
  return (['picture', 'film', 'sound', 'text'] as const).find((each) => endings[each].includes(ending)) ?? 'other';
}

/** `beach (2).jpg`. */
export function numbered(name: string, number: number): string {
  return name.replace(/(?<=.)(\.[^.]+)?$/s, (ending) => ` (${number})${ending}`);
}
