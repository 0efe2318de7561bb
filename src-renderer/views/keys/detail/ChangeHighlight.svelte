<script lang="ts">
// Briefly outlines its positioned parent whenever `changes` increases.
const { changes, testid }: { changes: number; testid: string } = $props();
</script>

{#key changes}
  {#if changes > 0}<span data-testid={testid}></span>{/if}
{/key}

<style>
  /* Only a border fades, so that a busy key does not flash. */
  span {
    position: absolute;
    inset: 0;
    z-index: 1;
    border: 2px solid var(--accent);
    opacity: 0;
    pointer-events: none;
    animation: changed 1.5s ease-in;
  }
  @keyframes changed {
    from {
      opacity: 1;
    }
  }
  @media (prefers-reduced-motion: reduce) {
    span {
      animation-timing-function: step-end;
    }
  }
</style>
