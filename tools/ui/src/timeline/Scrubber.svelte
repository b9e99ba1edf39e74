<!-- @component Lies over the plots, and turns pointer, wheel and keys into periods and moments. -->
<script lang="ts">
  import { on } from 'svelte/events';
  import { dateTime } from '../lib/time';
  import { count } from '../lib/words';
  import { contains, moved, percent, shareOf, timeAt, zoomed, type Period } from './period';
  import { countAt, type Series } from './series';

  const DRAG_PIXELS = 6;
  const KEY_STEP = 1 / 60;

  interface Props {
    period: Period;
    allSeries: Series[];
    selectedTime: number | null;
    show: (period: Period) => void;
    select: (time: number) => void;
  }

  let { period, allSeries, selectedTime, show, select }: Props = $props();
  let area: HTMLElement;
  // Both are shares of the width.
  let cursor = $state<number | null>(null);
  let dragStart = $state<number | null>(null);

  const share = $derived(cursor ?? shareOf(period, selectedTime ?? timeAt(period, 0.5)));
  const time = $derived(timeAt(period, share));
  const readout = $derived(
    allSeries.flatMap((series) => {
      const value = countAt(series, time);
      return value === undefined ? [] : count(value, series.name.slice(0, -1));
    }),
  );

  function follow(event: MouseEvent) {
    const { left, right } = area.getBoundingClientRect();
    cursor = shareOf({ from: left, to: right }, event.clientX);
  }

  function press(event: PointerEvent) {
    if (event.button !== 0) return;
    area.setPointerCapture(event.pointerId);
    follow(event);
    dragStart = cursor;
  }

  function release() {
    if (dragStart === null) return;
    const start = timeAt(period, dragStart);
    if (Math.abs(share - dragStart) * area.clientWidth < DRAG_PIXELS) select(time);
    else show(zoomed({ from: Math.min(start, time), to: Math.max(start, time) }, 1));
    dragStart = null;
  }

  function turn(event: WheelEvent) {
    event.preventDefault();
    follow(event);
    const { deltaX, deltaY } = event;
    if (Math.abs(deltaX) > Math.abs(deltaY)) show(moved(period, deltaX / area.clientWidth));
    else show(zoomed(period, 2 ** Math.max(-0.5, Math.min(0.5, deltaY / 250)), time));
  }

  function step(direction: number, far: boolean) {
    const next = share + direction * KEY_STEP;
    if (far || next < 0 || next > 1) show(moved(period, direction / 4));
    else cursor = next;
  }

  function type(event: KeyboardEvent) {
    const zoomIn = () => show(zoomed(period, 0.5, time));
    const zoomOut = () => show(zoomed(period, 2, time));
    const actions: Record<string, () => void> = {
      ArrowLeft: () => step(-1, event.shiftKey),
      ArrowRight: () => step(1, event.shiftKey),
      ArrowUp: zoomIn,
      ArrowDown: zoomOut,
      '+': zoomIn,
      '=': zoomIn,
      '-': zoomOut,
      Home: () => (cursor = 0),
      End: () => (cursor = 1),
      Enter: () => select(time),
    };
    const action = actions[event.key];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  }

  function leave() {
    cursor = dragStart = null;
  }
</script>

<div
  class="area"
  role="slider"
  tabindex="0"
  aria-label="Time"
  aria-describedby="chart-keys"
  aria-valuemin={period.from}
  aria-valuemax={period.to}
  aria-valuenow={time}
  aria-valuetext={[dateTime(time), ...readout].join(', ')}
  bind:this={area}
  onpointerdown={press}
  onpointermove={follow}
  onpointerup={release}
  onpointerleave={leave}
  onpointercancel={leave}
  onkeydown={type}
  onfocus={() => (cursor = share)}
  onblur={leave}
  {@attach (element) => on(element, 'wheel', turn, { passive: false })}
>
  {#if selectedTime !== null && contains(period, selectedTime)}
    <div class="selected" style:left={percent(shareOf(period, selectedTime))}></div>
  {/if}
  {#if dragStart !== null}
    <div
      class="dragged"
      style:left={percent(Math.min(dragStart, share))}
      style:width={percent(Math.abs(share - dragStart))}
    ></div>
  {/if}
  {#if cursor !== null}
    <div class="cursor" style:left={percent(share)}>
      <p class={['card small', { flipped: share > 0.5 }]}>
        {dateTime(time)}<br /><span class="muted">{readout.join(' · ')}</span>
      </p>
    </div>
  {/if}
</div>

<style>
  .area {
    position: absolute;
    inset: 0 0 0 var(--gutter);
    border-radius: 2px;
    cursor: crosshair;
    touch-action: pan-y;
    user-select: none;
  }

  .area > div {
    position: absolute;
    inset-block: 0 26px;
    pointer-events: none;
  }

  .selected {
    border-left: 1px dashed var(--accent);
  }

  .cursor {
    border-left: 1px solid var(--muted);
  }

  .dragged {
    background: color-mix(in srgb, var(--accent) 15%, transparent);
  }

  p {
    position: absolute;
    top: 8px;
    left: 8px;
    padding: 4px 9px;
    white-space: nowrap;
    box-shadow: 0 2px 8px #0002;
  }

  .flipped {
    right: 8px;
    left: auto;
  }
</style>
