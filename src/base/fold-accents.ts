// Reduces a name to the letters that people type when they search for it: `Müller` to `muller`.

/** Letters that Unicode does not decompose. */
const plainLetters: Readonly<Record<string, string>> = { ß: 'ss', æ: 'ae', œ: 'oe', ø: 'o', ł: 'l', đ: 'd', ı: 'i' };

/** Marks of other scripts than Latin, Greek and Cyrillic stay, because they change the word. */
export function foldAccents(text: string): string {
  const lower = text.toLowerCase();
  if (/^[ -~]*$/.test(lower)) return lower;
  return lower
    .normalize('NFD')
    .replace(/[\u0300-\u036f]/g, '')
    .replace(/[ßæœøłđı]/g, (letter) => plainLetters[letter] ?? letter)
    .normalize('NFC');
}
