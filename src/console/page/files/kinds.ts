// Classifies a file by its extension, for icons, the viewer and search.

import type { FolderEntry } from '../../api/file-calls.ts';

export const extensions = {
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

export type FileCategory = keyof typeof extensions | 'folder' | 'other';

export function extensionOf(name: string): string {
  return /\.([^.]+)$/.exec(name)?.[1]?.toLowerCase() ?? '';
}

export function kindOf({ name, kind }: Pick<FolderEntry, 'name' | 'kind'>): FileCategory {
  if (kind === 'directory') return 'folder';
  const extension = extensionOf(name);
  return (
    (['picture', 'film', 'sound', 'text'] as const).find((each) => extensions[each].includes(extension)) ?? 'other'
  );
}

/** `beach (2).jpg`. */
export function numberedName(name: string, number: number): string {
  return name.replace(/(?<=.)(\.[^.]+)?$/s, (extension) => ` (${number})${extension}`);
}
