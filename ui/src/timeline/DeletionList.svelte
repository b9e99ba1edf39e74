<script lang="ts">
  import type { Deletion } from '../api';
  import DeletionItem from './DeletionItem.svelte';

  interface Props {
    deletions: Deletion[];
    /** The address at which a moment is the selected one. */
    select: (at: string) => string;
    selected?: Deletion;
  }

  let { deletions, select, selected }: Props = $props();
  const burstsFirst = $derived(deletions.toSorted((one, other) => +other.burst - +one.burst));
  const opened = $derived(selected ?? deletions.find(({ burst }) => burst));
</script>

<ul>
  {#each burstsFirst as deletion, index (index)}
    <DeletionItem {deletion} {select} open={deletion === opened} selected={deletion === selected} />
  {/each}
</ul>
