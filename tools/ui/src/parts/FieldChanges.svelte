<script lang="ts">
  import type { FieldChange } from '../api';

  let { fields }: { fields: FieldChange[] } = $props();
</script>

{#if fields.length > 0}
  <ul class="mono">
    {#each fields as { path, before, after }, index (index)}
      <li>
        {#if path}<p class="path">{path}</p>{/if}
        {#if before !== null}
          <p class="side" data-tone="bad">
            <span role="img" aria-label="before">−</span><del>{before}</del>
          </p>
        {/if}
        {#if after !== null}
          <p class="side" data-tone="good">
            <span role="img" aria-label="after">+</span><ins>{after}</ins>
          </p>
        {/if}
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    overflow: hidden;
    border: 1px solid var(--line);
    border-radius: 8px;
  }

  p {
    padding: 2px 10px;
  }

  .path {
    background: var(--inset);
    color: var(--muted);
  }

  .side {
    display: grid;
    grid-template-columns: 18px 1fr;
    background: var(--wash);
  }

  span {
    color: var(--tone);
  }

  del,
  ins {
    text-decoration: none;
    white-space: pre-wrap;
  }
</style>
