import { describe, expect, it, vi } from 'vitest';
import type { Language } from '#lib/format.ts';
import { diagnosisMessage } from '#messages/diagnosis.ts';
import { FakeClient, summary } from '#testing/fake-client.ts';
import { AppState } from '../app-state.svelte.ts';
import { fakeHost } from '../testing/host.ts';
import { KeySearch, search } from './palette.svelte.ts';
import { paletteItems } from './palette-items.ts';

function openPalette(language: Language) {
  const fake = new FakeClient();
  const app = new AppState(fake.client, fakeHost('#/c/c1/overview', language), null);
  app.i18n.language = language;
  fake.lastStream('clusters.follow').push([summary({ id: 'c1' })]);
  const find = (query: string) =>
    search(paletteItems(app, new KeySearch(fake.client), query), query).map(({ item }) => item);
  const offer = (id: string, run = () => {}) => app.offer(() => [{ id, label: () => '…', run }]);
  return { app, fake, find, offer };
}

describe.each(['en', 'zh'] as const)('the palette in %s', (language) => {
  it.each([
    ['backup', 'cluster-backup'],
    ['备份', 'cluster-backup'],
    ['defragment', 'view-storage'],
    ['restore', 'view-storage'],
    ['undo', 'undo'],
    ['撤销', 'undo'],
    ['撤销租约', 'view-leases'],
    ['Kubernetes', 'connect'],
    ['kube', 'connect'],
    ['ssh', 'connect'],
    ['delete', 'cluster-remove'],
    ['help', 'manual'],
    ['manual', 'manual'],
    ['guide', 'manual'],
    ['帮助', 'manual'],
  ])('lists the right item first for %s', (query, id) => {
    expect(openPalette(language).find(query)[0]?.id).toBe(id);
  });

  it.each([
    ['dump', 'storage.snapshot'],
    ['碎片整理', 'storage.defragment'],
    ['undo', 'keys.operations'],
    ['撤销', 'keys.operations'],
  ])("finds the open view's own action for %s, and shows the keyword", (query, id) => {
    const { find, offer } = openPalette(language);
    offer(id);
    expect(find(query)[0]).toMatchObject({ id: `action-${id}`, detail: query });
  });
});

it('does not match a keyword by one letter, by its middle, or with an unknown word', () => {
  const { find } = openPalette('en');
  for (const query of ['k', 'bernetes', 'ssh nonsense']) {
    expect(find(query).map(({ id }) => id)).not.toContain('connect');
  }
});

it("lists a cluster with its colour and group, and finds it by the group's name", () => {
  const { fake, find } = openPalette('en');
  const other = summary({ id: 'c2', name: 'eu-1', color: 'red', group: 'Production' });
  fake.lastStream('clusters.follow').push([summary({ id: 'c1' }), other]);
  expect(find('@produ eu')).toMatchObject([
    { id: 'switch-c2', color: 'red', groupName: 'Production' },
  ]);
});

it('describes a cluster behind a silent network as unreachable, not by its unconfirmed finding', () => {
  const { fake, find } = openPalette('en');
  const { text, ref } = diagnosisMessage('title.noneServes');
  const title = { text, ref };
  const findings = [{ id: 'no-quorum', severity: 'critical', member: null, title } as const];
  const state = { health: 'unreachable', upCount: 0, isMemberListKnown: false } as const;
  const silent = summary({ id: 'c2', name: 'far', kind: 'remote', ...state, findings });
  fake.lastStream('clusters.follow').push([summary({ id: 'c1' }), silent]);
  expect(find('@far')[0]?.detail).toBe('remote, Unreachable');
});

it('opens the Keys view for Undo, and its operations list once', async () => {
  const { app, find, offer } = openPalette('en');
  const run = vi.fn();
  find('undo')[0]?.run();
  expect(app.router.route).toMatchObject({ view: 'keys' });
  offer('keys.operations', run)();
  offer('keys.operations', run);
  await Promise.resolve();
  expect(run).toHaveBeenCalledOnce();
});
