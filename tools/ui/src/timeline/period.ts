import { DAY, MINUTE } from '../lib/time';

export interface Period {
  from: number;
  to: number;
}

const SHORTEST = MINUTE;
const LONGEST = 3650 * DAY;

export function length({ from, to }: Period): number {
  return to - from;
}

export function contains(period: Period, time: number): boolean {
  return time >= period.from && time <= period.to;
}

/** Where a time lies, from 0 at the start to 1 at the end; those outside lie at the edge. */
export function shareOf(period: Period, time: number): number {
  return Math.min(1, Math.max(0, (time - period.from) / (length(period) || 1)));
}

export function percent(share: number): string {
  return `${share * 100}%`;
}

export function timeAt(period: Period, share: number): number {
  return Math.round(period.from + share * length(period));
}

/** The time `around` stays where it is. */
export function zoomed(period: Period, factor: number, around = timeAt(period, 0.5)): Period {
  const millis = Math.min(LONGEST, Math.max(SHORTEST, length(period) * factor));
  const from = Math.round(around - shareOf(period, around) * millis);
  return { from, to: from + Math.round(millis) };
}

export function moved(period: Period, share: number): Period {
  return { from: timeAt(period, share), to: timeAt(period, 1 + share) };
}

/** Slides a period back so that it does not end after `last`. */
export function endingBy(period: Period, last: number): Period {
  return period.to <= last ? period : { from: last - length(period), to: last };
}

export function parsePeriod(from?: string, to?: string): Period | null {
  const period = { from: Date.parse(from ?? ''), to: Date.parse(to ?? '') };
  return period.from < period.to ? period : null;
}
