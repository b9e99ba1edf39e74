<!-- @component A list of keys or groups, each with a bar for its part of the total. -->
<script lang="ts">
  import type { Amounts, Share } from '../api';
  import Card from '../parts/Card.svelte';
  import Empty from '../parts/Empty.svelte';
  import { FIGURES } from './figures';

  interface Props {
    title: string;
    shares: Share[];
    order: 'size' | 'written' | 'writes';
    total: Amounts;
    link: (share: Share) => string | null;
  }

  const SHOWN_LETTERS = 400;
  const LEGENDS = {
    size: ['live', 'old revisions'],
    written: ['bytes written'],
    writes: ['puts', 'deletes'],
  };

  let { title, shares, order, total, link }: Props = $props();
  const whole = $derived(parts(total).reduce((sum, part) => sum + part));

  function parts(amounts: Amounts): number[] {
    if (order === 'size') return [amounts.liveBytes, amounts.oldBytes];
    return order === 'writes' ? [amounts.puts, amounts.deletes] : [amounts.writtenBytes];
  }

  function short({ name }: Share): string {
    return name.length > SHOWN_LETTERS ? `${name.slice(0, SHOWN_LETTERS)}…` : name;
  }

  function cell(isSize: boolean) {
    return ['number', { 'wide-only': isSize !== (order === 'size') }];
  }
</script>

<Card {title}>
  {#snippet aside()}
    <p class="row muted small legend" aria-hidden="true">
      {#each LEGENDS[order] as name (name)}<i></i>{name}{/each}
    </p>
  {/snippet}
  {#if shares.length === 0}
    <Empty>{order === 'size' ? 'There are none.' : 'None was written to in this period.'}</Empty>
  {:else}
    <table>
      <thead>
        <tr>
          <th scope="col" class="name">Name</th>
          {#each FIGURES as figure (figure.title)}
            <th scope="col" class={cell(figure.isSize)}>{figure.title}</th>
          {/each}
        </tr>
      </thead>
      <tbody>
        {#each shares as share (share.name)}
          {const href = $derived(link(share))}
          <tr>
            <th scope="row" class="mono name">
              {#if href}<a {href}>{short(share)}</a>{:else}{short(share)}{/if}
              <div class="bar">
                {#each parts(share.amounts) as part, index (index)}
                  <i style:width="{(100 * part) / whole}%"></i>
                {/each}
              </div>
            </th>
            {#each FIGURES as figure (figure.title)}
              <td class={cell(figure.isSize)}>{figure.text(share.amounts)}</td>
            {/each}
          </tr>
        {/each}
      </tbody>
    </table>
  {/if}
</Card>

<style>
  .name {
    width: 50%;
    overflow-wrap: anywhere;
  }

  thead th {
    white-space: normal;
  }

  .bar {
    display: flex;
    height: 6px;
    margin-top: 4px;
    background: var(--inset);
  }

  i {
    background: var(--accent);
  }

  i + i {
    background: var(--bars);
  }

  .legend i {
    width: 10px;
    height: 10px;
  }
</style>
