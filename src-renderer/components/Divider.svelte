<script lang="ts">
interface Props {
  /** The first pane's share of the parent's width, or of its height if the divider is horizontal. The parent must be positioned. */
  share: number;
  /** The share that a double click or Enter restores. */
  usual: number;
  min?: number;
  max?: number;
  /** The change for one arrow key. */
  step?: number;
  orientation?: 'vertical' | 'horizontal';
  label: string;
  testid?: string;
  onchange: (share: number) => void;
}

/** A divider between two panes that can be dragged, or moved with the arrow keys. */
const {
  share,
  usual,
  min = 0.2,
  max = 0.75,
  step = 0.05,
  orientation = 'vertical',
  label,
  testid = 'divider',
  onchange,
}: Props = $props();
const isVertical = $derived(orientation === 'vertical');

function move(to: number): void {
  onchange(Math.round(1_000 * Math.max(min, Math.min(max, to))) / 1_000);
}

function onpointermove(event: PointerEvent & { currentTarget: HTMLElement }): void {
  if (!event.currentTarget.hasPointerCapture(event.pointerId)) return;
  const box = event.currentTarget.parentElement?.getBoundingClientRect();
  if (box === undefined) return;
  const toastPx = getComputedStyle(event.currentTarget).getPropertyValue('--h-open-toast');
  const heightPx = box.height + (Number.parseFloat(toastPx) || 0);
  move(isVertical ? (event.clientX - box.left) / box.width : (event.clientY - box.top) / heightPx);
}

function onkeydown(event: KeyboardEvent): void {
  const targets: Record<string, number> = {
    [isVertical ? 'ArrowLeft' : 'ArrowUp']: share - step,
    [isVertical ? 'ArrowRight' : 'ArrowDown']: share + step,
    Home: min,
    End: max,
    Enter: usual,
  };
  const to = targets[event.key];
  if (to === undefined) return;
  event.preventDefault();
  move(to);
}
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions (a separator with a value is a widget) -->
<div
  class="divider focus-inside {orientation}"
  style:left={isVertical ? `${share * 100}%` : undefined}
  style:top={isVertical ? undefined : `calc(${share} * (100% + var(--h-open-toast)))`}
  role="separator"
  tabindex="0"
  aria-label={label}
  aria-orientation={orientation}
  aria-valuemin={Math.round(min * 100)}
  aria-valuemax={Math.round(max * 100)}
  aria-valuenow={Math.round(share * 100)}
  data-testid={testid}
  onpointerdown={(event) => {
    // Prevents a text selection during the drag.
    event.preventDefault();
    event.currentTarget.setPointerCapture(event.pointerId);
  }}
  {onpointermove}
  ondblclick={() => move(usual)}
  {onkeydown}
></div>

<style>
  /* It extends into the second pane only, so that it does not cover the first pane's scroll bar. */
  .divider {
    position: absolute;
    z-index: 2;
    touch-action: none;
  }
  .vertical {
    inset-block: 0;
    width: 7px;
    cursor: col-resize;
  }
  .horizontal {
    inset-inline: 0;
    height: 7px;
    cursor: row-resize;
  }
  .vertical:hover {
    box-shadow: inset 2px 0 var(--accent);
  }
  .horizontal:hover {
    box-shadow: inset 0 2px var(--accent);
  }
  /* The panes are stacked in a narrow window. */
  @container pane (max-width: 760px) {
    .vertical {
      display: none;
    }
  }
</style>
