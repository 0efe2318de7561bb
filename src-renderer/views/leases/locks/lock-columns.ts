/** Decides which columns of the list of locks fit. The name, the state and the waiters always stay, and the detail shows the rest. */

export interface LockColumns {
  hasTimeLeft: boolean;
  hasHolder: boolean;
  hasKind: boolean;
  /** The value of `grid-template-columns`. */
  tracks: string;
}

const GAP_PX = 12;
/** The gutters, and the scroll bar. */
const FRAME_PX = 40 + 10;
const STATE_PX = 124;
const TIME_PX = 72;
const WAITING_PX = 44;
const KIND_PX = 56;
/** A longer name is shortened instead of displacing the time left. */
const LONG_NAME_PX = 350;

/** `namePx` and `holderPx` are the widths that those two columns need. */
export function lockColumns(listPx: number, namePx: number, holderPx: number): LockColumns {
  const fits = (...widths: number[]) =>
    widths.reduce((sum, px) => sum + GAP_PX + px, FRAME_PX + STATE_PX + GAP_PX + WAITING_PX) <=
    listPx;
  const shortNamePx = Math.min(namePx, LONG_NAME_PX);
  const hasTimeLeft = fits(shortNamePx, TIME_PX);
  const hasHolder = fits(namePx, TIME_PX, holderPx);
  const hasKind = fits(namePx, TIME_PX, holderPx, KIND_PX);
  const tracks = [
    hasHolder ? `minmax(${namePx}px, 1fr) minmax(${holderPx}px, 1fr)` : 'minmax(0, 1fr)',
    hasKind && `${KIND_PX}px`,
    `${STATE_PX}px`,
    hasTimeLeft && `${TIME_PX}px`,
    `${WAITING_PX}px`,
  ];
  return { hasTimeLeft, hasHolder, hasKind, tracks: tracks.filter(Boolean).join(' ') };
}
