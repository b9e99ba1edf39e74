<script lang="ts">
  import { copyText } from '../lib/clipboard';
  import Icon from './Icon.svelte';

  let { source, what }: { source: HTMLElement | undefined; what: string } = $props();
  let said = $state('');
  let timer: number | undefined;

  async function copy() {
    said = source && (await copyText(source)) ? 'Copied' : 'Press Ctrl-C';
    clearTimeout(timer);
    timer = setTimeout(() => (said = ''), 2500);
  }
</script>

<button type="button" class="button" onclick={copy}>
  <Icon name={said === 'Copied' ? 'check' : 'copy'} size={14} />
  <span aria-live="polite">{said || 'Copy'}</span>
  <span class="unseen">{what}</span>
</button>

<style>
  button {
    position: relative;
    flex: none;
  }
</style>
