<!-- @component Fills its parent with the pattern of a kind of stretch. -->
<script lang="ts">
  import type { Stretch } from '../api';

  let { kind }: { kind: Stretch['kind'] } = $props();
</script>

<span class={kind}></span>

<style>
  span {
    display: block;
    height: 100%;
    border-radius: 2px;
    forced-color-adjust: none;
  }

  .proven {
    background: color-mix(in srgb, var(--good) 75%, var(--card));
  }

  .complete {
    background: repeating-linear-gradient(90deg, var(--good) 0 1px, var(--good-wash) 1px 4px);
    box-shadow: inset 0 0 0 1px var(--good);
  }

  .missing {
    background: repeating-linear-gradient(135deg, var(--bad) 0 2px, var(--bad-wash) 2px 5px);
  }

  .expired {
    border: 1px dotted var(--muted);
  }
</style>
