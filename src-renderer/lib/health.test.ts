import { expect, it } from 'vitest';
import type { FindingSummary } from '#contract/diagnosis/findings.ts';
import { summary } from '#testing/fake-client.ts';
import { clusterTone, quorumOf, statusDetails, statusText } from './health.ts';
import { I18n } from './i18n/i18n.svelte.ts';

it('computes the quorum as a majority of the voters', () => {
  expect([1, 2, 3, 4, 5, 7].map(quorumOf)).toEqual([1, 2, 2, 3, 3, 4]);
});

const title = (text: string) => ({ text, ref: { id: 'test.title' } });
const slow: FindingSummary = {
  id: 'slow-disk',
  severity: 'warning',
  member: 'n2',
  title: title('Slow disk'),
};
const full: FindingSummary = {
  id: 'quota',
  severity: 'critical',
  member: null,
  title: title('Database full'),
};
const english = new I18n('en');

it('takes the tone of a cluster from its worst finding', () => {
  expect(clusterTone(summary())).toBe('ok');
  expect(clusterTone(summary({ health: 'degraded', findings: [slow] }))).toBe('warn');
  expect(clusterTone(summary({ health: 'degraded', findings: [full, slow] }))).toBe('danger');
  expect(clusterTone(summary({ health: 'noQuorum', findings: [slow] }))).toBe('danger');
});

it('shows a cluster as neither healthy nor troubled until its first checks finish', () => {
  const checking = summary({ kind: 'remote', engine: null, health: 'starting' });
  expect([clusterTone(checking), statusText(checking, english)]).toEqual(['plain', 'Checking']);
});

it('calls a cluster healthy only if every member has responded', () => {
  expect(statusDetails(summary(), english)).toEqual(['Healthy', '3 of 3 up']);
  expect(statusText(summary({ upCount: 1, unseenCount: 2 }), english)).toBe('1 of 3 reachable');
  expect(statusText(summary({ isMemberListKnown: false }), english)).toBe('Online');
});

it('does not call a cluster healthy if its alarms are hidden from the user', () => {
  expect(statusText(summary({ areAlarmsHidden: true }), english)).toBe('3 of 3 up');
});

it('names the findings of a degraded cluster, and counts its members only if one is down', () => {
  const degraded = summary({ health: 'degraded', findings: [full, slow] });
  expect(statusText(degraded, english)).toBe('Database full');
  expect(statusDetails(degraded, english)).toEqual(['Database full', 'n2: Slow disk']);
  expect(statusDetails({ ...degraded, upCount: 1, unseenCount: 2 }, english)).toHaveLength(2);
  expect(statusDetails({ ...degraded, upCount: 2 }, english)).toContain('2 of 3 up');
  expect(statusText(summary({ health: 'degraded' }), english)).toBe('Degraded');
});
