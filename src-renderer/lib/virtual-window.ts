/**
 * Computes which rows of a long list to render, and where. Browsers limit an element's height (Chrome to about 33.5
 * million pixels, Firefox to 17.9), and compositors lose pixel precision well below that. A taller list therefore keeps
 * an offset between its real and virtual positions: small steps scroll pixel by pixel, and dragging the scroll bar
 * jumps proportionally.
 *
 * A row can have a heading, which takes a line of its own above it. Indexes always count rows, not lines.
 */

export const MAX_HEIGHT_PX = 4_000_000;
/** The number of rows rendered above and below the viewport. */
export const OVERSCAN_ROWS = 6;
/** Streams overscan less, because all their rows change together and hidden rows cost as much as visible rows. */
export const STREAM_OVERSCAN_ROWS = 2;

export interface RowRange {
  /** First row to draw. */
  from: number;
  /** One past the last. */
  to: number;
}

/** How the message bar below the list affects it. */
export interface BarEffect {
  /** The bar has just opened or closed, which must move no row. */
  hasToggled: boolean;
  /** The space to leave after the last row, so that the bar can open without hiding that row. */
  reservedPx: number;
}

const NO_BAR: BarEffect = { hasToggled: false, reservedPx: 0 };

export class VirtualWindow {
  readonly #maxHeightPx: number;
  readonly #overscanRows: number;
  #count = 0;
  #rowPx = 26;
  #viewportPx = 0;
  #scrollTop = 0;
  /** The virtual scroll position minus the real position. */
  #shift = 0;
  /** The empty space after the last row. */
  #endPx = 0;
  /** The rows that have a heading, in ascending order. */
  #headed: readonly number[] = [];

  constructor(maxHeightPx = MAX_HEIGHT_PX, overscanRows = OVERSCAN_ROWS) {
    this.#maxHeightPx = maxHeightPx;
    this.#overscanRows = overscanRows;
  }

