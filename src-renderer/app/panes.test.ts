import { beforeEach, describe, expect, it } from 'vitest';
import type { ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import { FakeClient, summary } from '../testing/fake-client.ts';
import { AppState } from './app-state.svelte.ts';
import { MAX_PANES } from './panes.svelte.ts';

/** One window's session storage, which survives a reload. */
let session: Map<string, string>;
beforeEach(() => {
  session = new Map();
});

function storage(map: Map<string, string>) {
  return {
    getItem: (key: string) => map.get(key) ?? null,
    setItem: (key: string, value: string) => void map.set(key, value),
  };
}

function openWindow(list: ClusterSummary[]) {
  const fake = new FakeClient();
  const host = {
    location: { hash: '#/c/dev/keys' },
    addEventListener: () => {},
    removeEventListener: () => {},
    localStorage: storage(new Map()),
    sessionStorage: storage(session),
    navigator: { platform: 'Linux', languages: ['en'] },
  };
  const app = new AppState(fake.client, host, null);
  fake.lastStream('clusters.follow').push(list);
  return { app, fake, host };
}

const dev = summary({ id: 'dev', name: 'dev' });
const prod = summary({ id: 'prod', name: 'prod' });

describe('side-by-side panes', () => {
  it('navigate independently of the main view', () => {
    const { app, host } = openWindow([dev, prod]);
    app.panes.open('prod');
    const [pane] = app.panes.list;
    pane?.navigate('keys', { prefix: '/a' });
    expect(pane?.route).toMatchObject({
      clusterId: 'prod',
      view: 'keys',
      params: { prefix: '/a' },
    });
    expect(host.location.hash).toBe('#/c/dev/keys');
    app.navigate('raft');
    expect(pane?.route.view).toBe('keys');
  });

  it('are restored after a reload, but not in another window', () => {
    const { app } = openWindow([dev, prod]);
    app.panes.open('prod', 'storage');
    app.panes.list[0]?.navigate('leases');
    const again = openWindow([dev, prod]).app;
    expect(again.panes.list.map((pane) => pane.route.view)).toEqual(['leases']);
    session = new Map();
    expect(openWindow([dev, prod]).app.panes.list).toEqual([]);
  });

  it('close when their cluster is removed', () => {
    const { app, fake } = openWindow([dev, prod]);
    app.panes.open('prod');
    app.panes.open('dev');
    fake.lastStream('clusters.follow').push([dev]);
    app.releaseRemoved();
    expect(app.panes.list.map((pane) => pane.route.clusterId)).toEqual(['dev']);
    expect(openWindow([dev, prod]).app.panes.list).toHaveLength(1);
  });

  it('are limited in number, and ignore malformed stored state', () => {
    const { app } = openWindow([dev, prod]);
    for (let i = 0; i < MAX_PANES + 1; i++) app.panes.open('prod');
    expect(app.panes.list).toHaveLength(MAX_PANES);
    for (const broken of ['{', '7', '["#/add", null]']) {
      session = new Map([['raftdeck.panes', broken]]);
      expect(openWindow([dev]).app.panes.list).toEqual([]);
    }
  });
});
