// Rotates a list, for round-robin selection.

export function rotate<T>(items: readonly T[], steps: number): readonly T[] {
  if (items.length < 2) return items;
  const at = steps % items.length;
  return [...items.slice(at), ...items.slice(0, at)];
}
