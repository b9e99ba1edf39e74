<script lang="ts">
  import type { DiffEntry, Version } from '../api';
  import Badge from './Badge.svelte';

  const LOOKS = {
    created: { tone: 'good', icon: 'plus' },
    added: { tone: 'good', icon: 'plus' },
    changed: { tone: 'plain', icon: 'changed' },
    deleted: { tone: 'bad', icon: 'minus' },
    removed: { tone: 'bad', icon: 'minus' },
  } as const;

  let { change, text }: { change: DiffEntry['change'] | Version['change']; text?: string } =
    $props();
</script>

<Badge text={text ?? change} {...LOOKS[change]} />
