// The console's icons, as strokes on a 24×24 grid. Each is accompanied by a label, so screen readers skip them.

const strokes = {
  folder: 'M3 6a1 1 0 0 1 1-1h5l2 2.500h9a1 1 0 0 1 1 1V18a1 1 0 0 1-1 1H4a1 1 0 0 1-1-1z',
  other: 'M6 3h8l4 4v14H6zM14 3v4h4',
  text: 'M6 3h8l4 4v14H6zM9 12h6M9 16h6',
  picture: 'M4 5h16v14H4zM4 16l5-5 4 4 2-2 5 4M15.500 9h.010',
  film: 'M4 5h16v14H4zM10 9v6l5-3z',
  sound: 'M9 17V6l10-2v11M9 17a2.500 2.500 0 1 1-.010-.200M19 15a2.500 2.500 0 1 1-.010-.200',
  list: 'M4 7h16M4 12h16M4 17h16',
  tiles: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  clock: 'M12 3a9 9 0 1 0 .010 0M12 7v5l3 2',
  up: 'M12 16V4M7 9l5-5 5 5M5 20h14',
  close: 'M6 6l12 12M18 6L6 18',
} as const;

export function Icon({ name }: { readonly name: keyof typeof strokes }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={strokes[name]} />
    </svg>
  );
}
