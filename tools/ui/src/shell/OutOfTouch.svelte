<script lang="ts">
  import { GONE, type Trouble } from '../lib/call';
  import { dateTime } from '../lib/time';
  import { sentence } from '../lib/words';
  import CommandLine from '../parts/CommandLine.svelte';
  import Notice from '../parts/Notice.svelte';

  let { trouble, since }: { trouble: Trouble | null; since: number } = $props();
</script>

<div role="alert">
  <Notice tone="warn" icon="bad">
    <p><strong>{sentence(trouble?.error ?? 'the server takes long to answer')}</strong></p>
    <p>
      What you see is from {dateTime(since)}. This page keeps trying.
      {trouble?.status === GONE
        ? 'Does the command that serves it still run?'
        : sentence(trouble?.hint ?? '')}
    </p>
    {#if trouble?.command}<CommandLine line={trouble.command} />{/if}
  </Notice>
</div>
