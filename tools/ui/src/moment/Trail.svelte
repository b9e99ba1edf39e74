<script lang="ts">
  import type { Folder } from '../api';
  import { linkTo } from '../lib/route.svelte';
  import { count, size } from '../lib/words';
  import Icon from '../parts/Icon.svelte';

  let { at, folder }: { at: string; folder: Folder } = $props();
</script>

<div class="row apart padded">
  <nav aria-label="Folders above">
    <ol class="row">
      {#each folder.trail as { id, label }, index (index)}
        <li>
          {#if index > 0}<span class="muted"><Icon name="right" size={12} /></span>{/if}
          <a
            href={linkTo('keys', { at, folder: id })}
            aria-current={index === folder.trail.length - 1}
          >
            {label}
          </a>
        </li>
      {/each}
    </ol>
  </nav>
  <p class="muted small">{count(folder.keys, 'key')}, {size(folder.bytes)}</p>
</div>

<style>
  div {
    padding-bottom: 2px;
  }

  ol,
  li {
    display: flex;
    align-items: baseline;
    gap: 4px;
  }

  a {
    min-width: 24px;
    min-height: 24px;
  }

  a:not(:hover) {
    text-decoration: none;
  }

  a[aria-current='true'] {
    color: var(--text);
    font-weight: 600;
  }
</style>
