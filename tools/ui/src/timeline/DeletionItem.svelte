<script lang="ts">
  import type { Deletion } from '../api';
  import { atRevision } from '../lib/at';
  import { linkTo } from '../lib/route.svelte';
  import { count, number } from '../lib/words';
  import Badge from '../parts/Badge.svelte';
  import Commands from '../parts/Commands.svelte';
  import Icon from '../parts/Icon.svelte';
  import Remarks from '../parts/Remarks.svelte';
  import Time from '../parts/Time.svelte';
  import TimeSpan from '../parts/TimeSpan.svelte';

  interface Props {
    deletion: Deletion;
    select: (at: string) => string;
    open: boolean;
    selected: boolean;
  }

  let { deletion, select, open, selected }: Props = $props();
  const { told, time, earliest, keys, terminating, burst, before, after, folder, command } =
    $derived(deletion);
</script>

<li class={{ selected }}>
  <details {open}>
    <summary>
      <span class="arrow"><Icon name="right" size={14} /></span>
      <span class="what">
        <span class={{ burst }}>Deleted: {told}</span>
        <span class="muted small">
          <TimeSpan from={earliest ?? time} to={time} /> · <Time {time} asAge />
          {#if terminating > 0}· {number(terminating)} still terminating{/if}
        </span>
      </span>
      <Badge
        text={count(keys, 'key')}
        tone={burst ? 'accent' : 'plain'}
        icon={burst ? 'trash' : undefined}
      />
    </summary>
    <div class="more stack tight">
      {#if command}<Commands commands={[command]} />{/if}
      <Remarks remarks={deletion.cautions} warning />
      {#if before === null}
        <p class="muted">The backups hold no moment before it.</p>
      {:else}
        {const at = $derived(atRevision(before))}
        <p class="row">
          <a class="button" href={linkTo('keys', { at, folder })}>See what was there</a>
          <a class="button" href={linkTo('diff', { at, to: atRevision(after), folder })}>
            Compare before and after
          </a>
          {#if !selected}<a class="button" href={select(at)}>Select the moment before</a>{/if}
        </p>
      {/if}
    </div>
  </details>
</li>

<style>
  li:not(:first-child) {
    border-top: 1px solid var(--line);
  }

  .selected {
    box-shadow: inset 3px 0 var(--accent);
  }

  summary {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 10px var(--gap);
    outline-offset: -2px;
  }

  .arrow {
    display: flex;
    color: var(--muted);
  }

  [open] .arrow {
    rotate: 90deg;
  }

  .what {
    display: grid;
    flex: 1;
  }

  .burst {
    font-weight: 600;
  }

  .more {
    padding: 0 var(--gap) 14px;
  }

  @media (min-width: 601px) {
    .more {
      margin-left: 22px;
    }
  }
</style>
