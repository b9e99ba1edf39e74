<script lang="ts">
  import type { Cluster, Usage } from '../api';
  import { dateTime } from '../lib/time';
  import { size } from '../lib/words';
  import Card from '../parts/Card.svelte';
  import Bars from '../timeline/Bars.svelte';
  import { GUTTER } from '../timeline/plot';
  import { FIGURES } from './figures';

  let { usage, db }: { usage: Usage; db: Cluster['db'] } = $props();
  const series = $derived({
    name: 'bytes written',
    counts: usage.written,
    colour: '--bars',
    height: 130,
    from: usage.from,
    to: usage.to,
  });
</script>

<Card title="Total">
  {#snippet aside()}
    <p class="muted small">
      At revision {usage.revision}, {dateTime(usage.to)}.
      {#if db}
        The fullest db has {size(db.bytes)}{db.quotaBytes ? `, ${db.percent} % of its quota` : ''}.
      {/if}
    </p>
  {/snippet}
  <div class="padded stack" style:--gutter="{GUTTER}px">
    <dl>
      {#each FIGURES as { title, text } (title)}
        <div>
          <dt class="muted small">{title}</dt>
          <dd>{text(usage.total)}</dd>
        </div>
      {/each}
    </dl>
    <Bars {series} period={series} withTimes />
    {#if usage.fromOldest}<p class="muted small">
        The backups begin in this period. Earlier writes that the first backup holds are counted at
        its time.
      </p>{/if}
  </div>
</Card>

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(90px, 1fr));
    gap: 8px;
  }

  dd {
    font-size: 1.125rem;
    font-weight: 600;
  }
</style>
