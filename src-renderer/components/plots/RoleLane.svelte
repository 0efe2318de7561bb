<script lang="ts" module>
import type { NodeRole } from '#contract/overview/overview.ts';

/** A period in which a node had one role, as fractions of the lane's width. */
export interface RoleStretch {
  role: NodeRole;
  left: number;
  width: number;
  title: string;
}
</script>

<script lang="ts">
import type { Snippet } from 'svelte';

interface Props {
  stretches: readonly RoleStretch[];
  label: string;
  testid?: string | undefined;
  /** Marks on the lane. */
  children?: Snippet | undefined;
}

const { stretches, label, testid, children }: Props = $props();
</script>

<div class="lane" role="img" aria-label={label} data-testid={testid}>
  {#each stretches as { role, left, width, title }, index (index)}
    <i class={role} style:left="{left * 100}%" style:width="{width * 100}%" {title}></i>
  {/each}
  {@render children?.()}
</div>

<style>
  .lane {
    position: relative;
    height: 20px;
    border-top: 1px solid var(--line-1);
  }
  i {
    position: absolute;
    top: 6px;
    height: 8px;
    min-width: 1px;
  }
  .leader {
    background: var(--leader);
  }
  .follower,
  .learner {
    background: var(--bg-3);
  }
  .candidate {
    min-width: 4px;
    background: var(--candidate-fill);
  }
  .down {
    top: 9px;
    height: 0;
    border-top: 2px dotted var(--down);
  }
  .unknown {
    top: 9px;
    height: 0;
    border-top: 1px dashed var(--line-3);
  }
</style>
