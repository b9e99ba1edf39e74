<script lang="ts">
  import { dateTime } from '../lib/time';

  let { from, to }: { from: number; to: number } = $props();

  /** Date and zone are said once if both ends have the same. */
  const ends = $derived.by(() => {
    const [start, end] = [dateTime(from), dateTime(to)];
    const [date, time, zone] = start.split(' ');
    if (start === end) return [start];
    return end.startsWith(`${date} `) && end.endsWith(` ${zone}`)
      ? [`${date} ${time}`, end.slice(end.indexOf(' ') + 1)]
      : [start, end];
  });
</script>

<span>{ends[0]}</span>
{#if ends[1]}to <span>{ends[1]}</span>{/if}

<style>
  span {
    white-space: nowrap;
  }
</style>
