<script lang="ts">
  import type { Lane, Timeline } from '../api';
  import { linkHere } from '../lib/route.svelte';
  import { dateTime } from '../lib/time';
  import Badge from '../parts/Badge.svelte';
  import Icon from '../parts/Icon.svelte';
  import Pattern from './Pattern.svelte';
  import { contains, percent, shareOf, type Period } from './period';
  import { describe, within } from './stretches';

  const STATES = {
    current: { text: 'current', tone: 'plain' },
    replaced: { text: 'replaced by a restore', tone: 'plain' },
    conflict: { text: 'contradicts another history', tone: 'bad', icon: 'bad' },
  } as const;

  let { lane, timeline, period }: { lane: Lane; timeline: Timeline; period: Period } = $props();
  const { id, origin } = $derived(lane);
  const marks = $derived(
    timeline.marks.filter((mark) => mark.history === id && contains(period, mark.time)),
  );
  const left = (time: number) => percent(shareOf(period, time));
</script>

<li>
  <div class="marks" aria-hidden="true">
    {#each marks as { kind, time, told, failed }, index (index)}
      <span class={{ failed }} style:left={left(time)} title="{told}, {dateTime(time)}">
        <Icon name={failed ? 'bad' : kind} size={14} />
      </span>
    {/each}
  </div>
  <div class="track">
    {#if origin && origin.time >= period.from && origin.revisionTime <= period.to}
      <span
        class="branch"
        style:left={left(origin.revisionTime)}
        style:right={percent(1 - shareOf(period, origin.time))}
      ></span>
    {/if}
    {#each within(lane.stretches, period) as stretch, index (index)}
      <span
        class={stretch.kind}
        role="img"
        aria-label={describe(stretch)}
        title="{describe(stretch)}, {dateTime(stretch.from)} to {dateTime(stretch.to)}"
        style:left={left(stretch.from)}
        style:right={percent(1 - shareOf(period, stretch.to))}
      >
        <Pattern kind={stretch.kind} />
      </span>
    {/each}
  </div>
  <p class="row muted small">
    <span>History <code>{id}</code></span>
    <Badge {...STATES[lane.state]} />
    <span>saved by {lane.machines.join(', ')}</span>
    {#if origin}
      <span>
        <Icon name="branch" size={14} /> from <code>{origin.history}</code> at revision {origin.revision}
      </span>
    {/if}
    {#if id !== timeline.history}
      <a href={linkHere({ history: id, at: null })}>Show this history</a>
    {:else if timeline.lanes.length > 1}
      <Badge text="shown above" tone="accent" icon="check" />
    {/if}
  </p>
</li>

<style>
  .marks,
  .track {
    position: relative;
    height: 16px;
  }

  .marks > span {
    position: absolute;
    display: flex;
    translate: -50%;
    background: var(--card);
    color: var(--muted);
  }

  .marks > .failed {
    z-index: 1;
    color: var(--bad);
  }

  .track {
    height: 10px;
    margin-bottom: 5px;
    border-radius: 2px;
    background: var(--inset);
  }

  .track > span {
    position: absolute;
    inset-block: 0;
    min-width: 2px;
  }

  /* However short a gap is, it must be seen. */
  .track > .missing {
    z-index: 1;
    inset-block: -2px;
    min-width: 6px;
  }

  .track > .branch {
    inset-block: 4px -14px;
    border: dashed var(--muted);
    border-width: 1px 0 0 1px;
    border-top-left-radius: 8px;
  }

  p {
    gap: 2px 10px;
  }
</style>
