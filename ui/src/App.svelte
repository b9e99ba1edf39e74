<script lang="ts">
  import { clock } from './lib/clock.svelte';
  import { query } from './lib/query.svelte';
  import { route, VIEWS } from './lib/route.svelte';
  import { theme } from './lib/theme.svelte';
  import Answer from './parts/Answer.svelte';
  import Footer from './shell/Footer.svelte';
  import Header from './shell/Header.svelte';
  import OutOfTouch from './shell/OutOfTouch.svelte';
  import TokenForm from './shell/TokenForm.svelte';
  import Views from './shell/Views.svelte';

  const asked = query('overview', () => ({}), 5000);
  const locked = $derived(asked.trouble?.status === 401);
  const overview = $derived(locked ? null : asked.answer);
  const cluster = $derived(overview?.clusters.find(({ id }) => id === (route.place.cluster ?? id)));
  const view = $derived(route.view);
  let main: HTMLElement;
  let shown = route.view;

  $effect.pre(() => {
    document.documentElement.dataset.theme = theme.name;
  });

  $effect.pre(() => {
    if (overview) clock.now = overview.now;
  });

  $effect(() => {
    if (view === shown) return;
    shown = view;
    main.focus({ preventScroll: true });
    scrollTo(0, 0);
  });
</script>

<svelte:head>
  <title>{cluster ? `${VIEWS[view]} · ${cluster.name} · ` : ''}Fireweed</title>
</svelte:head>

<Header {overview} {cluster} skip={() => main.focus()} />
<main class="stack" tabindex="-1" bind:this={main}>
  {#if locked}
    <TokenForm />
  {:else if overview}
    {#if asked.trouble}<OutOfTouch trouble={asked.trouble} since={overview.now} />{/if}
    <Views {overview} {cluster} outdated={asked.trouble !== null} />
  {:else}
    <h1 class="unseen">Fireweed</h1>
    <Answer of={asked}>{null}</Answer>
  {/if}
</main>
<Footer {overview} />

<style>
  main {
    max-width: 1280px;
    min-height: calc(100dvh - 110px);
    margin: 0 auto;
    padding: 20px var(--gap);
  }
</style>
