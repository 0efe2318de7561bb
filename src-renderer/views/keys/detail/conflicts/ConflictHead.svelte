<script lang="ts">
const { title, text }: { title: string; text: string } = $props();
</script>

<div role="alert">
  <h3>{title}</h3>
  <p class="dim">{text}</p>
</div>

<style>
  div {
    flex: none;
    padding: var(--s-2) var(--gutter);
    background: var(--warn-soft);
    font-size: var(--text-sm);
  }
  h3 {
    font-size: var(--text-md);
    font-weight: var(--weight-strong);
    color: var(--warn);
  }
</style>
