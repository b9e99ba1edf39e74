<script lang="ts">
  import type { Snippet } from 'svelte';

  let { title, aside, children }: { title: string; aside?: Snippet; children: Snippet } = $props();
  const id = $props.id();
</script>

<section class="card" aria-labelledby={id}>
  <header class="row apart">
    <h2 {id}>{title}</h2>
    {@render aside?.()}
  </header>
  {@render children()}
</section>

<style>
  header {
    min-height: 46px;
    padding: 7px var(--gap);
    border-bottom: 1px solid var(--line);
  }
</style>
