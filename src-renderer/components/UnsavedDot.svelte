<script lang="ts">
/** Marks unsaved changes. Without a label it is decoration beside a text that says so. */
const { label, testid }: { label?: string | undefined; testid?: string | undefined } = $props();
</script>

<span role={label ? 'img' : undefined} aria-label={label} title={label} data-testid={testid}></span>

<style>
  span {
    display: inline-block;
    flex: none;
    width: 7px;
    height: 7px;
    border-radius: 50%;
    background: var(--accent);
  }
</style>
