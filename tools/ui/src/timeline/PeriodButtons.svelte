<script lang="ts">
  import type { Timeline } from '../api';
  import { DAY, HOUR, MINUTE, SECOND } from '../lib/time';
  import Icon from '../parts/Icon.svelte';
  import { length, moved, zoomed, type Period } from './period';

  const PRESETS = [
    ['10 min', 10 * MINUTE],
    ['1 h', HOUR],
    ['6 h', 6 * HOUR],
    ['24 h', DAY],
    ['7 d', 7 * DAY],
    ['30 d', 30 * DAY],
  ] as const;

  const STEPS = [
    { label: 'Earlier', icon: 'left', step: (period: Period) => moved(period, -0.5) },
    { label: 'Zoom out', icon: 'minus', step: (period: Period) => zoomed(period, 2) },
    { label: 'Zoom in', icon: 'plus', step: (period: Period) => zoomed(period, 0.5) },
    { label: 'Later', icon: 'right', step: (period: Period) => moved(period, 0.5) },
  ] as const;

  interface Props {
    period: Period;
    timeline: Timeline;
    show: (period: Period) => void;
  }

  let { period, timeline, show }: Props = $props();
</script>

<div class="row">
  <div class="choices" role="group" aria-label="The newest">
    {#each PRESETS as [label, millis] (label)}
      <button
        type="button"
        aria-current={Math.abs(length(period) - millis) < 2 * SECOND}
        onclick={() => show({ from: timeline.last - millis, to: timeline.last })}
      >
        {label}
      </button>
    {/each}
    <button
      type="button"
      onclick={() => show(zoomed({ from: timeline.first, to: timeline.last }, 1))}
    >
      All
    </button>
  </div>
  <div class="choices" role="group" aria-label="Move and zoom">
    {#each STEPS as { label, icon, step } (label)}
      <button type="button" aria-label={label} title={label} onclick={() => show(step(period))}>
        <Icon name={icon} size={14} />
      </button>
    {/each}
  </div>
</div>
