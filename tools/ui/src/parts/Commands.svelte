<script lang="ts">
  import type { Command } from '../api';
  import { sentence } from '../lib/words';
  import CommandLine from './CommandLine.svelte';
  import Prose from './Prose.svelte';

  let { commands }: { commands: Command[] } = $props();
</script>

{#each commands as { title, line, notes }, index (index)}
  <div class="command">
    <p class="title">{sentence(title)}</p>
    <CommandLine {line} {title} />
    {#if notes.length > 0}<p class="muted small">
        <Prose text={notes.map(sentence).join(' ')} />
      </p>{/if}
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
