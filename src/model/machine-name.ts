// `offshore serve` names a machine's seeders `NAME-disk1` and so on, and its other nodes `NAME`.

export function machineNameOf(node: string): string {
  return node.replace(/-disk\d+$/, '');
}

/** What the removal of a machine does, for the question that precedes it. */
export function removalText(
  name: string,
  { lostDisks, remainingDisks }: { readonly lostDisks: readonly string[]; readonly remainingDisks: number },
): string {
  const copies = ['only ONE copy', 'two copies'][remainingDisks - 1] ?? 'all their copies';
  const lost =
    lostDisks.length === 0
      ? `The data on ${name} is moved to the other disks first.`
      : `These disks do not respond, and can never be used with their data again: ${lostDisks.join(', ')}.`;
  return `${lost} ${remainingDisks === 1 ? '1 disk remains' : `${remainingDisks} disks remain`}, so files will have ${copies}.`;
}

export function secondMachineText(first: string): string {
  return `A second machine adds a copy of every file, but ${first} must still be on to reach them. With three machines, any one can be off.`;
}
