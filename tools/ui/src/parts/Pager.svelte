<script lang="ts">
  import { linkHere, route, type Place } from '../lib/route.svelte';
  import Icon from './Icon.svelte';

  let { next, place }: { next: string | null; place: Place } = $props();
  const isFirst = $derived(route.place.after === undefined);
</script>

{#if !isFirst || next !== null}
  <nav class="row padded" aria-label="Pages">
    {#if !isFirst}
      <a class="button" href={linkHere({ ...place, after: null })}>First page</a>
    {/if}
    {#if next !== null}
      <a class="button" href={linkHere({ ...place, after: next })} onclick={() => scrollTo(0, 0)}>
        Next page <Icon name="right" size={14} />
      </a>
    {/if}
  </nav>
{/if}

<style>
  nav {
    justify-content: end;
    border-top: 1px solid var(--line);
  }
</style>
