export const SECOND = 1000;
export const MINUTE = 60 * SECOND;
export const HOUR = 60 * MINUTE;
export const DAY = 24 * HOUR;

const zones = new Intl.DateTimeFormat('en-GB', { timeZoneName: 'short' });
const days = new Intl.DateTimeFormat('en-GB', { day: 'numeric', month: 'short' });

export const ZONE = zones.resolvedOptions().timeZone;

function two(value: number): string {
  return String(value).padStart(2, '0');
}

/** Such as 14:03:59. */
export function timeOfDay(time: number): string {
  const date = new Date(time);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map(two).join(':');
}

/** Such as 3 Mar. */
export function day(time: number): string {
  return days.format(time);
}

/** Such as 2026-03-03 14:03:59 CET. */
export function dateTime(time: number): string {
  const date = new Date(time);
  const zone = zones.formatToParts(time).find((part) => part.type === 'timeZoneName')?.value;
  const calendar = `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`;
  return `${calendar} ${timeOfDay(time)} ${zone}`;
}

export function duration(millis: number): string {
  if (millis < SECOND) return `${Math.round(millis)} ms`;
  if (millis < 10 * SECOND) return `${Number((millis / SECOND).toFixed(1))} s`;
  if (millis < 2 * MINUTE) return `${Math.floor(millis / SECOND)} s`;
  if (millis < HOUR) return `${Math.floor(millis / MINUTE)} min`;
  if (millis >= 2 * DAY) return `${Math.floor(millis / DAY)} days`;
  const minutes = Math.floor((millis % HOUR) / MINUTE);
  return `${Math.floor(millis / HOUR)} h${minutes ? ` ${minutes} min` : ''}`;
}

export function age(time: number, now: number): string {
  const millis = Math.round((now - time) / SECOND) * SECOND;
  if (millis < -MINUTE) return `${duration(-millis)} ahead`;
  return millis < SECOND ? 'just now' : `${duration(millis)} ago`;
}
