<script lang="ts">
  import type { Moment } from '../api';
  import { go, linkHere, linkTo, route } from '../lib/route.svelte';
  import Icon from '../parts/Icon.svelte';

  let { at, roots, top }: { at: string; roots: Moment['roots']; top: string | undefined } =
    $props();
  let typed = $derived(route.place.search ?? '');

  function search(event?: SubmitEvent) {
    event?.preventDefault();
    go(linkHere({ at, search: typed || null, after: null }));
  }
</script>

<div class="tools row">
  {#if roots.objects !== null}
    <nav class="choices" aria-label="Tree">
      <a href={linkTo('keys', { at, folder: roots.objects })} aria-current={top === roots.objects}>
        Kubernetes
      </a>
      <a href={linkTo('keys', { at, folder: roots.keys })} aria-current={top === roots.keys}>
        All keys
      </a>
    </nav>
  {/if}
  <form role="search" onsubmit={search}>
    <input
      type="search"
      aria-label="Search the keys below this folder"
      placeholder="Search this folder"
      autocapitalize="off"
      spellcheck="false"
      bind:value={typed}
      oninput={(event) => event.currentTarget.value || search()}
    />
    <button type="submit" class="button" aria-label="Search">
      <Icon name="search" size={14} />
    </button>
  </form>
</div>

<style>
  .tools {
    padding: 7px var(--gap);
    border-bottom: 1px solid var(--line);
  }

  form {
    display: flex;
    flex: 1 1 190px;
    gap: 6px;
  }

  input {
    flex: 1;
    width: 0;
  }
</style>
