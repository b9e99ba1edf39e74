<script lang="ts">
  import type { Working } from '../api';
  import { sentence } from '../lib/words';

  let { working }: { working: Working | null } = $props();
  const step = $derived(sentence(working?.step || 'asking the server'));
  const share = $derived(working?.share ?? null);
</script>

<div class="stack tight" role="status">
  <p class="muted small">{step}…{share === null ? '' : ` ${Math.floor(share * 100)} %`}</p>
  <div class="track">
    <div class={{ unknown: share === null }} style:width="{(share ?? 0.25) * 100}%"></div>
  </div>
</div>

<style>
  .track {
    height: 4px;
    overflow: hidden;
    border-radius: 2px;
    background: var(--line);
  }

  .track > div {
    height: 100%;
    background: var(--accent);
    transition: width 0.3s;
  }

  @media (prefers-reduced-motion: no-preference) {
    .unknown {
      animation: sweep 1.4s ease-in-out infinite;
    }
  }

  @keyframes sweep {
    from {
      translate: -100%;
    }
    to {
      translate: 400%;
    }
  }
</style>
