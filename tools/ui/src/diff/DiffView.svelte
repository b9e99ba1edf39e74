<script lang="ts">
  import { fromTyped, typedForm } from '../lib/at';
  import { query } from '../lib/query.svelte';
  import { go, linkHere, linkTo, route } from '../lib/route.svelte';
  import type { Scope } from '../lib/scope';
  import MomentField from '../moment/MomentField.svelte';
  import Answer from '../parts/Answer.svelte';
  import CommandsCard from '../parts/CommandsCard.svelte';
  import Empty from '../parts/Empty.svelte';
  import Remarks from '../parts/Remarks.svelte';
  import Differences from './Differences.svelte';

  let { scope }: { scope: Scope } = $props();
  const { at, to = 'latest', folder, after } = $derived(route.place);
  const diff = query('diff', () => (at ? { ...scope, at, to, folder, after } : null));
  let typedAt = $derived(typedForm(at ?? ''));
  let typedTo = $derived(typedForm(to));

  function submit(event: SubmitEvent) {
    event.preventDefault();
    const wanted = { at: fromTyped(typedAt), to: fromTyped(typedTo) };
    if (wanted.at === at && wanted.to === to) diff.reload();
    else go(linkHere({ ...wanted, after: null }));
  }
</script>

<div class="row apart">
  <h1>Compare two moments</h1>
  <form class="row" onsubmit={submit}>
    <MomentField label="From" bind:value={typedAt} />
    <MomentField label="To" bind:value={typedTo} />
    <button type="submit" class="button">Compare</button>
  </form>
</div>
{#if !at}
  <div class="card">
    <Empty>
      Type the earlier moment above, or select it on the <a href={linkTo('timeline')}>timeline</a>.
      You then see each key that differs, down to the field.
    </Empty>
  </div>
{:else}
  {#if folder}
    <p class="muted">
      Only in the folder <code>{folder}</code>.
      <a href={linkHere({ folder: null, after: null })}>Compare all keys</a>
    </p>
  {/if}
  <Answer of={diff}>
    {#snippet children(answer)}
      <Remarks remarks={answer.remarks} />
      <div class={{ columns: answer.commands.length > 0 }}>
        <Differences diff={answer} />
        <CommandsCard title="Commands" commands={answer.commands} />
      </div>
    {/snippet}
  </Answer>
{/if}
