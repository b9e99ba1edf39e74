<script lang="ts">
  import Icon from './Icon.svelte';
  import type { IconName, Tone } from './icons';

  let { text, tone = 'plain', icon }: { text: string; tone?: Tone; icon?: IconName } = $props();
</script>

<span data-tone={tone}>
  {#if icon}<Icon name={icon} size={13} />{/if}{text}
</span>

<style>
  span {
    display: inline-flex;
    align-items: center;
    gap: 4px;
    padding: 1px 8px;
    border-radius: 10px;
    background: var(--wash);
    color: var(--tone);
    font-size: 0.75rem;
    font-weight: 550;
    white-space: nowrap;
  }
</style>
