<script lang="ts">
  import type { Moment } from '../api';
  import { count, size } from '../lib/words';
  import Badge from '../parts/Badge.svelte';
  import Remarks from '../parts/Remarks.svelte';
  import Time from '../parts/Time.svelte';

  const WORTH = {
    proven: { text: 'confirmed', tone: 'good', icon: 'good' },
    complete: { text: 'complete', tone: 'plain', icon: 'check' },
    incomplete: { text: 'incomplete', tone: 'warn', icon: 'bad' },
  } as const;

  let { moment }: { moment: Moment } = $props();
</script>

<p class="row">
  <strong>Revision {moment.revision}</strong>
  <Badge {...WORTH[moment.worth]} />
  {#if moment.time !== null}<Time time={moment.time} />{/if}
  <span class="muted">{count(moment.keys, 'key')}, {size(moment.bytes)}</span>
</p>
<Remarks remarks={moment.remarks} warning={moment.worth === 'incomplete'} />
