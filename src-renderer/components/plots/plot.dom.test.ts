import { type ComponentProps, flushSync } from 'svelte';
import { describe, expect, it } from 'vitest';
import { renderInApp } from '#testing/app.ts';
import Plot from './Plot.svelte';
import type { PlotPoint } from './plot.ts';
import Sparkline from './Sparkline.svelte';

const START_MS = new Date(2026, 10, 22, 5, 15).getTime();
const formatY = (value: number): string => `${value} ms`;

function line(values: readonly (number | null)[], offsetMs = 0): PlotPoint[] {
  return values.map((y, i) => ({ x: START_MS + offsetMs + i * 5_000, y }));
}

function show(props: Partial<ComponentProps<typeof Plot>>): HTMLElement {
  const series = [{ name: 'n1', points: line([3, 4, null, 0, 9]) }];
  return renderInApp(Plot, { label: 'Log sync', series, formatY, ...props }).view;
}

function sliderOf(view: HTMLElement): HTMLElement {
  return view.querySelector('[role="slider"]') as HTMLElement;
}

function send(view: HTMLElement, event: Event): string | null {
  sliderOf(view).dispatchEvent(event);
  flushSync();
  return sliderOf(view).getAttribute('aria-valuetext');
}

const press = (view: HTMLElement, key: string) =>
  send(view, new KeyboardEvent('keydown', { key, bubbles: true }));
const tipOf = (view: HTMLElement) =>
  view.querySelector('[data-testid="plot-readout"]')?.textContent?.trim();

describe('Plot', () => {
  it('reads each value by keyboard, and tells a gap from a zero', () => {
    const view = show({});
    const keys = ['End', 'ArrowRight', 'ArrowLeft', 'ArrowLeft', 'Home', 'ArrowRight'];
    expect(keys.map((key) => press(view, key))).toEqual([
      '05:15:20 · 9 ms',
      '05:15:20 · 9 ms',
      '05:15:15 · 0 ms',
      '05:15:10 · no data',
      '05:15:00 · 3 ms',
      '05:15:05 · 4 ms',
    ]);
    expect(tipOf(view)).toBe('05:15:05 · 4 ms');
    press(view, 'Escape');
    expect(tipOf(view)).toBeUndefined();
  });

  it('shows the value nearest to the pointer until the pointer leaves', () => {
    const view = show({});
    sliderOf(view).getBoundingClientRect = () => new DOMRect(100, 0, 400, 50);
    send(view, new PointerEvent('pointermove', { clientX: 210, bubbles: true }));
    expect(tipOf(view)).toBe('05:15:05 · 4 ms');
    send(view, new PointerEvent('pointerleave'));
    expect(tipOf(view)).toBeUndefined();
  });

  it('reads lines together that were measured moments apart, but never extends one that ended', () => {
    const view = show({
      series: [
        { name: 'n1', points: line([1, 2]) },
        { name: 'n2', points: line([5, 6, 7], 40) },
      ],
    });
    expect(['Home', 'ArrowRight', 'ArrowRight'].map((key) => press(view, key))).toEqual([
      '05:15:00 · n1 1 ms, n2 5 ms',
      '05:15:05 · n1 2 ms, n2 6 ms',
      '05:15:10 · n1 no data, n2 7 ms',
    ]);
  });

  it('has no axes and no tab stop without a value', () => {
    const view = show({ series: [{ name: 'n1', points: line([null, null]) }] });
    expect(view.textContent?.trim()).toBe('No data yet');
    expect(view.querySelector('svg, [tabindex]')).toBeNull();
  });

  it('labels the present only while the data is live', () => {
    expect(show({}).textContent).toContain('now');
    expect(show({ nowX: null }).textContent).not.toContain('now');
  });
});

describe('Sparkline', () => {
  const points = line([3, 4]);

  it('is not focusable without a readout, so that a tab can contain it', () =>
    expect(renderInApp(Sparkline, { points }).view.querySelector('[tabindex]')).toBeNull());

  it('reads its values by keyboard', () => {
    const { view } = renderInApp(Sparkline, { points, readout: { label: 'Log sync', formatY } });
    expect(press(view, 'Home')).toBe('05:15:00 · 3 ms');
  });
});
