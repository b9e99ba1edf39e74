<script lang="ts">
  import type { Plan } from '../api';
  import { sentence } from '../lib/words';
  import Badge from '../parts/Badge.svelte';
  import Card from '../parts/Card.svelte';
  import Commands from '../parts/Commands.svelte';
  import Remarks from '../parts/Remarks.svelte';
  import Time from '../parts/Time.svelte';
  import MachineSteps from './MachineSteps.svelte';

  const STATES = {
    open: { text: 'under way', tone: 'warn', icon: 'wait' },
    finished: { text: 'finished', tone: 'good', icon: 'check' },
    expired: { text: 'expired', tone: 'plain', icon: 'cross' },
    cancelled: { text: 'cancelled', tone: 'plain', icon: 'cross' },
  } as const;

  let { plan }: { plan: Plan } = $props();
</script>

<Card title="Plan {plan.id}">
  {#snippet aside()}<Badge {...STATES[plan.state]} />{/snippet}
  <div class="divided">
    <div class="stack tight">
      <p class="told" aria-live="polite">{sentence(plan.told)}</p>
      <p class="muted small">
        Opened <Time time={plan.opened} /> ·
        {plan.revision === null ? 'no revision agreed' : `to revision ${plan.revision}`}
      </p>
      <Remarks remarks={plan.missing} warning />
    </div>
    {#each plan.machines as machine, index (index)}<MachineSteps {machine} />{/each}
    {#if plan.commands.length > 0}<div class="stack">
        <Commands commands={plan.commands} />
      </div>{/if}
  </div>
</Card>

<style>
  .told {
    font-size: 1rem;
    font-weight: 550;
  }
</style>
