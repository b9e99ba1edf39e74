<script lang="ts">
  import type { Snippet } from 'svelte';
  import Icon from './Icon.svelte';
  import type { IconName, Tone } from './icons';

  let { tone, icon, children }: { tone: Tone; icon: IconName; children: Snippet } = $props();
</script>

<div class="notice" data-tone={tone}>
  <span><Icon name={icon} /></span>
  <div class="stack tight">{@render children()}</div>
</div>

<style>
  .notice {
    display: grid;
    grid-template-columns: auto 1fr;
    gap: 10px;
    padding: 9px 12px;
    border: 1px solid color-mix(in srgb, var(--tone) 22%, transparent);
    border-radius: 8px;
    background: var(--wash);
  }

  span {
    color: var(--tone);
  }
</style>
