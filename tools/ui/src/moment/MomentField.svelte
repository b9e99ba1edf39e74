<script lang="ts">
  let { label, value = $bindable() }: { label: string; value: string } = $props();
  const id = $props.id();
</script>

<label>
  <span class="muted">{label}</span>
  <input
    bind:value
    list={id}
    placeholder="14:05, rev:N, pin:NAME"
    title="latest, proven, a revision, pin:NAME, or a time such as 2026-03-03 14:05"
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
  />
</label>
<datalist {id}>
  <option value="latest"></option>
  <option value="proven"></option>
</datalist>

<style>
  label {
    display: flex;
    flex: 1;
    align-items: center;
    gap: 8px;
    white-space: nowrap;
  }

  input {
    flex: 1;
    width: 190px;
  }

  @media (max-width: 600px) {
    input {
      width: 110px;
    }
  }
</style>
