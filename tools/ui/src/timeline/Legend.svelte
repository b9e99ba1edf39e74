<script lang="ts">
  import type { Stretch } from '../api';
  import Icon from '../parts/Icon.svelte';
  import Pattern from './Pattern.svelte';
  import { MEANINGS, NAMES } from './stretches';

  const KINDS = Object.keys(MEANINGS) as Stretch['kind'][];
  const MARKS = ['base', 'pin', 'drill', 'restore'] as const;
</script>

<div class="row apart muted">
  <ul class="row" aria-label="Legend">
    {#each KINDS as kind (kind)}
      <li title={MEANINGS[kind]}><span class="sample"><Pattern {kind} /></span>{NAMES[kind]}</li>
    {/each}
    {#each MARKS as mark (mark)}
      <li><Icon name={mark} size={14} />{mark === 'base' ? 'full snapshot' : mark}</li>
    {/each}
  </ul>
  <p id="chart-keys">
    Click selects, drag zooms.
    <span class="wide-only">
      Keys: <kbd>←</kbd> <kbd>→</kbd> move (<kbd>Shift</kbd> far), <kbd>+</kbd> <kbd>-</kbd> zoom,
      <kbd>Enter</kbd> selects.
    </span>
  </p>
</div>

<style>
  div {
    padding: 8px var(--gap);
    border-top: 1px solid var(--line);
    font-size: 0.75rem;
  }

  ul {
    gap: 2px 14px;
  }

  li {
    display: flex;
    align-items: center;
    gap: 5px;
  }

  .sample {
    width: 17px;
    height: 10px;
  }

  kbd {
    padding: 0 4px;
    border: 1px solid var(--line);
    border-radius: 4px;
    font: inherit;
  }
</style>
