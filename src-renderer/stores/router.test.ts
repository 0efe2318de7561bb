import { describe, expect, it } from 'vitest';
import { formatRoute, parseRoute, Router } from './router.svelte.ts';

const VIEWS = ['overview', 'keys', 'watch', 'history', 'compare', 'store-comparison'];

class Host {
  location = { hash: '' };
  readonly replaced: string[] = [];
  history = {
    replaceState: (_: unknown, __: string, hash: string) => {
      this.replaced.push(hash);
      this.location.hash = hash;
    },
  };
  listener: () => void = () => {};
  addEventListener(_: string, listener: () => void): void {
    this.listener = listener;
  }
  removeEventListener(): void {
    this.listener = () => {};
  }
}

class Memory {
  readonly map = new Map<string, string>();
  getItem(key: string): string | null {
    return this.map.get(key) ?? null;
  }
  setItem(key: string, value: string): void {
    this.map.set(key, value);
  }
}

describe('routes', () => {
  it.each([
    ['#/', { kind: 'home' }],
    ['#/add', { kind: 'add' }],
    ['#/store-comparison', { kind: 'store-comparison' }],
    ['#/connect', { kind: 'connect', clusterId: null }],
    ['#/connect/r-1', { kind: 'connect', clusterId: 'r-1' }],
    ['#/c/dev-1/keys', { kind: 'cluster', clusterId: 'dev-1', view: 'keys', params: {} }],
    [
      '#/c/dev/watch?key=%2Fa+b%3F&prefix=1',
      { kind: 'cluster', clusterId: 'dev', view: 'watch', params: { key: '/a b?', prefix: '1' } },
    ],
  ] as const)('parse and format %s', (hash, route) => {
    expect(parseRoute(hash, VIEWS)).toEqual(route);
    expect(formatRoute(parseRoute(hash, VIEWS))).toBe(hash);
  });

  it('fall back to the overview for an unknown view, and to home for an invalid hash', () => {
    expect(parseRoute('#/c/dev/nope', VIEWS)).toMatchObject({ view: 'overview' });
    expect(parseRoute('#/c/dev/members', VIEWS)).toMatchObject({
      clusterId: 'dev',
      view: 'overview',
    });
    expect(parseRoute('#/c/dev', VIEWS)).toMatchObject({ view: 'overview' });
    expect(parseRoute('#/c/<script>/keys', VIEWS)).toEqual({ kind: 'home' });
    expect(parseRoute('', VIEWS)).toEqual({ kind: 'home' });
  });
});

describe('Router', () => {
  it('follows the URL hash, and remembers the last cluster and view without the parameters of a link', () => {
    const host = new Host();
    const memory = new Memory();
    const router = new Router(host, memory, VIEWS);
    router.toView('dev', 'keys', { prefix: '/a' });
    expect(host.location.hash).toBe('#/c/dev/keys?prefix=%2Fa');
    expect(router.route).toMatchObject({ view: 'keys', params: { prefix: '/a' } });
    host.location.hash = '#/add';
    host.listener();
    expect(router.route).toEqual({ kind: 'add' });
    const next = new Router(new Host(), memory, VIEWS);
    expect(next.route).toEqual({ kind: 'home' });
    expect(next.last).toEqual({ kind: 'cluster', clusterId: 'dev', view: 'keys', params: {} });
  });

  it.each([
    ['keys', { search: '/app/', key: '/app/a' }, { search: '/app/', key: '/app/a' }],
    ['keys', { search: '/secret', values: '1' }, { values: '1' }],
    ['keys', { search: 'secret', key: 'a' }, { key: 'a' }],
    ['watch', { search: '/secret', watch: '*' }, { watch: '*' }],
  ] as const)(
    'stores the parameters %s %j without a search for a value',
    (view, params, stored) => {
      const memory = new Memory();
      const router = new Router(new Host(), memory, VIEWS);
      router.toView('dev', view);
      router.setRouteParams('dev', view, params, false);
      expect(new Router(new Host(), memory, VIEWS).last?.params).toEqual(stored);
    },
  );

  it('reopens a view with its reported parameters, per cluster, and adds a history entry only for a step', () => {
    const host = new Host();
    const router = new Router(host, new Memory(), VIEWS);
    router.toView('dev', 'keys');
    router.setRouteParams('dev', 'keys', { search: 'a' }, false);
    router.setRouteParams('dev', 'keys', { search: 'a', key: 'ab' }, true);
    expect(host.replaced).toEqual(['#/c/dev/keys?search=a']);
    router.toView('prod', 'keys');
    expect(host.location.hash).toBe('#/c/prod/keys');
    router.toView('dev', 'keys');
    expect(host.location.hash).toBe('#/c/dev/keys?search=a&key=ab');
  });

  it('keeps the parameters when the current view is chosen again before it has loaded', () => {
    const host = new Host();
    host.location.hash = '#/c/dev/keys?search=a';
    new Router(host, new Memory(), VIEWS).toView('dev', 'keys');
    expect(host.location.hash).toBe('#/c/dev/keys?search=a');
  });

  it('does not overwrite an address that has changed before hashchange fires', () => {
    const host = new Host();
    const router = new Router(host, new Memory(), VIEWS);
    router.toView('dev', 'keys');
    host.location.hash = '#/c/dev/watch';
    router.setRouteParams('dev', 'keys', { search: 'late' }, false);
    expect(host.location.hash).toBe('#/c/dev/watch');
  });
});

it.each([
  ['#/c/dev/diff?prefix=a&to=prod', '#/c/dev/compare?prefix=a&to=prod'],
  ['#/notes', '#/store-comparison'],
  ['#/c/dev/notes?topic=watch', '#/c/dev/store-comparison?topic=watch'],
])('opens the saved route %s as %s', (saved, current) => {
  expect(formatRoute(parseRoute(saved, VIEWS))).toBe(current);
});
