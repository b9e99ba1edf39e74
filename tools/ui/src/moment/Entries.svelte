<script lang="ts">
  import type { Entry, Folder } from '../api';
  import { linkHere, linkTo, route } from '../lib/route.svelte';
  import { number, size } from '../lib/words';
  import Empty from '../parts/Empty.svelte';
  import Icon from '../parts/Icon.svelte';
  import Pager from '../parts/Pager.svelte';

  let { at, folder }: { at: string; folder: Folder } = $props();
  const here = $derived({ at, folder: folder.trail.at(-1)?.id });
  const hasFolders = $derived(folder.entries.some(({ isFolder }) => isFolder));
  const largest = $derived(Math.max(1, ...folder.entries.map(({ bytes }) => bytes)));

  function link({ id, isFolder }: Entry): string {
    return isFolder
      ? linkTo('keys', { at, folder: id })
      : linkHere({ ...here, key: id, since: null });
  }
</script>

{#if folder.entries.length === 0}
  <Empty>
    {#if route.place.search}
      No key below this folder contains “{route.place.search}”.
    {:else}
      This folder held no keys at this moment.
    {/if}
  </Empty>
{:else}
  <table>
    <thead>
      <tr>
        <th>Name</th><th class="number">{hasFolders ? 'Keys' : 'Written at'}</th><th class="number">
          Size
        </th>
      </tr>
    </thead>
    <tbody>
      {#each folder.entries as entry, index (index)}
        {const chosen = $derived(!entry.isFolder && entry.id === route.place.key)}
        <tr class={{ chosen }}>
          <th scope="row">
            <a href={link(entry)} aria-current={chosen}>
              <span class="muted"><Icon name={entry.isFolder ? 'folder' : 'file'} /></span>
              <bdi>{entry.label || '(no name)'}</bdi>
            </a>
          </th>
          <td class="number muted">
            {#if entry.isFolder}{number(entry.keys)}{:else if !hasFolders}rev {entry.modified}{/if}
          </td>
          <td class="number muted">
            {size(entry.bytes)}
            <span class="share wide-only">
              <span style:width="{(entry.bytes / largest) * 100}%"></span>
            </span>
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
<Pager next={folder.next} place={here} />

<style>
  tbody tr:hover {
    background: var(--inset);
  }

  tbody tr.chosen {
    background: var(--accent-wash);
    box-shadow: inset 3px 0 var(--accent);
  }

  tbody th {
    width: 100%;
    padding-block: 0;
    font-weight: 400;
  }

  a {
    display: flex;
    gap: 8px;
    padding: 6px 0;
    color: inherit;
    text-decoration: none;
    outline-offset: -2px;
  }

  td {
    padding-block: 6px;
    font-size: 0.8125rem;
  }

  .share {
    position: relative;
    margin-left: 6px;
    padding-left: 44px;
  }

  .share > span {
    position: absolute;
    top: 6px;
    left: 0;
    min-width: 2px;
    height: 5px;
    border-radius: 2px;
    background: var(--bars);
  }
</style>
