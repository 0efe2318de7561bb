import { describe, expect, it } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import type { ClusterEvent } from '#contract/overview/overview.ts';
import { I18n } from '#lib/i18n/i18n.svelte.ts';
import { FakeClient, node, overview } from '#testing/fake-client.ts';
import { availabilityOf, MAX_SPAN_MS, MIN_SPAN_MS } from './events/availability.ts';
import { eventText } from './events/event-text.ts';
import { isLagging, LAG_ENTRIES } from './overview-model.ts';
import { Activity } from './plots/activity.svelte.ts';

const i18n = new I18n('en');
const leader = node('n1', { role: 'leader' });

describe('eventText', () => {
  const event = (kind: ClusterEvent['kind'], detail: ClusterEvent['detail']): ClusterEvent => ({
    id: 1,
    atMs: 0,
    node: 'n2',
    kind,
    text: 'from main',
    detail,
  });

  it('builds the text from the event details, and uses the supplied text for unknown kinds', () => {
    expect(eventText(event('leader', { term: 8, noLeaderMs: 391 }), i18n)).toBe(
      'Became leader in term 8, after 391 ms without a leader',
    );
    expect(eventText(event('leader', { term: 8, noLeaderMs: 61_000 }), i18n)).toContain(
      '1 min 1 s',
    );
    expect(eventText(event('leader', { term: 8, noLeaderMs: 391, unseen: 1 }), i18n)).toBe(
      'Was already leader, term 8',
    );
    expect(eventText(event('crashed', { exit: 'killed by SIGKILL' }), i18n)).toBe(
      'Crashed: killed by SIGKILL',
    );
    expect(eventText(event('compacted', { revision: 41_002 }), i18n)).toContain('41,002');
    expect(eventText(event('alarm', { type: 'NOSPACE' }), i18n)).toContain('disarmed');
    expect(eventText(event('later' as never, {}), i18n)).toBe('from main');
  });
});

it('marks a node as lagging only from the lag threshold on', () => {
  const at = (appliedIndex: number) => node('n2', { appliedIndex });
  const o = (n: ReturnType<typeof at>) => overview([node('n1', { commitIndex: 1_000 }), n]);
  expect(isLagging(at(1_000 - LAG_ENTRIES), o(at(1_000 - LAG_ENTRIES)))).toBe(true);
  expect(isLagging(at(1_001 - LAG_ENTRIES), o(at(1_001 - LAG_ENTRIES)))).toBe(false);
});

describe('availabilityOf', () => {
  const event = (id: number, atMs: number, kind: ClusterEvent['kind'], noLeaderMs?: number) => ({
    id,
    atMs,
    node: 'n1',
    kind,
    text: '',
    detail: noLeaderMs === undefined ? {} : { noLeaderMs },
  });
  /** Takes the events oldest first, for readability. */
  const at = (atMs: number, events: ClusterEvent[], leaderName: string | null = 'n1') =>
    availabilityOf(
      overview([leader], {
        atMs,
        events: events.toReversed(),
        leader: leaderName,
        leaderSinceMs: null,
      }),
    );

  it('reports past and current leaderless periods, but not the time before the first leader', () => {
    const events = [
      event(1, 1_000, 'started'),
      event(2, 4_000, 'leader', 3_000),
      event(3, 50_000, 'noLeader'),
      event(4, 50_700, 'leader', 700),
    ];
    expect(at(60_000, events)).toMatchObject({
      served: [
        { fromMs: 4_000, toMs: 50_000 },
        { fromMs: 50_700, toMs: 60_000 },
      ],
      outages: [{ fromMs: 50_000, toMs: 50_700 }],
    });
    const lost = at(60_000, [...events, event(5, 58_000, 'noLeader')], null);
    expect(lost.outages.at(-1)).toEqual({ fromMs: 58_000, toMs: 60_000, isMeasured: true });
  });

  it('does not report a stopped cluster as an outage', () => {
    const events = [
      event(1, 1_000, 'leader'),
      event(2, 20_000, 'stopped'),
      event(3, 41_000, 'leader', 1_000),
    ];
    const { served, outages } = at(60_000, events);
    expect(outages).toEqual([]);
    expect(served).toEqual([
      { fromMs: 1_000, toMs: 20_000 },
      { fromMs: 41_000, toMs: 60_000 },
    ]);
  });

  it('reports an outage during a full restart, with the duration from the event', () => {
    const events = [
      event(1, 1_000, 'leader'),
      event(2, 20_000, 'stopped'),
      event(3, 23_500, 'leader', 3_600),
    ];
    expect(at(60_000, events)).toMatchObject({
      served: [
        { fromMs: 1_000, toMs: 19_900 },
        { fromMs: 23_500, toMs: 60_000 },
      ],
      outages: [{ fromMs: 19_900, toMs: 23_500 }],
    });
  });

  it('reports the longest possible outage for an unobserved leader change', () => {
    const changed = { ...event(2, 30_000, 'leader'), detail: { withinMs: 900 } };
    expect(at(60_000, [event(1, 1_000, 'leader'), changed])).toMatchObject({
      served: [
        { fromMs: 1_000, toMs: 29_100 },
        { fromMs: 30_000, toMs: 60_000 },
      ],
      outages: [{ fromMs: 29_100, toMs: 30_000 }],
    });
  });

  it('marks an outage as unmeasured if the cluster was not observed', () => {
    const late = { ...event(2, 50_000, 'leader'), detail: { electedWithinMs: 40_000 } };
    expect(at(60_000, [event(1, 1_000, 'leader'), late]).outages).toEqual([
      { fromMs: 10_000, toMs: 50_000, isMeasured: false },
    ]);
  });

  it('spans the known history, between a minimum and a maximum', () => {
    expect(at(5_000, [event(1, 4_000, 'leader')]).spanMs).toBe(MIN_SPAN_MS);
    expect(at(200_000, [event(1, 20_000, 'leader')]).spanMs).toBe(180_000);
    const long = at(3 * MAX_SPAN_MS, [event(1, 0, 'leader')]);
    expect(long.served).toEqual([{ fromMs: 2 * MAX_SPAN_MS, toMs: 3 * MAX_SPAN_MS }]);
  });
});

it('Activity requests only new samples, one request at a time', async () => {
  const fake = new FakeClient();
  const activity = new Activity(fake.client, 'c1');
  const sample = (atMs: number) => ({
    atMs,
    revision: 1,
    latencyMs: 1,
    dbSizeBytes: 1,
    inUseBytes: 1,
  });
  const first = activity.read();
  await activity.read();
  expect(fake.calls).toHaveLength(1);
  fake.lastCall('storage.samples').resolve([sample(1_000), sample(3_000)]);
  await first;
  const second = activity.read();
  expect(fake.lastCall('storage.samples').input).toEqual({ clusterId: 'c1', afterMs: 3_000 });
  fake.lastCall('storage.samples').reject(new ContractCallError('Unavailable', 'gone'));
  await second;
  expect(activity.samples.map(({ atMs }) => atMs)).toEqual([1_000, 3_000]);
});
