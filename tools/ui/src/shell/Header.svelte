<script lang="ts">
  import type { Cluster, Overview } from '../api';
  import { theme } from '../lib/theme.svelte';
  import Badge from '../parts/Badge.svelte';
  import Icon from '../parts/Icon.svelte';
  import ClusterChoice from './ClusterChoice.svelte';
  import Tabs from './Tabs.svelte';

  interface Props {
    overview: Overview | null;
    cluster: Cluster | undefined;
    skip: () => void;
  }

  let { overview, cluster, skip }: Props = $props();
</script>

<header>
  <button type="button" class="button skip" onclick={skip}>Skip to the content</button>
  <div class="bar">
    <p class="brand"><img src="icon.svg" alt="" width="24" height="24" /> Fireweed</p>
    {#if cluster}<Tabs {cluster} />{/if}
    <div class="end">
      {#if overview?.demo}<Badge text="Demo" tone="accent" />{/if}
      {#if overview && cluster}<ClusterChoice clusters={overview.clusters} {cluster} />{/if}
      <button
        type="button"
        class="button theme"
        aria-label="Switch to the {theme.other} theme"
        title="Switch to the {theme.other} theme"
        onclick={() => theme.toggle()}
      >
        <Icon name={theme.other} />
      </button>
    </div>
  </div>
</header>

<style>
  header {
    border-bottom: 1px solid var(--line);
    background: var(--card);
  }

  .bar {
    display: grid;
    grid-template: 'brand tabs end' 52px / auto auto minmax(0, 1fr);
    column-gap: 28px;
    max-width: 1280px;
    margin: 0 auto;
    padding: 0 var(--gap);
  }

  .brand,
  .end {
    display: flex;
    align-items: center;
    gap: 9px;
  }

  .brand {
    font-size: 1rem;
    font-weight: 650;
    letter-spacing: -0.01em;
  }

  .end {
    grid-area: end;
    justify-content: end;
  }

  .theme {
    flex: none;
    padding: 0 7px;
    border-color: transparent;
    color: var(--muted);
  }

  .skip {
    position: absolute;
    top: 10px;
    left: 10px;
  }

  .skip:not(:focus) {
    translate: 0 -60px;
  }

  @media (max-width: 860px) {
    .bar {
      grid-template: 'brand end' 48px 'tabs tabs' auto / auto minmax(0, 1fr);
      column-gap: 12px;
    }
  }
</style>
