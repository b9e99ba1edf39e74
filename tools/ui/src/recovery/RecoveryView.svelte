<script lang="ts">
  import { query } from '../lib/query.svelte';
  import { linkTo } from '../lib/route.svelte';
  import Answer from '../parts/Answer.svelte';
  import Card from '../parts/Card.svelte';
  import Commands from '../parts/Commands.svelte';
  import PlanCard from './PlanCard.svelte';

  let { cluster }: { cluster: string } = $props();
  const recovery = query('recovery', () => ({ cluster }), 1000);
</script>

<h1>Recovery</h1>
<Answer of={recovery}>
  {#snippet children({ plans, commands })}
    {#if plans[0]}<PlanCard plan={plans[0]} />{/if}
    {#if !plans.some(({ state }) => state === 'open')}
      <Card title="No recovery is under way">
        <div class="padded stack">
          <p class="muted">
            A recovery builds the whole cluster anew. While one runs, this page shows each machine's
            step and who is awaited. To undo a deletion you need none: find it on the
            <a href={linkTo('timeline')}>timeline</a>.
          </p>
          <Commands {commands} />
        </div>
      </Card>
    {/if}
    {#each plans.slice(1) as plan (plan.id)}<PlanCard {plan} />{/each}
  {/snippet}
</Answer>
