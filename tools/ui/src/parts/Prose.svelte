<!-- @component A sentence of the server, whose flags are not broken at their hyphens. -->
<script lang="ts">
  import { sentence } from '../lib/words';

  let { text }: { text: string } = $props();
  const parts = $derived(sentence(text).split(/(?<= )(--[a-z-]{1,24})/));
</script>

{#each parts as part, index (index)}
  {#if index % 2 === 1}<code>{part}</code>{:else}{part}{/if}
{/each}

<style>
  code {
    font-size: 0.92em;
    white-space: nowrap;
  }
</style>
