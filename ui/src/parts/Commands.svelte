<script lang="ts">
  import type { Command } from '../api';
  import { sentence } from '../lib/words';
  import CommandLine from './CommandLine.svelte';

  let { commands }: { commands: Command[] } = $props();
</script>

{#each commands as { title, line, notes }, index (index)}
  <div class="command">
    <p class="title">{sentence(title)}</p>
    <CommandLine {line} {title} />
    {#each notes as note, index (index)}
      <p class="muted small">{sentence(note)}</p>
    {/each}
  </div>
{/each}

<style>
  .command {
    display: flex;
    flex-direction: column;
    gap: 4px;
  }

  .title {
    font-size: 0.8125rem;
    font-weight: 550;
  }
</style>
