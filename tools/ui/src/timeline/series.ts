import type { Activity, Timeline } from '../api';
import { contains, shareOf, type Period } from './period';

/** Counts in equal parts of a period. */
export interface Series extends Period {
  name: string;
  counts: number[];
  /** The name of a CSS variable. */
  colour: string;
  height: number;
}

/** Each has a scale of its own: steady writes would dwarf a burst of deletes. */
export function seriesOf(timeline: Timeline, activity: Activity | null): Series[] {
  const { from, to } = activity ?? timeline;
  return activity
    ? [
        { name: 'deletes', counts: activity.deletes, colour: '--accent', height: 76, from, to },
        { name: 'writes', counts: activity.writes, colour: '--bars', height: 104, from, to },
      ]
    : [{ name: 'revisions', counts: timeline.revisions, colour: '--bars', height: 180, from, to }];
}

export function countAt(series: Series, time: number): number | undefined {
  if (!contains(series, time)) return undefined;
  const { counts } = series;
  return counts[Math.min(counts.length - 1, Math.floor(shareOf(series, time) * counts.length))];
}
