<script lang="ts">
  import { query } from '../lib/query.svelte';
  import { linkTo } from '../lib/route.svelte';
  import { dateTime } from '../lib/time';
  import Answer from '../parts/Answer.svelte';
  import Card from '../parts/Card.svelte';
  import Empty from '../parts/Empty.svelte';
  import Icon from '../parts/Icon.svelte';
  import DeletionList from '../timeline/DeletionList.svelte';
  import { BUCKETS, POLL_MILLIS, Reading } from '../timeline/reading.svelte';
  import ReadingState from '../timeline/ReadingState.svelte';

  const MOST = 3;

  let { cluster, readable }: { cluster: string; readable: boolean } = $props();
  const timeline = query('timeline', () => ({ cluster, buckets: BUCKETS }), POLL_MILLIS);
  const reading = new Reading(timeline, () => (readable ? { cluster } : null));
</script>

<Card title="Large deletions of the last day">
  {#snippet aside()}
    <a class="button" href={linkTo('timeline')}>Timeline <Icon name="right" size={14} /></a>
  {/snippet}
  <Answer of={timeline}>
    <ReadingState {reading} {readable}>
      {#snippet children(activity)}
        {const bursts = $derived(activity.deletions.filter(({ burst }) => burst))}
        {#if bursts.length === 0}
          <Empty>None from {dateTime(activity.from)} to {dateTime(activity.readUntil)}.</Empty>
        {:else}
          <DeletionList
            deletions={bursts.slice(0, MOST)}
            select={(at) => linkTo('timeline', { at })}
          />
        {/if}
        {#if bursts.length > MOST}
          <p class="padded muted small">The timeline has {bursts.length - MOST} more.</p>
        {/if}
      {/snippet}
    </ReadingState>
  </Answer>
</Card>
