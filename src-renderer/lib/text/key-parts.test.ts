import { describe, expect, test } from 'vitest';
import { type KeyContext, layoutKey, runsOf } from './key-parts.ts';

/** Returns what remains visible in the narrowest column. */
function narrowest(key: string, context: KeyContext): string {
  return layoutKey(key, context)
    .parts.map(({ kind, from, to, minChars }) => {
      if (kind === 'tail' || to - from <= minChars) return key.slice(from, to);
      return kind === 'shared' ? '…' : `${key.slice(from, from + minChars - 1)}…`;
    })
    .join('');
}

describe('layoutKey', () => {
  test('omits the complete folders of the prefix, but never the entire key', () => {
    expect(layoutKey('/registry/pods/a', { prefix: '/registry/po' }).omitted).toBe(10);
    expect(layoutKey('/registry/pods/', { prefix: '/registry/pods/' }).omitted).toBe(10);
    expect(layoutKey('/other/a', { prefix: '/registry/' }).omitted).toBe(0);
    expect(layoutKey('/', { prefix: '/' }).omitted).toBe(0);
  });

  test('keeps rows distinguishable that are not adjacent', () => {
    const visible = ['production', 'staging'].flatMap((stage) =>
      [1, 2, 3].map((n) => `/registry/pods/${stage}-eu-west/checkout-gateway-stable-${n}`),
    );
    const shown = visible.map((key, i) =>
      narrowest(key, { above: visible[i - 1], below: visible[i + 1], visible }),
    );
    expect(new Set(shown).size).toBe(visible.length);
  });

  test('keeps neighbours distinguishable wherever they differ', () => {
    const keys = [
      '/registry/deployments/team-billing-production/checkout-service-frontend',
      '/registry/deployments/team-billing-staging/checkout-service-frontend',
      '/registry/deployments/team-billing-staging/checkout-service-worker-frontend',
      '/registry/events/default/checkout-7d9f8b6c5d-abcde.17f0000000000001',
      '/registry/events/default/checkout-7d9f8b6c5d-abcde.17f0000000000002',
    ];
    const shown = keys.map((key, i) => narrowest(key, { above: keys[i - 1], below: keys[i + 1] }));
    expect(new Set(shown).size).toBe(keys.length);
    expect(shown[0]).toContain('prod');
    expect(shown[1]).toContain('stag');
    expect(shown[2]).toContain('work');
    for (const text of shown) expect(text.length).toBeLessThan(40);
  });

  test('covers every character once, and splits no escape or surrogate pair', () => {
    for (const key of ['', 'a', '/a/', '😀'.repeat(30), `x${'\\x0a'.repeat(12)}y`]) {
      for (let cut = 0; cut <= key.length; cut++) {
        const { parts } = layoutKey(key, { above: `${key.slice(0, cut)}!` });
        const texts = parts.map(({ from, to }) => key.slice(from, to));
        expect(texts.join('')).toBe(key);
        for (const text of texts) expect(text).not.toMatch(/^[\uDC00-\uDFFF]|\\(x.?)?$/);
      }
    }
  });

  test('dims the folders that repeat the row above, except for matches', () => {
    const { dimmed } = layoutKey('/app/eu/b', { above: '/app/eu/a' });
    const runs = runsOf({ kind: 'distinct', from: 0, to: 9, minChars: 0 }, dimmed, [[5, 7]]);
    expect(runs.map(({ style, to }) => `${style} ${to}`)).toEqual([
      'dimmed 5',
      'marked 7',
      'dimmed 8',
      'plain 9',
    ]);
  });
});
