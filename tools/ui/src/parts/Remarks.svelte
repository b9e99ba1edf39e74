<script lang="ts">
  import Notice from './Notice.svelte';
  import Prose from './Prose.svelte';

  let { remarks, warning = false }: { remarks: string[]; warning?: boolean } = $props();
</script>

{#if remarks.length > 0}
  <Notice tone={warning ? 'warn' : 'plain'} icon={warning ? 'bad' : 'info'}>
    {#each remarks as remark, index (index)}
      <p><Prose text={remark} /></p>
    {/each}
  </Notice>
{/if}
