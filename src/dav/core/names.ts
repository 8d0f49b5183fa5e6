// Maps names between URLs and the namespace. Explorer cannot open names with certain characters, so it receives them
// offset by U+F000, as in Cygwin. They are mapped back for Office too, because Explorer passes names on to it. For all
// other clients these are ordinary characters.

import { limits } from '../../base/limits.ts';
import { encodeUtf8 } from '../../base/utf8.ts';
import { fromWindowsName } from '../../base/windows-names.ts';

export function isExplorer(userAgent: string | undefined): boolean {
  return userAgent?.startsWith('Microsoft-WebDAV-MiniRedir') === true;
}

function isWindowsClient(userAgent: string | undefined): boolean {
  return /Microsoft|ms-office|DavClnt/i.test(userAgent ?? '');
}

/** The stored names that a name in a URL can mean, best first. macOS sends names decomposed, while other systems store them composed. */
export function nameVariants(name: string, userAgent: string | undefined): readonly string[] {
  if (/^[ -~]*$/.test(name)) return [name];
  const names = isWindowsClient(userAgent) ? [name, fromWindowsName(name)] : [name];
  const forms = [...new Set(names.flatMap((each) => [each, each.normalize('NFC'), each.normalize('NFD')]))];
  // Decomposing makes a name longer.
  const storable = forms.filter((form) => encodeUtf8(form).length <= limits.nameBytesMax);
  return storable.length === 0 ? [name] : storable;
}

/** The form in which a new name is stored. */
export function normalizeNewName(name: string, userAgent: string | undefined): string {
  const composed = (isWindowsClient(userAgent) ? fromWindowsName(name) : name).normalize('NFC');
  return encodeUtf8(composed).length <= limits.nameBytesMax ? composed : name;
}
