<script lang="ts">
  import type { Cluster } from '../api';
  import { linkTo, route, VIEWS, type View } from '../lib/route.svelte';
  import Icon from '../parts/Icon.svelte';

  let { cluster }: { cluster: Cluster } = $props();

  /** The selected moment goes along to the views that have one. */
  function link(view: View): string {
    return view === 'overview' || view === 'recovery'
      ? linkTo(view, { history: null })
      : linkTo(view, { at: route.place.at });
  }
</script>

<nav aria-label="Views">
  {#each Object.keys(VIEWS) as View[] as view (view)}
    <a href={link(view)} aria-current={view === route.view ? 'page' : undefined}>
      {VIEWS[view]}
      {#if view === 'overview' && cluster.verdict === 'alarm'}
        <span data-tone="bad" role="img" aria-label="has an alarm">
          <Icon name="bad" size={14} />
        </span>
      {:else if view === 'recovery' && cluster.recovering}
        <span data-tone="warn" role="img" aria-label="is under way">
          <Icon name="wait" size={14} />
        </span>
      {/if}
    </a>
  {/each}
</nav>

<style>
  nav {
    grid-area: tabs;
    display: flex;
    justify-content: space-between;
    margin-bottom: -1px;
  }

  a {
    display: flex;
    align-items: center;
    gap: 4px;
    min-height: 40px;
    padding: 0 clamp(2px, 1.2vw, 12px);
    border-bottom: 2px solid transparent;
    color: var(--muted);
    font-weight: 500;
    text-decoration: none;
    white-space: nowrap;
    outline-offset: -4px;
  }

  a:hover,
  a[aria-current] {
    color: var(--text);
  }

  a[aria-current] {
    border-color: var(--accent);
  }

  span {
    color: var(--tone);
  }

  @media (max-width: 480px) {
    a {
      gap: 2px;
      padding: 0 1px;
      font-size: 0.78rem;
    }
  }
</style>
