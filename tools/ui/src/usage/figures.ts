import type { Amounts } from '../api';
import { number, size } from '../lib/words';

interface Figure {
  title: string;
  /** Whether it explains a list by size; otherwise it explains a list by writes. */
  isSize: boolean;
  text: (amounts: Amounts) => string;
}

export const FIGURES: Figure[] = [
  { title: 'Keys', isSize: true, text: ({ keys }) => number(keys) },
  { title: 'Live', isSize: true, text: ({ liveBytes }) => size(liveBytes) },
  { title: 'Old revisions', isSize: true, text: ({ oldBytes }) => size(oldBytes) },
  { title: 'Growth', isSize: false, text: ({ growthBytes }) => signed(growthBytes) },
  { title: 'Writes', isSize: false, text: ({ puts, deletes }) => number(puts + deletes) },
  { title: 'Written', isSize: false, text: ({ writtenBytes }) => size(writtenBytes) },
];

function signed(bytes: number): string {
  return bytes < 0 ? `−${size(-bytes)}` : `${bytes > 0 ? '+' : ''}${size(bytes)}`;
}
