<!-- @component The marks and gaps of the chart in words. -->
<script lang="ts">
  import type { Timeline } from '../api';
  import { atRevision } from '../lib/at';
  import { linkHere } from '../lib/route.svelte';
  import { number, sentence } from '../lib/words';
  import Card from '../parts/Card.svelte';
  import Empty from '../parts/Empty.svelte';
  import Icon from '../parts/Icon.svelte';
  import Time from '../parts/Time.svelte';
  import TimeSpan from '../parts/TimeSpan.svelte';
  import { contains } from './period';
  import { describe, within } from './stretches';

  const FIRST = 6;

  let { timeline, readable }: { timeline: Timeline; readable: boolean } = $props();
  let all = $state(false);

  const gaps = $derived(
    timeline.lanes
      .flatMap((lane) => within(lane.stretches, timeline))
      .filter(({ kind }) => kind === 'missing' || kind === 'expired')
      .reverse(),
  );
  const marks = $derived(
    timeline.marks
      .filter(({ time }) => contains(timeline, time))
      .sort((one, other) => other.time - one.time),
  );
</script>

<Card title="Gaps and events">
  {#if gaps.length + marks.length === 0}
    <Empty>No gap, full snapshot, pin, drill or restore in this period.</Empty>
  {:else}
    <ul class="divided">
      {#each all ? gaps : gaps.slice(0, FIRST) as gap, index (index)}
        <li>
          <span class={gap.kind === 'missing' ? 'failed' : 'muted'}><Icon name="bad" /></span>
          <p>
            {describe(gap)}<br /><span class="muted small">
              <TimeSpan from={gap.from} to={gap.to} />
            </span>
          </p>
        </li>
      {/each}
      {#each all ? marks : marks.slice(0, FIRST) as { kind, time, revision, history, told, failed }, index (index)}
        <li>
          <span class={failed ? 'failed' : 'muted'}><Icon name={failed ? 'bad' : kind} /></span>
          <p>
            {sentence(told)}<br />
            <span class="muted small">
              <Time {time} />
              {#if readable && revision > 0}
                {const place = $derived(history === timeline.history ? {} : { history })}
                · <a href={linkHere({ ...place, at: atRevision(revision) })}>revision {revision}</a>
              {/if}
            </span>
          </p>
        </li>
      {/each}
      {#if !all && Math.max(gaps.length, marks.length) > FIRST}
        <li>
          <button type="button" class="button" onclick={() => (all = true)}>
            Show all {number(gaps.length + marks.length)}
          </button>
        </li>
      {/if}
    </ul>
  {/if}
</Card>

<style>
  li {
    display: flex;
    gap: 10px;
    padding-block: 8px;
  }

  .failed {
    color: var(--bad);
  }
</style>
