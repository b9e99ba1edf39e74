<script lang="ts">
  import type { Overview } from '../api';
  import { ZONE } from '../lib/time';

  let { overview }: { overview: Overview | null } = $props();
</script>

<footer class="row apart muted small">
  <p>This page shows commands, and changes nothing.</p>
  {#if overview}
    <p>
      Times in {ZONE} · Secrets are {overview.showsSecrets ? 'shown' : 'hidden'} · Fireweed
      {overview.version}
    </p>
  {/if}
</footer>

<style>
  footer {
    max-width: 1280px;
    margin: 0 auto;
    padding: 12px var(--gap) 20px;
  }
</style>
