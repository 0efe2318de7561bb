import { describe, expect, it } from 'vitest';
import type { SnapshotInfo } from '#contract/snapshots/info.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { parseScope, scopeParams } from '#lib/scope-param.ts';
import { summary } from '#testing/fake-client.ts';
import { Marks } from './marks.ts';
import { compareMessages } from './messages.ts';
import { requestOf } from './request.ts';
import { shortSideNames } from './side-names.ts';
import { wordingOf } from './wording.ts';

it.each([
  ['/app/blue/', '/app/green/', '/app/blue/', '/app/green/'],
  ['/config/production/eu-west-1/', '/config/staging/eu-west-1/', 'production/', 'staging/'],
  [
    '/config/production/eu-west-1/',
    '/config/production/eu-west-1/v2/',
    'eu-west-1/',
    'eu-west-1/v2/',
  ],
  ['payments-platform-blue-eu-west-1', 'payments-platform-green-eu-west-1', '…blue…', '…green…'],
  ['dev', 'payments-platform-production-eu-west-1', 'dev', 'payments-platform-production…'],
  [`${'a'.repeat(40)}1`, `${'a'.repeat(40)}2`, '…1', '…2'],
])('names the sides %s and %s by their difference', (left, right, ...names) => {
  expect(shortSideNames(left, right)).toEqual(names);
});

describe('the cluster that a snapshot is compared with', () => {
  const live = [
    summary({ id: 'dev', name: 'dev' }),
    summary({ id: 'tiny', name: 'tiny', storageId: 'tiny-2' }),
    summary({ id: 'prod', name: 'prod', etcdClusterId: 'b', readOnly: true }),
  ];
  const w = new I18n().messages(compareMessages);
  function open(info: Partial<SnapshotInfo>, params = {}, clusters = live) {
    const snapshot = { likelyClusterId: 'unknown', ...info } as SnapshotInfo;
    const file = summary({ id: 'file', kind: 'snapshot', snapshot });
    const request = requestOf(params, file, [file, ...clusters]);
    const { otherOrigin } = wordingOf(w, request, [file, ...clusters]);
    return { to: request.right.clusterId, isReady: request.isReady, otherOrigin };
  }

  it.each([
    ['the user opened it there', { openedFrom: 'tiny-2' }, 'tiny'],
    ['a backup record names it', { backupOf: 'tiny-2' }, 'tiny'],
    ['the IDs match', { likelyClusterId: 'b' }, 'prod'],
  ])('is known if %s', (_, info, to) => {
    expect(open(info)).toEqual({ to, isReady: true, otherOrigin: null });
  });

  it('is left to the user without evidence, even beside a single cluster', () => {
    const empty = { to: '', isReady: false, otherOrigin: null };
    expect(open({})).toEqual(empty);
    expect(open({}, {}, live.slice(0, 1))).toEqual(empty);
    expect(open({}, { copy: '1' }, live.slice(0, 1))).toEqual(empty);
    // A removed cluster has left its name to a new one.
    expect(open({ openedFrom: 'tiny-1', backupOf: 'tiny-1' })).toEqual(empty);
    const twin = summary({ id: 'twin', etcdClusterId: 'b' });
    expect(open({ likelyClusterId: 'b' }, {}, [...live, twin])).toEqual(empty);
  });

  it('gets a warning if the file came from another cluster', () => {
    expect(open({ openedFrom: 'dev', backupOf: 'tiny-2' })).toEqual({
      to: 'dev',
      isReady: true,
      otherOrigin: 'This snapshot came from tiny, not from dev.',
    });
    expect(open({ likelyClusterId: 'b' }, { to: 'dev' }).otherOrigin).toContain('from prod,');
  });
});

it.each(['stopped', 'unreachable'] as const)(
  'does not offer the only other cluster if it is %s',
  (health) => {
    const [prod, dev] = [summary({ id: 'prod' }), summary({ id: 'dev', health })];
    expect(requestOf({}, prod, [dev, prod]).right.clusterId).toBe('prod');
  },
);

it('leaves the destination of a copy empty if there are several, whether or not they run', () => {
  const prod = summary({ id: 'prod' });
  const all = [prod, summary({ id: 'staging', health: 'unreachable' }), summary({ id: 'dev' })];
  expect(requestOf({ copy: '1' }, prod, all)).toMatchObject({
    right: { clusterId: '' },
    isReady: false,
  });
});

it('compares a past revision with its own cluster, but copies it to another', () => {
  const staging = summary({ id: 'staging' });
  const all = [staging, summary({ id: 'prod' })];
  const right = { clusterId: 'staging', prefix: '/app/', revision: '' };
  expect(requestOf({ prefix: '/app/', rev: '7' }, staging, all).right).toEqual(right);
  expect(requestOf({ rev: '7', copy: '1' }, staging, all).right.clusterId).toBe('prod');
  expect(requestOf({ rev: '7', to: 'prod' }, staging, all).right.clusterId).toBe('prod');
});

it('reports identical sides only after the user has chosen them', () => {
  const dev = summary({ id: 'dev' });
  expect(requestOf({}, dev, [dev]).isSame).toBe(false);
  expect(requestOf({ to: 'dev' }, dev, [dev])).toMatchObject({ isSame: true, isReady: false });
  expect(requestOf({ to: 'dev', rev: '7' }, dev, [dev]).isSame).toBe(false);
});

it('passes a selection through the route, below its common folder', () => {
  const keys = [utf8Encode('/app/eu/a\n'), Uint8Array.of(...utf8Encode('/app/eu-'), 0xff)];
  const scope = { kind: 'several' as const, keys, ranges: [{ prefix: utf8Encode('/app/euro/') }] };
  const { prefix, within } = scopeParams(scope);
  expect([prefix, parseScope(within)]).toEqual(['/app/', scope]);
});

it('marks a folder except for one key', () => {
  const folder = utf8Encode('a/');
  const entry = (name: string) => ({ name: utf8Encode(name) });
  const marks = new Marks().withFolder(folder, true).withKeys([entry('a/y')], false);
  const entries = ['a/x', 'a/y', 'a/b/x'].map(entry);
  expect(entries.map((one) => marks.has(one))).toEqual([true, false, false]);
  expect(marks.folderState({ name: folder, keys: 2, selected: 0 })).toBe('some');
  expect(marks.withFolder(folder, false).isEmpty).toBe(true);
});

it('shows the marks from an earlier filter, until they are changed or cleared', () => {
  const folder = { name: utf8Encode('a/'), keys: 2, selected: 1 };
  const x = { name: utf8Encode('a/x'), isSelected: true as const };
  const y = { name: utf8Encode('a/y') };
  const marks = new Marks().withAll(true).afterLeaving({ kinds: ['left'], text: '' });
  const shown = (one: Marks) => [one.has(x), one.has(y), one.folderState(folder)];
  expect(shown(marks)).toEqual([true, false, 'some']);
  expect(shown(marks.withKeys([y], true))).toEqual([true, true, 'all']);
  expect(shown(marks.withKeys([x], false))).toEqual([false, false, 'none']);
  expect(shown(marks.withFolder(folder.name, false))).toEqual([false, false, 'none']);
  expect(shown(new Marks())).toEqual([false, false, 'none']);
  expect([marks.isEmpty, marks.isPicked]).toEqual([false, false]);
});
