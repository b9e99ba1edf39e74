<script lang="ts">
  import uPlot from 'uplot';
  import { theme } from '../lib/theme.svelte';
  import { duration } from '../lib/time';
  import { length, type Period } from './period';
  import { AXIS_HEIGHT, plotData, plotOptions } from './plot';
  import type { Series } from './series';

  let { series, period, withTimes }: { series: Series; period: Period; withTimes: boolean } =
    $props();
  const colour = $derived(series.colour);
  const height = $derived(series.height + (withTimes ? AXIS_HEIGHT : 0));
  let width = $state(0);

  function draw(target: HTMLElement) {
    // A canvas does not follow CSS.
    void theme.name;
    const plot = new uPlot(plotOptions(colour, withTimes), [[], []], target);
    $effect(() => {
      if (width === 0) return;
      plot.batch(() => {
        plot.setSize({ width, height });
        plot.setData(plotData(series), false);
        plot.setScale('x', { min: period.from, max: period.to });
      });
    });
    return () => plot.destroy();
  }
</script>

<div class="bars" style:height="{height}px" bind:clientWidth={width}>
  <div aria-hidden="true" {@attach draw}></div>
  <p class="muted">
    <strong>{series.name}</strong> per {duration(length(series) / series.counts.length)}
  </p>
</div>

<style>
  .bars {
    position: relative;
    margin-top: 16px;
  }

  .bars > * {
    position: absolute;
  }

  p {
    top: -12px;
    left: var(--gutter);
    font-size: 0.72rem;
  }

  strong {
    color: var(--text);
    font-weight: 600;
    text-transform: capitalize;
  }
</style>
