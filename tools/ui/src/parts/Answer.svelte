<!-- @component Shows a query: its progress, its trouble or its answer. -->
<script lang="ts" generics="T">
  import type { Snippet } from 'svelte';
  import type { Query } from '../lib/query.svelte';
  import Problem from './Problem.svelte';
  import Progress from './Progress.svelte';

  let { of, children }: { of: Query<T>; children: Snippet<[T]> } = $props();
</script>

<!-- For a blink the last answer stays, so that a quick one does not make the page jump. -->
{#if of.pending && (of.slow || of.answer === null)}
  <div class="padded waiting" aria-busy="true">
    {#if of.slow}<Progress working={of.working} />{/if}
  </div>
{:else if of.trouble && !of.pending}
  <div class="trouble"><Problem trouble={of.trouble} retry={() => of.reload()} /></div>
{:else if of.answer !== null}
  <div class="answer" aria-busy={of.pending}>{@render children(of.answer)}</div>
{/if}

<style>
  .waiting {
    min-height: 56px;
  }

  :global(.card) > .trouble {
    padding: 12px var(--gap);
  }

  .answer {
    display: contents;
  }
</style>
