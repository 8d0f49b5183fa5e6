// The console's icons, as strokes on a 24×24 grid. Each is accompanied by a label, so screen readers skip them.

import type { FileCategory } from '../files/kinds.ts';

const sheet = 'M7 3h7l5 5v11a2 2 0 0 1-2 2H7a2 2 0 0 1-2-2V5a2 2 0 0 1 2-2z';
const frame = 'M5 4h14a2 2 0 0 1 2 2v12a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V6a2 2 0 0 1 2-2z';
const circle = 'M21 12a9 9 0 1 1-18 0 9 9 0 0 1 18 0';

const strokes = {
  folder: 'M3 6.500a2 2 0 0 1 2-2h4l2 2.500h8a2 2 0 0 1 2 2v8.500a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2z',
  other: `${sheet}M14 3v5M14 8h5`,
  text: `${sheet}M9 13h6M9 17h4`,
  picture: `${frame}M3 16l5-5 9 9M16 9h.010`,
  film: `${frame}M10 9l5 3-5 3z`,
  sound: `${frame}M8 10v4M12 8v8M16 11v2`,
  list: 'M4 7h16M4 12h16M4 17h16',
  tiles: 'M4 4h6v6H4zM14 4h6v6h-6zM4 14h6v6H4zM14 14h6v6h-6z',
  clock: `${circle}M12 7v5l3 2`,
  up: 'M12 15V4M7 9l5-5 5 5M5 20h14',
  down: 'M12 4v11M7 10l5 5 5-5M5 20h14',
  close: 'M6 6l12 12M18 6L6 18',
  plus: 'M12 5v14M5 12h14',
  more: 'M5 11.400v1.200h1v-1.200zM11.500 11.400v1.200h1v-1.200zM18 11.400v1.200h1v-1.200z',
  previous: 'M15 5l-7 7 7 7',
  next: 'M9 5l7 7-7 7',
  check: 'M5 13l4 4L19 7',
  search: 'M17 10.500a6.500 6.500 0 1 1-13 0 6.500 6.500 0 0 1 13 0M15.500 15.500 20 20',
  people:
    'M12.500 8a3.500 3.500 0 1 1-7 0 3.500 3.500 0 0 1 7 0M3 20a6 5.500 0 0 1 12 0M16 4.700a3.500 3.500 0 0 1 0 6.600M18 15a6 5.500 0 0 1 3 5',
  person: 'M16 8a4 4 0 1 1-8 0 4 4 0 0 1 8 0M5 21a7 6 0 0 1 14 0',
  link: 'M10 14a4 4 0 0 0 6 0l3-3a4.200 4.200 0 0 0-6-6l-1 1M14 10a4 4 0 0 0-6 0l-3 3a4.200 4.200 0 0 0 6 6l1-1',
  trash: 'M4 7h16M9 7V4h6v3M6 7l1 13h10l1-13M10 11v5M14 11v5',
  rename: 'M4 20l1-4L16 5a2.100 2.100 0 0 1 3 3L8 19zM14 7l3 3',
  move: 'M4 12h12M12 7l5 5-5 5M20 5v14',
  undo: 'M8 5 4 9l4 4M4 9h11a5 5 0 0 1 0 10h-4',
  lock: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  key: 'M12 15.500a4.500 4.500 0 1 1-9 0 4.500 4.500 0 0 1 9 0M11 12l8-8M16 7l3 3',
  shield: 'M12 3l8 3v6c0 4.500-3.500 7.500-8 9-4.500-1.500-8-4.500-8-9V6zM9 12l2 2 4-4',
  warning: 'M12 4l9 16H3zM12 10v4M12 17h.010',
  gauge: 'M5 19a9 9 0 1 1 14 0zM12 14l4-5',
  machine: 'M4 4h16v7H4zM4 13h16v7H4zM8 7.500h.010M8 16.500h.010',
  cloud: 'M7 19a4.500 4.500 0 0 1-.500-9 6 6 0 0 1 11.500 1 4 4 0 0 1-1 8z',
  bell: 'M5 17l1.500-3v-4a5.500 5.500 0 0 1 11 0v4l1.500 3zM10 20.500h4',
  chart: 'M3 12h4l3-7 4 14 3-7h4',
  settings: 'M4 7h8M16 7h4M16 4v6M4 17h4M12 17h8M8 14v6',
  phone: 'M8 3h8a1 1 0 0 1 1 1v16a1 1 0 0 1-1 1H8a1 1 0 0 1-1-1V4a1 1 0 0 1 1-1M12 18h.010',
  laptop: 'M5 5h14v10H5zM3 19h18',
  exit: 'M10 4H5v16h5M10 12h10M16 8l4 4-4 4',
} as const;

export type IconName = keyof typeof strokes;

export function Icon({ name, class: extra = '' }: { readonly name: IconName; readonly class?: string }) {
  return (
    <svg class={`icon ${extra}`} viewBox="0 0 24 24" aria-hidden="true">
      <path d={strokes[name]} />
    </svg>
  );
}

/** Filled, in the colour of its kind. */
export function FileIcon({ kind }: { readonly kind: FileCategory }) {
  return <Icon name={kind} class={`file is-${kind}`} />;
}

export function Logo() {
  return (
    <svg class="logo" viewBox="0 0 32 32" aria-hidden="true">
      <path d="M7 11q3-3 6 0t6 0 6 0M7 16q3-3 6 0t6 0 6 0M7 21q3-3 6 0t6 0 6 0" />
    </svg>
  );
}
