<script lang="ts">
  import type { Moment } from '../api';
  import { count, size } from '../lib/words';
  import Badge from '../parts/Badge.svelte';
  import Remarks from '../parts/Remarks.svelte';
  import Time from '../parts/Time.svelte';

  const WORTH = {
    proven: { tone: 'good', icon: 'good' },
    complete: { tone: 'plain', icon: 'check' },
    incomplete: { tone: 'warn', icon: 'bad' },
  } as const;

  let { moment }: { moment: Moment } = $props();
</script>

<p class="row">
  <strong>Revision {moment.revision}</strong>
  <Badge text={moment.worth} {...WORTH[moment.worth]} />
  {#if moment.time !== null}<Time time={moment.time} />{/if}
  <span class="muted">{count(moment.keys, 'key')}, {size(moment.bytes)}</span>
</p>
<Remarks remarks={moment.remarks} warning={moment.worth === 'incomplete'} />
