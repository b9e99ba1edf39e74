<script lang="ts">
  import type { Snippet } from 'svelte';

  let { children }: { children: Snippet } = $props();
</script>

<p class="muted">{@render children()}</p>

<style>
  p {
    padding: 20px var(--gap);
    text-align: center;
  }
</style>
