<script lang="ts">
  import type { Cluster, Share } from '../api';
  import { atRevision } from '../lib/at';
  import { query } from '../lib/query.svelte';
  import { linkHere, linkTo, route } from '../lib/route.svelte';
  import type { Scope } from '../lib/scope';
  import { DAY, HOUR, MINUTE } from '../lib/time';
  import { size } from '../lib/words';
  import Answer from '../parts/Answer.svelte';
  import Remarks from '../parts/Remarks.svelte';
  import Shares from './Shares.svelte';
  import Totals from './Totals.svelte';

  const SPANS = [
    ['10 min', 10 * MINUTE],
    ['1 h', HOUR],
    ['6 h', 6 * HOUR],
    ['24 h', DAY],
    ['7 d', 7 * DAY],
  ] as const;
  /** A larger db is read only on request, since the server may run beside a member. */
  const UNASKED_BYTES = 200e6;
  const PLURALS = { prefix: 'prefixes', kind: 'kinds', namespace: 'namespaces' } as const;
  const BREAKDOWNS = ['prefix', 'kind', 'namespace'] as const;

  let { scope, db }: { scope: Scope; db: Cluster['db'] } = $props();
  const { span = String(HOUR), prefix, kind, namespace } = $derived(route.place);
  const by = $derived(BREAKDOWNS.find((name) => name === route.place.by) ?? 'prefix');
  const filters = $derived(BREAKDOWNS.filter((name) => route.place[name]));
  let asked = $state(false);
  const waits = $derived(!asked && (db?.bytes ?? 0) > UNASKED_BYTES);
  const usage = query('usage', () => (waits ? null : { ...scope, span, prefix, kind, namespace }));

  /** A kind opens into its namespaces, and a namespace into its kinds. */
  function groupLink({ name }: Share): string | null {
    if (by === 'prefix') return name.endsWith('/') ? linkHere({ prefix: name }) : null;
    if (name.startsWith('(')) return null;
    return linkHere({ [by]: name, by: by === 'kind' ? 'namespace' : 'kind' });
  }

  function keyLink({ name, amounts }: Share): string | null {
    if (amounts.keys === 0 || !usage.answer) return null;
    return linkTo('keys', { at: atRevision(usage.answer.revision), key: name });
  }
</script>

<div class="row apart">
  <h1>What fills the db</h1>
  <div class="row">
    <div class="choices" role="group" aria-label="Group keys">
      {#each BREAKDOWNS as name (name)}
        <a href={linkHere({ by: name })} aria-current={name === by}>By {name}</a>
      {/each}
    </div>
    <div class="choices" role="group" aria-label="Period">
      {#each SPANS as [label, millis] (label)}
        <a href={linkHere({ span: millis })} aria-current={span === String(millis)}>{label}</a>
      {/each}
    </div>
    {#if !waits}<button type="button" class="button" onclick={() => usage.reload()}>
        Read again
      </button>{/if}
  </div>
</div>
{#each filters as name (name)}
  <p class="muted">
    Only the {name} <code>{route.place[name]}</code>.
    <a href={linkHere({ [name]: null })}>Show all {PLURALS[name]}</a>
  </p>
{/each}
{#if db && waits}
  <div class="card padded row apart">
    <p>
      For each period or selection, the server unpacks a full snapshot and reads the changes since.
    </p>
    <button type="button" class="button primary" onclick={() => (asked = true)}>
      Read about {size(db.bytes)}
    </button>
  </div>
{/if}
<Answer of={usage}>
  {#snippet children(answer)}
    {const total = $derived(answer.total)}
    <Remarks remarks={answer.warnings} warning />
    <Totals usage={answer} db={scope.history ? null : db} />
    <Shares
      title="Largest {PLURALS[by]}"
      shares={answer[by].largest}
      order="size"
      {total}
      link={groupLink}
    />
    <Shares
      title="Busiest {PLURALS[by]}"
      shares={answer[by].busiest}
      order="written"
      {total}
      link={groupLink}
    />
    <Shares title="Largest keys" shares={answer.keys.largest} order="size" {total} link={keyLink} />
    <Shares
      title="Busiest keys"
      shares={answer.keys.busiest}
      order="writes"
      {total}
      link={keyLink}
    />
  {/snippet}
</Answer>
