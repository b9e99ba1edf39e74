<script lang="ts">
  import { GONE, type Trouble } from '../lib/call';
  import { sentence } from '../lib/words';
  import CommandLine from './CommandLine.svelte';
  import NeedsKey from './NeedsKey.svelte';
  import Notice from './Notice.svelte';

  let { trouble, retry }: { trouble: Trouble; retry: () => void } = $props();
  const absent = $derived(trouble.status === 404);
</script>

{#if trouble.needsKey}
  <NeedsKey />
{:else}
  <div role="alert">
    <Notice tone={absent ? 'plain' : 'bad'} icon={absent ? 'info' : 'bad'}>
      <p><strong>{sentence(trouble.error)}</strong></p>
      {#if trouble.hint}<p>{sentence(trouble.hint)}</p>{/if}
      {#if trouble.command}<CommandLine line={trouble.command} />{/if}
      {#if !absent && trouble.status !== GONE}
        <p><button type="button" class="button" onclick={retry}>Try again</button></p>
      {/if}
    </Notice>
  </div>
{/if}
