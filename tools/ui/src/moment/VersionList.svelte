<script lang="ts">
  import { besides } from '../lib/at';
  import { query } from '../lib/query.svelte';
  import { linkHere, route } from '../lib/route.svelte';
  import type { Scope } from '../lib/scope';
  import { size } from '../lib/words';
  import Answer from '../parts/Answer.svelte';
  import Badge from '../parts/Badge.svelte';
  import ChangeBadge from '../parts/ChangeBadge.svelte';
  import Empty from '../parts/Empty.svelte';
  import FieldChanges from '../parts/FieldChanges.svelte';
  import Remarks from '../parts/Remarks.svelte';
  import Time from '../parts/Time.svelte';

  let { scope, at, revision, key }: { scope: Scope; at: string; revision: number; key: string } =
    $props();
  const asked = query('versions', () => ({ ...scope, at, key, since: route.place.since }));
</script>

<Answer of={asked}>
  {#snippet children({ versions, hasEarlier, warnings })}
    {const then = $derived(versions.find((version) => version.revision <= revision))}
    {#if warnings.length > 0}<div class="padded"><Remarks remarks={warnings} warning /></div>{/if}
    {#if versions.length === 0}<Empty>No version of this key was found.</Empty>{/if}
    <ol class="divided" aria-label="Versions">
      {#each versions as version, index (index)}
        <li class="stack tight">
          <p class="row">
            <ChangeBadge change={version.change} />
            <a href={linkHere({ at: besides(at, version.revision), form: null, after: null })}>
              Revision {version.revision}
            </a>
            <span class="muted small">
              {#if version.time !== null}<Time time={version.time} />{/if}
              {#if version.change !== 'deleted'}· {size(version.bytes)}{/if}
            </span>
            {#if version === then}<Badge text="at this moment" tone="accent" />{/if}
          </p>
          <FieldChanges fields={version.fields} />
        </li>
      {/each}
    </ol>
    {#if hasEarlier}
      <p class="padded">
        <a class="button" href={linkHere({ since: 'all' })}>
          Look for earlier versions in all backups
        </a>
      </p>
    {/if}
  {/snippet}
</Answer>
