<script lang="ts">
  import type { Cluster, Mark } from '../api';
  import { dateTime, duration } from '../lib/time';
  import Badge from '../parts/Badge.svelte';
  import Time from '../parts/Time.svelte';
  import TimeSpan from '../parts/TimeSpan.svelte';

  let { cluster }: { cluster: Cluster } = $props();
  const { drill, reach } = $derived(cluster);
</script>

{#snippet age(time: number | null | undefined)}
  {#if time}<Time {time} asAge />{:else}None yet{/if}
{/snippet}

{#snippet point(title: string, mark: Mark | null, meaning: string, copyTime: number | null)}
  <div>
    <dt>{title}</dt>
    <dd class="figure">{@render age(mark?.time)}</dd>
    {#if mark}<dd>Revision {mark.revision}, {meaning}</dd>{/if}
    {#if copyTime}<dd>A protected copy, last caught up <Time time={copyTime} asAge /></dd>{/if}
  </div>
{/snippet}

<dl>
  {@render point('Newest point', cluster.newest, 'stored', cluster.copyTime)}
  {@render point('Newest confirmed point', cluster.proven, "matches the cluster's hash", null)}
  <div>
    <dt>Reach</dt>
    <dd class="figure">{reach ? duration(reach.millis) : 'None'}</dd>
    {#if reach}<dd>Any moment from {dateTime(reach.since)} to the newest point</dd>{/if}
    {#each reach?.outages ?? [] as { from, until }, index (index)}
      <dd>Except <TimeSpan {from} to={until} />, when the cluster was restored</dd>
    {/each}
    <dd>Newest full snapshot: {@render age(cluster.baseTime)}</dd>
  </div>
  <div>
    <dt>Last drill</dt>
    <dd class="figure row">
      {@render age(drill?.time)}
      {#if drill?.failure}
        <Badge text="failed" tone="bad" icon="cross" />
      {:else if drill}
        <Badge text="passed" tone="good" icon="check" />
      {/if}
    </dd>
    <dd>
      {#if !drill}
        No restore has been rehearsed from this repository
      {:else if drill.failure}
        On {drill.machine}: {drill.failure}
      {:else}
        Restored in {duration(drill.restoreMillis)}, {duration(drill.totalMillis)} in all, on {drill.machine};
        the point was {duration(drill.pointAgeMillis)} old
      {/if}
    </dd>
  </div>
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: repeat(4, minmax(0, 1fr));
    color: var(--muted);
    font-size: 0.78rem;
  }

  div {
    padding: 12px var(--gap);
    border-top: 1px solid var(--line);
  }

  div + div {
    border-left: 1px solid var(--line);
  }

  .figure {
    gap: 0 8px;
    color: var(--text);
    font-size: 1.125rem;
    font-weight: 600;
  }

  @media (max-width: 860px) {
    dl {
      grid-template-columns: repeat(2, minmax(0, 1fr));
    }

    div:nth-child(3) {
      border-left: 0;
    }
  }
</style>
