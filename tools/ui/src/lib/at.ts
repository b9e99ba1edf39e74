import { dateTime } from './time';

export function atRevision(revision: number): string {
  return `rev:${revision}`;
}

/** Another revision of the history that the `at` of a Moment is in. */
export function besides(at: string, revision: number): string {
  return at.replace(/^rev:\d+/, atRevision(revision));
}

export function atTime(time: number): string {
  return new Date(time).toISOString().replace(/\.\d+Z$/, 'Z');
}

/** The time that `at` names, if it names one. */
export function timeOf(at: string): number | null {
  return (/^\d{4}-\d\d-\d\dT.*Z$/.test(at) && Date.parse(at)) || null;
}

/** `at` as it stands in a field: a time is in the browser's zone. */
export function typedForm(at: string): string {
  const time = timeOf(at);
  return time === null ? at : dateTime(time).replace(/ \S+$/, '');
}

/** A time without a zone is the browser's, which the server cannot know. */
export function fromTyped(typed: string): string {
  const text = typed.trim();
  if (/^\d[\d,]*$/.test(text)) return `rev:${text.replaceAll(',', '')}`;
  const today = dateTime(Date.now()).slice(0, 10);
  const [, date = today, time] =
    /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d\d:\d\d(?::\d\d)?)$/.exec(text) ?? [];
  const local = time ? Date.parse(`${date}T${time}`) : NaN;
  return Number.isNaN(local) ? text || 'latest' : atTime(local);
}
