<script lang="ts">
  import Empty from '../parts/Empty.svelte';

  let { others }: { others: boolean } = $props();
</script>

<h1>{others ? 'No such cluster' : 'No backups yet'}</h1>
<div class="card">
  <Empty>
    {#if others}
      This address names a cluster that the server does not know.
      <a href="#/overview">See those that it knows</a>
    {:else}
      The repository holds no backup of any cluster, so nothing is covered. This page shows the
      first one as soon as <code>fireweed run</code> or <code>fireweed backup</code> has stored it.
    {/if}
  </Empty>
</div>
