<script lang="ts">
  import type { Cluster } from '../api';
  import { linkTo } from '../lib/route.svelte';
  import { count } from '../lib/words';
  import Badge from '../parts/Badge.svelte';
  import { VERDICTS } from './verdicts';

  interface Props {
    clusters: Cluster[];
    chosen: Cluster;
    outdated: boolean;
  }

  const WORST_FIRST = ['alarm', 'unknown', 'starting', 'covered'] as const;
  /** More than these would push the chosen cluster off the screen, so they scroll. */
  const FEW = 8;

  let { clusters, chosen, outdated }: Props = $props();
  let typed = $state('');
  const many = $derived(clusters.length > FEW);
  const twins = $derived(new Set(clusters.map(({ repository }) => repository)).size > 1);
  const groups = $derived(
    WORST_FIRST.map((verdict) => ({
      verdict,
      members: clusters.filter((cluster) => (outdated ? 'unknown' : cluster.verdict) === verdict),
    })).filter(({ members }) => members.length > 0),
  );
  const shown = $derived(
    groups
      .flatMap(({ members }) => members)
      .filter(({ name }) => !many || name.includes(typed.trim().toLowerCase())),
  );
</script>

{#if many}
  <div class="row apart">
    <p class="row">
      <strong>{count(new Set(clusters.map(({ name }) => name)).size, 'cluster')}</strong>
      {#each groups as { verdict, members } (verdict)}
        <Badge {...VERDICTS[verdict]} text="{VERDICTS[verdict].text}: {members.length}" />
      {/each}
    </p>
    <input
      type="search"
      aria-label="Find a cluster"
      placeholder="Find a cluster"
      autocapitalize="off"
      spellcheck="false"
      bind:value={typed}
    />
  </div>
{/if}
<nav aria-label="Clusters" class={{ many }}>
  {#each shown as { id, name, repository, verdict } (id)}
    <a
      class={['card', { padded: !many }]}
      href={linkTo('overview', { cluster: id, history: null })}
      aria-current={id === chosen.id}
    >
      <span class="row apart">
        <strong>{name}</strong><Badge {...VERDICTS[outdated ? 'unknown' : verdict]} />
      </span>
      {#if !many || twins}<span class="muted small">{repository}</span>{/if}
    </a>
  {:else}
    <p class="muted">No cluster has that name.</p>
  {/each}
</nav>
{#if many}<h2>{chosen.name}</h2>{/if}

<style>
  nav {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(260px, 1fr));
    gap: 8px var(--gap);
  }

  nav.many {
    grid-auto-rows: max-content;
    grid-template-columns: repeat(auto-fill, minmax(235px, 1fr));
    gap: 6px;
    max-height: 190px;
    overflow-y: auto;
  }

  .many a {
    padding: 6px 10px;
    outline-offset: -2px;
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
