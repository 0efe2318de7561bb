<script lang="ts">
import { ICONS, type IconName } from './icons.ts';

interface Props {
  name: IconName;
  /** The width and height in px. */
  size?: number | undefined;
  /** The accessible name. Omit it for a decorative icon. */
  label?: string | undefined;
}

const { name, size = 16, label }: Props = $props();
</script>

<svg
  class="icon"
  viewBox="0 0 24 24"
  width={size}
  height={size}
  role={label === undefined ? undefined : 'img'}
  aria-label={label}
  aria-hidden={label === undefined ? 'true' : undefined}
><path d={ICONS[name]} class:bold={name === 'pause' || name === 'more'} /></svg>

<style>
  .icon {
    flex: none;
    display: block;
    fill: none;
    stroke: currentColor;
    stroke-width: 1.6;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .bold {
    stroke-width: 2.4;
  }
</style>
