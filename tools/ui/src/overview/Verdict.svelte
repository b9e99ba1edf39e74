<script lang="ts">
  import type { Cluster } from '../api';
  import { sentence } from '../lib/words';
  import Icon from '../parts/Icon.svelte';
  import { VERDICTS } from './verdicts';

  let { cluster, outdated }: { cluster: Cluster; outdated: boolean } = $props();
  const look = $derived(VERDICTS[outdated ? 'unknown' : cluster.verdict]);
</script>

<div class="verdict" data-tone={look.tone}>
  <span class="sign"><Icon name={look.icon} size={26} /></span>
  <div class="words">
    <h2 aria-live="polite">{look.text}</h2>
    <p>{outdated ? `The last answer was: ${cluster.told}` : sentence(cluster.told)}</p>
  </div>
  <p class="source muted small">
    {cluster.toldBy === 'agent' ? 'As the agent tells it' : 'Judged from the repository alone'}<br
    />
    <code>{cluster.repository}</code>
  </p>
</div>

<style>
  .verdict {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 8px 14px;
    padding: var(--gap);
  }

  .sign {
    display: grid;
    place-items: center;
    width: 46px;
    height: 46px;
    border-radius: 12px;
    background: var(--wash);
    color: var(--tone);
  }

  .words {
    flex: 1 1 220px;
  }

  h2 {
    color: var(--tone);
    font-size: 1.25rem;
    line-height: 1.3;
    letter-spacing: -0.015em;
  }

  @media (min-width: 861px) {
    .source {
      max-width: 36%;
      text-align: right;
    }
  }

  @media (max-width: 860px) {
    .source {
      flex-basis: 100%;
    }
  }
</style>
