<script lang="ts">
import type { NodeRole } from '#contract/overview/overview.ts';
import { useT } from '#lib/context.ts';

interface Props {
  role: NodeRole;
  size?: number | undefined;
  /** Defaults to the role's name. Pass '' if the name is shown next to the icon. */
  label?: string | undefined;
  /** Draws the icon in grey, for a node that was stopped deliberately. */
  muted?: boolean | undefined;
}

/** The roles of nodes on a database reuse the icons of the closest Raft roles. */
const LOOKS: Partial<Record<NodeRole, NodeRole>> = { serving: 'follower', waiting: 'candidate' };

const { role, size = 12, label, muted = false }: Props = $props();
const t = useT();
const name = $derived(label ?? t(`role.${role}`));
const look = $derived(LOOKS[role] ?? role);
</script>

<svg
  class={['role', `t-${muted ? 'unknown' : look}`]}
  viewBox="0 0 12 12"
  width={size}
  height={size}
  role={name === '' ? undefined : 'img'}
  aria-label={name === '' ? undefined : name}
  aria-hidden={name === '' ? 'true' : undefined}
  data-role={role}
>
  {#if look === 'leader'}
    <circle class="solid" cx="6" cy="6" r="5" />
  {:else if look === 'follower'}
    <circle cx="6" cy="6" r="4.5" />
  {:else if look === 'candidate'}
    <circle cx="6" cy="6" r="4.5" /><path class="solid" d="M6 1.5a4.5 4.5 0 0 0 0 9z" />
  {:else if look === 'learner'}
    <circle cx="6" cy="6" r="4.5" stroke-dasharray="2 1.5" />
  {:else if look === 'down'}
    <path d="M2.5 2.5l7 7M9.500 2.500l-7 7" />
  {:else}
    <circle cx="6" cy="6" r="4.5" stroke-dasharray="0.1 2.720" stroke-linecap="round" />
  {/if}
</svg>

<style>
  .role {
    flex: none;
    display: block;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.6;
  }
  .solid {
    fill: currentColor;
    stroke: none;
  }
</style>
