// `offshore serve` names a machine's seeders `NAME-disk1` and so on, and its other nodes `NAME`.

export function machineNameOf(node: string): string {
  return node.replace(/-disk\d+$/, '');
}
