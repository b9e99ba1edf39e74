<script lang="ts">
  import Notice from '../parts/Notice.svelte';
  import { offerToken, wasTokenOffered } from './token';

  const refused = wasTokenOffered();
  let typed = $state('');

  function submit(event: SubmitEvent) {
    event.preventDefault();
    offerToken(typed);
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
