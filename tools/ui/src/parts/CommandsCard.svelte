<script lang="ts">
  import type { Command } from '../api';
  import Card from './Card.svelte';
  import Commands from './Commands.svelte';

  let { title, commands }: { title: string; commands: Command[] } = $props();
</script>

{#if commands.length > 0}
  <Card {title}>
    <div class="padded stack"><Commands {commands} /></div>
  </Card>
{/if}
