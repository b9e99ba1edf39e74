<script lang="ts">
  import { fromTyped, typedForm } from '../lib/at';
  import { query } from '../lib/query.svelte';
  import { go, linkHere, route } from '../lib/route.svelte';
  import type { Scope } from '../lib/scope';
  import Answer from '../parts/Answer.svelte';
  import Browser from './Browser.svelte';
  import MomentFacts from './MomentFacts.svelte';
  import MomentField from './MomentField.svelte';

  let { scope }: { scope: Scope } = $props();
  const at = $derived(route.place.at ?? 'latest');
  const moment = query('moment', () => ({ ...scope, at }));
  let typed = $derived(typedForm(at));

  function open(wanted: string) {
    if (wanted === at) moment.reload();
    else go(linkHere({ at: wanted, after: null }));
  }

  function submit(event: SubmitEvent) {
    event.preventDefault();
    open(fromTyped(typed));
  }
</script>

<div class="row apart">
  <h1>Keys</h1>
  <form class="row" onsubmit={submit}>
    <MomentField label="Moment" bind:value={typed} />
    <button type="submit" class="button">Show</button>
    <button type="button" class="button" onclick={() => open('latest')}>Newest</button>
  </form>
</div>
<Answer of={moment}>
  {#snippet children(answer)}
    <div class="stack tight"><MomentFacts moment={answer} /></div>
    <Browser {scope} moment={answer} at={answer.at} />
  {/snippet}
</Answer>
