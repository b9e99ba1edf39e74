<script lang="ts">
  import Notice from '../parts/Notice.svelte';

  const TRIED = 'fireweed-token-tried';
  const RELOAD_MILLIS = 10_000;

  // The server does not say that a token was wrong: it sends the browser back here.
  const refused = Date.now() - Number(sessionStorage.getItem(TRIED)) < RELOAD_MILLIS;
  sessionStorage.removeItem(TRIED);
  let typed = $state('');

  function submit(event: SubmitEvent) {
    event.preventDefault();
    const token = /[?&]token=([^&#\s]+)/.exec(typed)?.[1] ?? encodeURIComponent(typed.trim());
    sessionStorage.setItem(TRIED, String(Date.now()));
    location.replace(`./?token=${token}${location.hash}`);
  }
</script>

<form class="card stack" onsubmit={submit}>
  <h1>This page needs its token</h1>
  <p class="muted">
    Fireweed printed an address with a token when it began to serve this page. Paste the token, or
    the whole address.
  </p>
  {#if refused}
    <div role="alert">
      <Notice tone="bad" icon="bad">The server did not accept that token.</Notice>
    </div>
  {/if}
  <label class="stack tight">
    Token
    <input
      type="password"
      required
      autocomplete="off"
      bind:value={typed}
      {@attach (field) => field.focus()}
    />
  </label>
  <button type="submit" class="button primary">Open</button>
</form>

<style>
  form {
    max-width: 420px;
    margin: 10vh auto 0;
    padding: 28px;
  }
</style>
