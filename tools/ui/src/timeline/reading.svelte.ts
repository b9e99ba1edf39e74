import type { Activity, Timeline } from '../api';
import type { Parameters } from '../lib/call';
import { query, type Query } from '../lib/query.svelte';
import { MINUTE } from '../lib/time';

export const BUCKETS = innerWidth < 600 ? 48 : 144;
export const POLL_MILLIS = 10_000;

const UNASKED_BYTES = 256_000_000;

// Shared by the views, so that the server reads a period once for all of them.
let fresh = $state(Date.now());

/** The changes of a timeline's period. A long read begins only when the visitor asks for it. */
export class Reading {
  readonly activity: Query<Activity>;
  #timeline: Query<Timeline>;
  #subject: () => string;
  #allowed = $state('');

  constructor(timeline: Query<Timeline>, parameters: () => Parameters | null) {
    this.#timeline = timeline;
    this.#subject = () => JSON.stringify(parameters());
    $effect.pre(() => {
      if (timeline.current && timeline.current.readBytes < UNASKED_BYTES) this.allow();
    });
    // While the next timeline is on its way, the last changes stay on the chart.
    let last: Parameters | null = null;
    this.activity = query('activity', () => {
      if (timeline.pending) return last;
      const given = this.#allowed === this.#subject() ? parameters() : null;
      return (last = given && { ...given, buckets: BUCKETS, fresh });
    });
  }

  /** How much there is to read, if that waits for the visitor's word. */
  get offeredBytes(): number | null {
    return this.#allowed === this.#subject() ? null : (this.#timeline.current?.readBytes ?? null);
  }

  get isBehind(): boolean {
    const timeline = this.#timeline.current;
    const activity = this.activity.current;
    if (!timeline || !activity) return false;
    return Math.min(timeline.last, timeline.to) - activity.readUntil > MINUTE;
  }

  allow(): void {
    this.#allowed = this.#subject();
  }

  readAgain(): void {
    fresh = Date.now();
  }
}
