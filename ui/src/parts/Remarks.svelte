<script lang="ts">
  import { sentence } from '../lib/words';
  import Notice from './Notice.svelte';

  let { remarks, warning = false }: { remarks: string[]; warning?: boolean } = $props();
</script>

{#if remarks.length > 0}
  <Notice tone={warning ? 'warn' : 'plain'} icon={warning ? 'bad' : 'info'}>
    {#each remarks as remark, index (index)}
      <p>{sentence(remark)}</p>
    {/each}
  </Notice>
{/if}
