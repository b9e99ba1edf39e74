<script lang="ts">
  import type { Cluster } from '../api';
  import { sentence, size } from '../lib/words';
  import Badge from '../parts/Badge.svelte';
  import Card from '../parts/Card.svelte';

  const HASHES = {
    agree: { text: 'Hashes agree', tone: 'good', icon: 'check' },
    differ: { text: 'Hashes differ', tone: 'bad', icon: 'bad' },
    unknown: { text: 'Hashes not known', tone: 'plain', icon: 'unknown' },
  } as const;

  let { members, hashes, db }: Pick<Cluster, 'members' | 'hashes' | 'db'> = $props();
</script>

<Card title="Members">
  {#snippet aside()}<Badge {...HASHES[hashes.verdict]} />{/snippet}
  <ul class="divided">
    {#each members as { name, urls }, index (index)}
      <li class="row apart">{name} <code class="muted">{urls.join(' ')}</code></li>
    {:else}
      <li class="muted">The members are not known.</li>
    {/each}
    {#if db}
      <li class="row apart">
        Fullest db
        <span class="muted">
          {size(db.bytes)},
          {db.quotaBytes ? `${db.percent} % of ${size(db.quotaBytes)}` : 'no known quota'}
        </span>
      </li>
    {/if}
    {#if hashes.told}<li class="muted small">{sentence(hashes.told)}</li>{/if}
  </ul>
</Card>

<style>
  li {
    padding-block: 7px;
  }
</style>
