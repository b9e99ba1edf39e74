<script lang="ts">
  import type { PlanMachine } from '../api';
  import Badge from '../parts/Badge.svelte';
  import Icon from '../parts/Icon.svelte';

  const WAY = [
    ['down', 'Member down'],
    ['reported', 'Disk reported'],
    ['built', 'Data built'],
    ['in', 'In the cluster'],
  ] as const;

  let { machine }: { machine: PlanMachine } = $props();
  const done = $derived(WAY.findIndex(([step]) => step === machine.step) + 1);
  const facts = $derived([...machine.peerUrls, machine.release, machine.disk].filter(Boolean));
</script>

<div class="columns">
  <div>
    <div class="row">
      <h3>{machine.name}</h3>
      {#if machine.awaited}<Badge text="the others wait for it" tone="warn" icon="wait" />{/if}
    </div>
    <p class="muted small">{facts.join(' · ')}</p>
  </div>
  {#if machine.step === 'lost' || machine.step === 'left out'}
    <p><Badge text={machine.step} icon="cross" /></p>
  {:else}
    <ol aria-label="Steps of {machine.name}">
      {#each WAY as [step, label], index (step)}
        <li class={{ done: index < done, awaited: machine.awaited && index === done }}>
          {#if index < done}<Icon name="check" size={13} /><span class="unseen">Done:</span>{/if}
          {label}
        </li>
      {/each}
    </ol>
  {/if}
</div>

<style>
  .columns {
    align-items: center;
    row-gap: 8px;
  }

  @media (min-width: 861px) {
    .columns {
      grid-template-columns: minmax(0, 2fr) minmax(0, 3fr);
    }
  }

  ol {
    display: grid;
    grid-template-columns: repeat(4, 1fr);
    gap: 4px;
  }

  li {
    padding-top: 4px;
    border-top: 4px solid var(--line);
    color: var(--muted);
    font-size: 0.75rem;
    overflow-wrap: normal;
  }

  .done {
    border-color: var(--good);
    color: var(--text);
  }

  .awaited {
    border-top: 4px dotted var(--warn);
  }
</style>
