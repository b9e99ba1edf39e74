<script lang="ts">
  import { clock } from '../lib/clock.svelte';
  import { age, dateTime } from '../lib/time';

  let { time, asAge = false }: { time: number; asAge?: boolean } = $props();
  const forms = $derived([dateTime(time), age(time, clock.now)]);
</script>

<time datetime={new Date(time).toISOString()} title={forms[asAge ? 0 : 1]}>
  {forms[asAge ? 1 : 0]}
</time>

<style>
  time {
    white-space: nowrap;
  }
</style>
