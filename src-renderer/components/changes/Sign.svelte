<script lang="ts">
import type { DiffKind } from '#contract/diff/kinds.ts';

/** Without a label the sign is decorative. */
const { kind, label }: { kind: DiffKind; label?: string } = $props();

const SIGNS: Readonly<Record<DiffKind, string>> = { left: '−', right: '+', changed: '~' };
</script>

<span class="sign mono strong {kind}" title={label} aria-hidden="true">{SIGNS[kind]}</span>
{#if label}<span class="sr-only">{label}</span>{/if}

<style>
  .sign {
    flex: none;
    width: 12px;
    text-align: center;
    color: var(--warn);
  }
  .left {
    color: var(--delete);
  }
  .right {
    color: var(--put);
  }
</style>
