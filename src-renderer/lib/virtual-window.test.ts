import { describe, expect, it } from 'vitest';
import { OVERSCAN_ROWS, VirtualWindow } from './virtual-window.ts';

function windowOf(count: number, maxHeightPx?: number) {
  const window = new VirtualWindow(maxHeightPx);
  window.resize(count, 26, 520);
  return window;
}

describe('VirtualWindow', () => {
  it('renders the visible rows plus the overscan', () => {
    const window = windowOf(1_000);
    window.onScroll(2_600);
    expect(window.range).toEqual({ from: 100 - OVERSCAN_ROWS, to: 121 + OVERSCAN_ROWS });
    expect(window.rowTop(100)).toBe(2_600);
    expect(window.heightPx).toBe(26_000);
  });

  it('has an empty range if there are no rows', () => {
    expect(windowOf(0).range).toEqual({ from: 0, to: 0 });
    expect(windowOf(0).reveal(0)).toBe(0);
  });

  it('reveals a row with the least scrolling', () => {
    const window = windowOf(1_000);
    expect(window.reveal(5)).toBe(0);
    expect(window.reveal(20)).toBe(26);
    expect(window.reveal(0)).toBe(0);
    expect(window.reveal(999)).toBe(26_000 - 520);
    expect(window.isAtEnd).toBe(true);
  });

  it('stays at the end when the viewport shrinks, unless it is also at the start', () => {
    const window = windowOf(1_000_000);
    window.reveal(999_999);
    window.resize(1_000_000, 26, 480);
    expect(window.isAtEnd).toBe(true);
    expect(window.rowTop(999_999) + 26).toBe(window.scrollTop + 480);
    const short = windowOf(20);
    short.resize(20, 26, 480);
    expect(short.virtualTop).toBe(0);
  });

  it('keeps the selected row in view when the viewport shrinks, unless it was scrolled away', () => {
    const window = windowOf(1_000);
    window.reveal(500);
    window.resize(1_000, 26, 505, 500);
    expect(window.rowTop(500) + 26).toBe(window.scrollTop + 505);
    window.onScroll(2_600);
    window.resize(1_000, 26, 480, 500);
    expect(window.scrollTop).toBe(2_600);
  });

  describe('with a list taller than the browser allows', () => {
    // 1,000,000 rows of 26 px need 26 million px, but the element is limited to 1 million.
    const tall = () => windowOf(1_000_000, 1_000_000);

    it('limits the height of the element', () => {
      expect(tall().heightPx).toBe(1_000_000);
    });

    it('reveals any row inside the viewport and the element', () => {
      const window = tall();
      for (const index of [0, 1, 38_461, 38_462, 500_000, 999_998, 999_999]) {
        const top = window.reveal(index);
        const rowTop = window.rowTop(index);
        expect(rowTop).toBeGreaterThanOrEqual(top - 1);
        expect(rowTop + 26).toBeLessThanOrEqual(top + 520 + 1);
        expect(top).toBeGreaterThanOrEqual(0);
        expect(top).toBeLessThanOrEqual(1_000_000 - 520);
        const { from, to } = window.range;
        expect(index >= from && index < to).toBe(true);
      }
    });

    it('scrolls pixel for pixel in small steps', () => {
      const window = tall();
      window.onScroll(400_000);
      const before = window.virtualTop;
      window.onScroll(400_100);
      expect(window.virtualTop - before).toBe(100);
    });

    it('jumps proportionally when the scrollbar is dragged, and reaches both ends', () => {
      const window = tall();
      window.onScroll((1_000_000 - 520) / 2);
      expect(window.virtualTop / (26_000_000 - 520)).toBeCloseTo(0.5, 3);
      window.onScroll(1_000_000 - 520);
      expect(window.range.to).toBe(1_000_000);
      expect(window.isAtEnd).toBe(true);
      window.onScroll(0);
      expect(window.virtualTop).toBe(0);
    });

    it('keeps its position when rows are added', () => {
      const window = tall();
      window.reveal(500_000);
      const before = window.virtualTop;
      window.resize(1_000_100, 26, 520);
      expect(Math.abs(window.virtualTop - before)).toBeLessThan(1);
    });
  });

  it('clamps its scroll position when rows are removed', () => {
    const window = windowOf(1_000);
    window.reveal(999);
    window.resize(10, 26, 520);
    expect(window.range.from).toBe(0);
    expect(window.scrollTop).toBe(0);
  });
});

describe('headings', () => {
  function headed(rows: number[], count = 100): VirtualWindow {
    const list = new VirtualWindow(undefined, 0);
    list.resize(count, 10, 50);
    list.setHeadings(rows);
    return list;
  }
  const onScreen = (list: VirtualWindow, row: number) => list.rowTop(row) - list.scrollTop;

  it('each takes a line above its row', () => {
    const list = headed([0, 3]);
    expect([0, 2, 3].map((row) => list.rowTop(row))).toEqual([10, 30, 50]);
    expect(list.heightPx).toBe(1_020);
    list.onScroll(40);
    expect(list.range.from).toBe(3);
  });

  it('rows hold still when headings appear above them, also in a list of a million rows', () => {
    const list = headed([], 1_000_000);
    list.reveal(600_000);
    const before = onScreen(list, 600_000);
    list.setHeadings([599_000, 599_500]);
    expect(onScreen(list, 600_000)).toBe(before);
    list.shiftRows(7, 1_000_007, [599_007]);
    expect(onScreen(list, 600_007)).toBe(before);
  });

  it('the last row stays in view when headings appear at the end', () => {
    const list = headed([]);
    list.reveal(99);
    list.setHeadings([97]);
    expect(list.isVisible(99)).toBe(true);
  });

  it('a revealed row is not below the sticky heading', () => {
    const list = headed([0]);
    list.reveal(99);
    list.reveal(20);
    expect(onScreen(list, 20)).toBe(10);
  });

  it('a position names the same row with other headings', () => {
    const list = headed([0, 3, 8]);
    list.onScroll(234);
    const other = headed([15]);
    other.scrollTo(list.position);
    expect(onScreen(other, 22)).toBe(onScreen(list, 22));
  });
});

it('keeps the last rows in place when the message bar closes, until the user scrolls away', () => {
  const list = new VirtualWindow();
  list.resize(100, 20, 400);
  list.reveal(99);
  list.resize(100, 20, 434, -1, { hasToggled: true, reservedPx: 0 });
  list.resize(100, 20, 434);
  expect([list.scrollTop, list.heightPx]).toEqual([1_600, 2_034]);
  list.onScroll(1_000);
  list.resize(100, 20, 434);
  expect(list.heightPx).toBe(2_000);
});
