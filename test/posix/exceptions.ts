// Reads the known pjdfstest failures from a table in docs/mount.md, with rows such as `| chmod/12.t: 5, 6 | why |`.
// Using the manual as the source keeps it accurate.

/** Returns check ids such as `chmod/12.t:5`. */
export function exceptionsIn(page: string): ReadonlySet<string> {
  const rows = page.matchAll(/^\| `([a-z_]+\/\d+\.t): ([\d, ]+)` \|/gm);
  return new Set(
    [...rows].flatMap(([, file, numbers = '']) => numbers.split(', ').map((number) => `${file}:${number}`)),
  );
}
