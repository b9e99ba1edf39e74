const RING = 'M8 1.75a6.25 6.25 0 1 0 0 12.5 6.25 6.25 0 0 0 0-12.5z';

/** Strokes on a square of 16. */
export const ICONS = {
  good: `${RING}M5.3 8.2l1.9 1.9 3.5-4`,
  bad: 'M8 2 1.5 13.5h13zM8 6.5v3.2M8 11.6v.1',
  wait: `${RING}M8 4.8V8l2.2 1.4`,
  unknown: `${RING}M6.2 6.4a1.8 1.8 0 1 1 2.6 1.6c-.5.3-.8.6-.8 1.2M8 11.3v.1`,
  info: `${RING}M8 7.5v3.5M8 5.1v.1`,
  check: 'M3.5 8.5l3 3 6-7',
  cross: 'M4 4l8 8M12 4l-8 8',
  copy: 'M5.5 5.5h8v8h-8zM10.5 3.5v-1h-8v8h1',
  folder: 'M2 3.5h4l1.5 1.8H14v7.2H2z',
  file: 'M4 2h5l3 3v9H4zM9 2v3h3',
  lock: 'M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2',
  trash: 'M2.5 4.5h11M6 4.5v-2h4v2M4 4.5l.6 9h6.8l.6-9',
  left: 'M10 3.5 5.5 8l4.5 4.5',
  right: 'M6 3.5 10.5 8 6 12.5',
  plus: 'M8 3.5v9M3.5 8h9',
  minus: 'M3.5 8h9',
  changed: 'M3 6.5h10l-2.5-2.5M13 9.5H3L5.5 12',
  search: 'M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM10.5 10.5l3 3',
  dark: 'M13.5 9.5A5.8 5.8 0 0 1 6.5 2.5a5.8 5.8 0 1 0 7 7z',
  light:
    'M8 5.2a2.8 2.8 0 1 0 0 5.6 2.8 2.8 0 0 0 0-5.6zM8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1' +
    'M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7',
  base: 'M4 4h8v8H4z',
  pin: 'M4.5 14V2.5H12l-2 3 2 3H4.5',
  drill: 'M8 2.5 13.5 8 8 13.5 2.5 8z',
  restore: 'M3 3v3.5h3.5M3.3 6.5A5 5 0 1 1 3.4 10',
  branch: 'M4 2v4a4 4 0 0 0 4 4h5M10.5 7.5 13 10l-2.5 2.5',
} as const;

export type IconName = keyof typeof ICONS;

export type Tone = 'good' | 'warn' | 'bad' | 'plain' | 'accent';
