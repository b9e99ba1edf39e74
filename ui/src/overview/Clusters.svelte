<script lang="ts">
  import type { Cluster } from '../api';
  import { linkTo } from '../lib/route.svelte';
  import Badge from '../parts/Badge.svelte';
  import { VERDICTS } from './verdicts';

  interface Props {
    clusters: Cluster[];
    chosen: Cluster;
    outdated: boolean;
  }

  let { clusters, chosen, outdated }: Props = $props();
</script>

<nav aria-label="Clusters">
  {#each clusters as { id, name, repository, verdict } (id)}
    <a
      class="card padded"
      href={linkTo('overview', { cluster: id, history: null })}
      aria-current={id === chosen.id}
    >
      <span class="row apart">
        <strong>{name}</strong><Badge {...VERDICTS[outdated ? 'unknown' : verdict]} />
      </span>
      <span class="muted small">{repository}</span>
    </a>
  {/each}
</nav>

<style>
  nav {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(260px, 1fr));
    gap: 8px var(--gap);
  }

  a {
    color: inherit;
    text-decoration: none;
  }

  a[aria-current='true'] {
    border-color: var(--accent);
    box-shadow: inset 3px 0 var(--accent);
  }
</style>
