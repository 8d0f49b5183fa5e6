// `String.prototype.split` calls into V8's runtime, which takes several times as long as this loop for a few short parts.

export function splitText(text: string, separator: '/' | ',' | ';'): string[] {
  const parts: string[] = [];
  let start = 0;
  for (let end = text.indexOf(separator); end >= 0; end = text.indexOf(separator, start)) {
    parts.push(text.slice(start, end));
    start = end + 1;
  }
  parts.push(text.slice(start));
  return parts;
}