  /** If the viewport shrinks, for example when a detail opens below it, the end and the row `selected` stay in view. */
  resize(count: number, rowPx: number, viewportPx: number, selected = -1, bar = NO_BAR): void {
    const virtual = this.virtualTop;
    const shrinks = !bar.hasToggled && count === this.#count && viewportPx < this.#viewportPx;
    const staysAtEnd = shrinks && this.#maxVirtualTop > 0 && this.isAtEnd;
    const keepsSelected =
      shrinks && viewportPx >= rowPx && selected >= 0 && this.isVisible(selected);
    const freedPx = bar.hasToggled ? viewportPx - this.#viewportPx : 0;
    this.#count = count;
    this.#rowPx = rowPx;
    this.#viewportPx = viewportPx;
    // Space that the bar has freed stays empty while it is in view, because filling it would move the rows.
    const emptyPx = Math.min(this.#endPx + freedPx, virtual + viewportPx - this.#rowsPx);
    this.#endPx = Math.max(bar.reservedPx, emptyPx);
    this.#place(staysAtEnd ? this.#maxVirtualTop : Math.min(virtual, this.#maxVirtualTop));
    if (keepsSelected) this.reveal(selected);
  }

  /** Sets the rows that have a heading. The first visible row keeps its place, and so do both ends of the list. */
  setHeadings(headed: readonly number[]): void {
    if (headed.length + this.#headed.length === 0 || headed === this.#headed) return;
    const { virtualTop, isAtEnd } = this;
    const anchor = this.#rowAt(virtualTop);
    const offsetPx = this.#topOf(anchor) - virtualTop;
    this.#headed = headed;
    if (virtualTop > 0) this.#place(isAtEnd ? this.#maxVirtualTop : this.#topOf(anchor) - offsetPx);
  }

  /** Scrolls by a number of rows after rows were added or removed above the viewport, and sets the new layout. */
  shiftRows(rows: number, count: number, headed: readonly number[]): void {
    const anchor = this.#rowAt(this.virtualTop);
    const offsetPx = this.#topOf(anchor) - this.virtualTop;
    this.#count = count;
    this.#headed = headed;
    this.#place(this.#topOf(anchor + rows) - offsetPx);
  }

  /** Height of the element that makes the scroll bar. */
  get heightPx(): number {
    return Math.min(this.#virtualHeight, this.#maxHeightPx);
  }

  get scrollTop(): number {
    return this.#scrollTop;
  }

  get virtualTop(): number {
    return this.#scrollTop + this.#shift;
  }

  /** The scroll position as if there were no headings. It stays valid when they change. */
  get position(): number {
    const first = this.firstRow;
    return first * this.#rowPx + Math.max(0, this.virtualTop - this.#topOf(first));
  }

  /** The first row that is at least partly visible, or whose heading is. */
  get firstRow(): number {
    return this.#rowAt(this.virtualTop);
  }

  get range(): RowRange {
    const first = this.firstRow;
    const seen = Math.ceil(this.#viewportPx / this.#rowPx) + 1;
    return {
      from: Math.max(0, Math.min(first - this.#overscanRows, this.#count)),
      to: Math.max(0, Math.min(first + seen + this.#overscanRows, this.#count)),
    };
  }

  /** Returns a row's offset inside the element of `heightPx`. */
  rowTop(index: number): number {
    return this.#topOf(index) - this.#shift;
  }

  /** Records a scroll by the user and returns the real position. */
  onScroll(scrollTop: number): number {
    const moved = scrollTop - this.#scrollTop;
    if (this.#maxShift === 0) {
      this.#scrollTop = scrollTop;
      this.#shift = 0;
    } else if (Math.abs(moved) < this.#viewportPx && !this.#isAtEdge(scrollTop)) {
      this.#scrollTop = scrollTop;
    } else {
      // After a jump, or at either end, the scroll bar's position maps proportionally to the list.
      const ratio = this.#maxReal === 0 ? 0 : scrollTop / this.#maxReal;
      this.#place(ratio * this.#maxVirtualTop);
      // Keeps the scroll bar under the pointer.
      this.#shift += this.#scrollTop - scrollTop;
      this.#scrollTop = scrollTop;
    }
    return this.#scrollTop;
  }

  /** Scrolls to a `position`. */
  scrollTo(position: number): void {
    const row = Math.floor(position / this.#rowPx);
    const withinPx = position - row * this.#rowPx;
    const showsHeading = withinPx === 0 && this.#headed.includes(row);
    this.#place(this.#topOf(row) + (showsHeading ? -this.#rowPx : withinPx));
  }

  isVisible(index: number): boolean {
    const top = this.#topOf(index) - this.virtualTop;
    return top >= 0 && top + this.#rowPx <= this.#viewportPx;
  }

  /** Scrolls a row fully into view by the shortest distance. Returns the real position to set. */
  reveal(index: number): number {
    const bottom = this.#topOf(index) + this.#rowPx + (index === this.#count - 1 ? this.#endPx : 0);
    // The current heading sticks to the top, where it would cover the row.
    const top = this.#topOf(index) - (this.#headed.length > 0 ? this.#rowPx : 0);
    if (top < this.virtualTop) this.#place(top);
    else if (bottom > this.virtualTop + this.#viewportPx) this.#place(bottom - this.#viewportPx);
    return this.#scrollTop;
  }

  /** The number of rows that Page Up and Page Down move by. */
  get pageRows(): number {
    const lines = Math.floor(this.#viewportPx / this.#rowPx);
    const first = this.firstRow;
    const headings = this.#headed.filter((row) => row >= first && row < first + lines).length;
    return Math.max(1, lines - headings - 1);
  }

  get isAtEnd(): boolean {
    return this.virtualTop >= this.#maxVirtualTop - 1;
  }

  get #rowsPx(): number {
    return (this.#count + this.#headed.length) * this.#rowPx;
  }

  get #virtualHeight(): number {
    return this.#rowsPx + this.#endPx;
  }

  get #maxVirtualTop(): number {
    return Math.max(0, this.#virtualHeight - this.#viewportPx);
  }

  get #maxReal(): number {
    return Math.max(0, this.heightPx - this.#viewportPx);
  }

  get #maxShift(): number {
    return this.#maxVirtualTop - this.#maxReal;
  }

  /** Returns the virtual position of a row, below its heading. */
  #topOf(index: number): number {
    return (index + this.#headed.findLastIndex((row) => row <= index) + 1) * this.#rowPx;
  }

  /** Returns the row at a virtual position. A heading belongs to the row below it. */
  #rowAt(virtualTop: number): number {
    const line = Math.floor(virtualTop / this.#rowPx);
    return line - this.#headed.findLastIndex((row, before) => row + before < line) - 1;
  }

  #isAtEdge(scrollTop: number): boolean {
    return scrollTop <= 0 || scrollTop >= this.#maxReal;
  }

  /** Sets both positions from the virtual one. */
  #place(virtualTop: number): void {
    const target = Math.max(0, Math.min(virtualTop, this.#maxVirtualTop));
    const ratio = this.#maxVirtualTop === 0 ? 0 : target / this.#maxVirtualTop;
    this.#shift = Math.round(ratio * this.#maxShift);
    this.#scrollTop = target - this.#shift;
  }
}
