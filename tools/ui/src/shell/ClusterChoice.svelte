<script lang="ts">
  import type { Cluster } from '../api';
  import { go, linkTo, route } from '../lib/route.svelte';

  let { clusters, cluster }: { clusters: Cluster[]; cluster: Cluster } = $props();

  function label({ name, repository }: Cluster): string {
    const twins = clusters.filter((other) => other.name === name);
    return twins.length > 1 ? `${name} in ${repository}` : name;
  }
</script>

{#if clusters.length > 1}
  <select
    aria-label="Cluster"
    value={cluster.id}
    onchange={(event) =>
      go(linkTo(route.view, { cluster: event.currentTarget.value, history: null }))}
  >
    {#each clusters as one (one.id)}
      <option value={one.id}>{label(one)}</option>
    {/each}
  </select>
{:else}
  <p title={cluster.repository}><span class="muted wide-only">Cluster</span> {cluster.name}</p>
{/if}

<style>
  select,
  p {
    min-width: 0;
    max-width: 260px;
    overflow: hidden;
    font-weight: 500;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
