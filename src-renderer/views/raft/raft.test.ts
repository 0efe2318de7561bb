import { describe, expect, test } from 'vitest';
import type { FaultsView, RaftEventView, RaftMemberView, RaftView } from '#contract/raft/raft.ts';
import { utf8Encode } from '#lib/bytes.ts';
import { fill } from '#lib/i18n/catalogue.ts';
import { consequences } from './consequences.ts';
import { activeFaults, type FaultRequest, planOf } from './fault-plan.ts';
import { type RaftTranslate, raftMessages } from './messages.ts';
import { ReadsModel } from './reads-model.svelte.ts';
import { eventText, faultTexts, sentenceOf, stateOf } from './status-text.ts';
import { lanesOf, spanOf } from './timeline.ts';

const w = ((key: keyof typeof raftMessages.en, params?: Record<string, string | number>) =>
  fill(raftMessages.en[key], params)) as RaftTranslate;

const none: FaultsView = { links: [], disk: { syncDelayMs: 0, error: 'none' }, endsAtMs: null };
function member(name: string, changes: Partial<RaftMemberView> = {}): RaftMemberView {
  return {
    name,
    memberId: name,
    source: 'inspect',
    error: null,
    process: 'running',
    reach: 'answers',
    role: 'follower',
    term: 4,
    vote: 'n1',
    leader: 'n1',
    commit: 500,
    applied: 500,
    lastIndex: 500,
    lastTerm: 4,
    election: null,
    log: null,
    installing: false,
    followers: [],
    faults: none,
    metrics: null,
    ...changes,
  };
}
function view(changes: Partial<RaftView> = {}): RaftView {
  return {
    members: [member('n1', { role: 'leader' }), member('n2'), member('n3')],
    leader: 'n1',
    term: 4,
    quorum: 2,
    events: [],
    faultLab: true,
    atMs: 0,
    timing: { heartbeatMs: 50, electionMs: 300 },
    ...changes,
  };
}
const link = { cutOutgoing: false, cutIncoming: false, delayMs: 0, lossPerMille: 0 };
const request = (changes: Partial<FaultRequest>): FaultRequest => ({
  kind: 'isolate',
  node: 'n1',
  peer: 'n2',
  amount: 0,
  durationMs: null,
  ...changes,
});

describe('the sentence', () => {
  test('names the leader, and members that lag or do not follow', () => {
    expect(sentenceOf(view(), w)).toMatchObject({
      tone: 'plain',
      lead: 'n1 is the leader in term 4.',
    });
    const [n1, n2] = view().members as [RaftMemberView, RaftMemberView];
    const notFollowing = view({
      members: [n1, n2, member('n3', { leader: null, role: 'candidate' })],
    });
    expect(sentenceOf(notFollowing, w)).toMatchObject({ tone: 'warn', rest: 'Not following: n3.' });
    const late = view({ members: [n1, n2, member('n3', { applied: 12 })] });
    expect(sentenceOf(late, w)).toMatchObject({ tone: 'warn', rest: 'Lagging: n3.' });
  });

  test('reports a missing leader and unreachable members', () => {
    const down = {
      source: null,
      term: null,
      leader: null,
      commit: null,
      applied: null,
      reach: 'silent',
    } as const;
    const alone = [member('n1', { leader: null, role: 'candidate' }), member('n2', down)];
    expect(sentenceOf(view({ members: alone, leader: null }), w).rest).toBe(
      '1 of 2 members is online, but quorum needs 2.',
    );
    const split = alone.map(({ name }) => member(name, { leader: null, role: 'candidate' }));
    expect(sentenceOf(view({ members: split, leader: null }), w).rest).toContain('term 4');
    expect(sentenceOf(view({ members: [member('n1', down)] }), w).lead).toBe(
      'No member is reachable.',
    );
  });

  test('does not warn about members that are not visible or deny access', () => {
    const gone = { source: null, term: null, leader: null, commit: null, applied: null } as const;
    const unseen = member('n3', { ...gone, reach: 'unseen', process: null });
    expect(sentenceOf(view({ members: [member('n1'), member('n2'), unseen] }), w)).toMatchObject({
      tone: 'plain',
      rest: 'Status unknown: n3.',
    });
    const refuses = member('n1', { ...gone, reach: 'refuses', process: null });
    expect(sentenceOf(view({ members: [refuses], leader: null }), w)).toMatchObject({
      tone: 'plain',
      lead: expect.stringContaining('only root can call Status'),
    });
  });
});

describe('the state of a member', () => {
  const follower = (recentActive: boolean) => ({
    name: 'n3',
    memberId: 'n3',
    match: 500,
    next: 501,
    state: 'replicate' as const,
    inflight: 0,
    recentActive,
    learner: false,
    roundTripMs: 1,
  });
  const stateIn = (of: Partial<RaftMemberView>, isHeard = true) => {
    const leader = member('n1', { role: 'leader', followers: [follower(isHeard)] });
    const n3 = member('n3', of);
    return stateOf(n3, view({ members: [leader, member('n2'), n3] }), w);
  };

  test('is shown for healthy members too', () => {
    expect(stateIn({})).toEqual({ text: 'Following', tone: 'plain' });
    expect(stateIn({ role: 'leader' })).toEqual({ text: 'Leading', tone: 'plain' });
    expect(stateIn({ source: 'status', process: null }).text).toBe('Following');
  });

  test('is Unreachable as soon as the leader reports it inactive', () => {
    expect(stateIn({}, false)).toEqual({ text: 'Unreachable', tone: 'danger' });
    const silent = { source: null, reach: 'silent' } as const;
    expect(stateIn(silent)).toEqual({ text: 'Unreachable', tone: 'danger' });
    expect(stateIn({ ...silent, process: 'stopped' }).text).toBe('Not running');
    expect(stateIn({ process: 'paused' }, false).text).toBe('Paused');
  });

  test('names the cut links of an isolated member only in its own row', () => {
    const cutFrom = (name: string, ...peers: string[]) => {
      const links = peers.map((peer) => ({ ...link, peer, cutOutgoing: true, cutIncoming: true }));
      return member(name, { faults: { ...none, links } });
    };
    const members = [cutFrom('n1', 'n3'), cutFrom('n2', 'n3'), cutFrom('n3', 'n1', 'n2')];
    expect(members.map((one) => stateOf(one, view({ members }), w).text)).toEqual([
      'Following',
      'Following',
      'Cut off from n1 and n2',
    ]);
  });

  test('groups the one-way cuts of a member by direction', () => {
    const links = [
      { ...link, peer: 'n2', cutIncoming: true },
      { ...link, peer: 'n3', cutIncoming: true },
      { ...link, peer: 'n4', cutOutgoing: true },
    ];
    const cut = member('n1', { faults: { ...none, links } });
    const members = [cut, member('n2'), member('n3'), member('n4')];
    expect(stateOf(cut, view({ members }), w).text).toBe(
      'Cannot send to n4 · Cannot hear n2 and n3',
    );
  });

  test('shows lag and a missing leader', () => {
    expect(stateIn({ applied: 12 })).toEqual({ text: '488 behind', tone: 'warn' });
    expect(stateIn({ leader: null, role: 'candidate' }).text).toBe('No leader');
  });
});

describe('a fault plan', () => {
  test('isolates a node at both ends of its links', () => {
    const members = [member('n1'), member('n2'), member('n3', { faults: null })];
    const cut = { cutOutgoing: true, cutIncoming: true };
    expect(planOf(members, request({}))).toEqual([
      { node: 'n1', links: ['n2', 'n3'].map((peer) => ({ peer, ...cut })) },
      { node: 'n2', links: [{ peer: 'n1', ...cut }] },
    ]);
  });

  test('injects link and disk faults at one node', () => {
    const { members } = view();
    const of = (changes: Partial<FaultRequest>) => planOf(members, request(changes))[0];
    expect(of({ kind: 'cutOut' })?.links).toEqual([{ peer: 'n2', cutOutgoing: true }]);
    expect(of({ kind: 'delay', amount: 70 })?.links).toEqual([{ peer: 'n2', delayMs: 70 }]);
    expect(of({ kind: 'loss', amount: 70 })?.links).toEqual([{ peer: 'n2', lossPerMille: 70 }]);
    expect(of({ kind: 'slowDisk', amount: 9 })?.disk).toEqual({ syncDelayMs: 9 });
    expect(of({ kind: 'fullDisk' })?.disk).toEqual({ error: 'full' });
    expect(of({ kind: 'brokenDisk' })?.disk).toEqual({ error: 'broken' });
  });
});

test('lists a cut that both ends report once, and other faults per node', () => {
  const cut = { ...link, cutOutgoing: true, cutIncoming: true };
  const faults = (peer: string): FaultsView => ({ ...none, links: [{ ...cut, peer }] });
  const members = [
    member('n1', { faults: faults('n2') }),
    member('n2', { faults: faults('n1'), process: 'paused' }),
    member('n3', { faults: { ...none, disk: { syncDelayMs: 7, error: 'full' } } }),
  ];
  expect(activeFaults({ members }).map(({ kind, node }) => `${kind} ${node}`)).toEqual([
    'cutBoth n1',
    'paused n2',
    'slowDisk n3',
    'fullDisk n3',
  ]);
});

test('counts an isolated member as one fault, and a stopped one as none', () => {
  const cutFrom = (...peers: string[]): Partial<RaftMemberView> => ({
    faults: {
      ...none,
      links: peers.map((peer) => ({ ...link, peer, cutOutgoing: true, cutIncoming: true })),
    },
  });
  const [n1, n2] = [member('n1', cutFrom('n2', 'n3')), member('n2', cutFrom('n1'))];
  expect(faultTexts([n1, n2, member('n3', cutFrom('n1'))], w)).toEqual(['n1 isolated']);
  const others = [member('n3', { process: 'paused' }), member('n4', { process: 'stopped' })];
  expect(faultTexts([member('n1'), n2, ...others], w)).toEqual(['n2–n1 link cut', 'n3 paused']);
});

test('each active fault has its own end, and a plan that names only that fault', () => {
  const links = [{ ...link, peer: 'n2', cutOutgoing: true, delayMs: 5 }];
  const ends = [{ peer: 'n2', field: 'delayMs', atMs: 10_000 }];
  const members = [member('n1', { faults: { ...none, links, ends, responseDelayMs: 7 } })];
  expect(activeFaults({ members }).map((one) => [one.endsAtMs, ...planOf(members, one)])).toEqual([
    [null, { node: 'n1', links: [{ peer: 'n2', cutOutgoing: true }] }],
    [10_000, { node: 'n1', links: [{ peer: 'n2', delayMs: 5 }] }],
    [null, { node: 'n1', links: [], responseDelayMs: 7 }],
  ]);
});

describe('the timeline', () => {
  const event = (atMs: number, node: string, change: Partial<RaftEventView>): RaftEventView => ({
    id: `${node}${atMs}`,
    atMs,
    node,
    kind: 'role',
    term: 1,
    role: 'follower',
    member: null,
    index: 0,
    ...change,
  });
  const events = [
    event(90_000, 'n1', { kind: 'killed' }),
    event(70_000, 'n2', { kind: 'snapshotInstalled' }),
    event(50_000, 'n1', { role: 'leader' }),
    event(49_000, 'n1', { role: 'preCandidate' }),
    event(40_000, 'n1', { kind: 'started' }),
  ];

  test('has a segment for each role, and marks crashes and snapshots', () => {
    const lanes = lanesOf(view({ events, atMs: 100_000 }), 100_000);
    expect(
      lanes[0]?.stretches.map(({ role, left, width }) => [role, left, +width.toFixed(2)]),
    ).toEqual([
      ['follower', 0.4, 0.09],
      ['candidate', 0.49, 0.01],
      ['leader', 0.5, 0.4],
      ['down', 0.9, 0.1],
    ]);
    expect(lanes.map(({ marks }) => marks.map(({ kind, left }) => `${kind} ${left}`))).toEqual([
      ['crash 0.9'],
      ['snapshot 0.7'],
      [],
    ]);
    // No events are known for n3, so it keeps its role.
    expect(lanes[2]?.stretches).toMatchObject([{ role: 'follower', left: 0.4, width: 0.6 }]);
  });

  test('ends the segment of a hung leader when the other members lose it', () => {
    const what = { term: 4, role: 'follower', index: 0, member: 'n1' } as const;
    const hung = view({
      members: [member('n1', { role: 'unknown', source: null }), member('n2')],
      atMs: 100_000,
      events: [
        { ...what, id: '2', atMs: 80_000, node: 'n2', kind: 'leaderLost' },
        { ...what, id: '1', atMs: 20_000, node: 'n1', kind: 'leaderKnown' },
      ],
    });
    expect(lanesOf(hung, 100_000)[0]?.stretches.at(-1)).toMatchObject({
      role: 'leader',
      left: 0.2,
      width: expect.closeTo(0.6),
    });
  });

  test('shows a paused node as down, and in its previous role after it resumes', () => {
    const paused = [
      event(70_000, 'n1', { kind: 'role', role: 'follower' }),
      event(60_000, 'n1', { kind: 'resumed' }),
      event(40_000, 'n1', { kind: 'paused' }),
      event(20_000, 'n1', { kind: 'leaderKnown', member: 'n1' }),
    ];
    const [n1] = lanesOf(view({ events: paused, atMs: 100_000 }), 100_000);
    expect(n1?.stretches.map(({ role }) => role).slice(-4)).toEqual([
      ...['leader', 'down', 'leader', 'follower'],
    ]);
  });

  test('shows a leader that stopped responding as leader afterwards, unless it was replaced', () => {
    const rolesWith = (...between: RaftEventView[]) => {
      const silence = [
        event(60_000, 'n1', { kind: 'reachable' }),
        ...between,
        event(40_000, 'n1', { kind: 'unreachable' }),
        event(20_000, 'n1', { kind: 'leaderKnown', member: 'n1' }),
      ];
      const [n1] = lanesOf(view({ events: silence, atMs: 100_000 }), 100_000);
      return n1?.stretches.map(({ role }) => role).slice(-3);
    };
    expect(rolesWith()).toEqual(['leader', 'unknown', 'leader']);
    const replaced = event(50_000, 'n1', { kind: 'leaderLost', member: 'n1' });
    expect(rolesWith(replaced)).toEqual(['leader', 'unknown', 'follower']);
  });

  test('shows a stopped node as down despite role changes during its shutdown', () => {
    const stopped = [
      event(80_000, 'n1', { kind: 'started' }),
      event(60_100, 'n1', { kind: 'role', role: 'follower' }),
      event(60_000, 'n1', { kind: 'stopped' }),
      event(20_000, 'n1', { kind: 'leaderKnown', member: 'n1' }),
    ];
    const [n1] = lanesOf(view({ events: stopped, atMs: 100_000 }), 100_000);
    expect(n1?.stretches.map(({ role, left }) => [role, left])).toEqual([
      ['follower', 0.2],
      ['leader', 0.2],
      ['down', 0.6],
      ['follower', 0.8],
    ]);
  });

  test('spans the recorded events, and clips those before the span', () => {
    const now = view({ events, atMs: 100_000 });
    expect(spanOf(now, 'span10')).toBe(60_000);
    expect(spanOf(view({ atMs: 100_000 }), 'span10')).toBe(20_000);
    const [n1] = lanesOf(now, 20_000);
    expect(n1?.stretches.map(({ role, left }) => [role, left])).toEqual([
      ['leader', 0],
      ['down', 0.5],
    ]);
    expect(n1?.changes).toBe(1);
  });
});

describe('the consequences of a fault', () => {
  test('differ for leader and follower, and warn of lost quorum', () => {
    expect(consequences(view(), request({}), w).join()).toContain(
      'elect a new leader in place of n1',
    );
    expect(consequences(view(), request({ node: 'n2' }), w).join()).toContain(
      'does not trigger an election',
    );
    const [n1, n2] = view().members as [RaftMemberView, RaftMemberView];
    const two = view({ members: [n1, n2, member('n3', { source: null })] });
    expect(consequences(two, request({}), w)).toEqual([
      'The cluster loses quorum: only 1 of 3 voters stays connected, but quorum needs 2. Writes and linearizable reads block or fail until a fault is healed.',
    ]);
  });

  test('count an earlier isolation, and then show only the loss of the quorum', () => {
    const links = ['n1', 'n2'].map((peer) => ({
      ...link,
      peer,
      cutOutgoing: true,
      cutIncoming: true,
    }));
    const members = [...view().members.slice(0, 2), member('n3', { faults: { ...none, links } })];
    expect(consequences(view({ members }), request({ node: 'n2' }), w)).toEqual([
      expect.stringContaining('loses quorum'),
    ]);
  });

  test('warn of a slow link or a restart only if the quorum needs that node', () => {
    const members = [...view().members.slice(0, 2), member('n3', { source: null })];
    const warnings = (of: RaftView, changes: Partial<FaultRequest>) =>
      consequences(of, request(changes), w)
        .slice(1)
        .filter((text) => !text.includes('rites through'))
        .join();
    expect(warnings(view(), { kind: 'delay', amount: 2_000 })).toBe('');
    expect(warnings(view({ members }), { kind: 'delay', amount: 299 })).toBe('');
    expect(warnings(view({ members }), { kind: 'delay', amount: 300 })).toContain('may time out');
    expect(warnings(view(), { kind: 'restart', node: 'n2' })).toBe('');
    expect(warnings(view({ members }), { kind: 'restart', node: 'n2' })).toContain(
      'until it is back',
    );
  });

  test('do not count a learner towards the quorum', () => {
    const members = [...view().members.slice(0, 2), member('n3', { role: 'learner' })];
    expect(
      consequences(view({ members }), request({ kind: 'kill', node: 'n2' }), w).join(),
    ).toContain('only 1 of 2 voters');
  });
});

test('event texts distinguish a node that gains or loses leadership from one that loses its leader', () => {
  const event = { id: '1', atMs: 0, node: 'n1', term: 4, role: 'leader', index: 0 } as const;
  expect(eventText({ ...event, kind: 'leaderKnown', member: 'n1' }, w, 'en')).toBe(
    'is leader in term 4',
  );
  expect(eventText({ ...event, kind: 'leaderLost', member: 'n1' }, w, 'en')).toBe(
    'is no longer leader',
  );
  expect(eventText({ ...event, kind: 'leaderLost', member: 'n2' }, w, 'en')).toBe(
    'lost its leader n2',
  );
  expect(eventText({ ...event, kind: 'role', member: null, noLeaderMs: 56 }, w, 'en')).toBe(
    'won the election of term 4, after 56 ms without a leader',
  );
});

test.each([
  [{ kind: 'role', voters: ['n2'] }, 'won the election of term 4 with the vote of n2'],
  [
    { kind: 'role', voters: ['n2', 'n3', 'n4'] },
    'won the election of term 4 with the votes of n2, n3 and n4',
  ],
  [{ kind: 'voteRefused', count: 3 }, 'refused to vote for n2, whose log is behind (3 times)'],
  [{ kind: 'entriesReplaced', count: 2 }, 'replaced its entries 18 to 19 with the log of n2'],
])('describes the event %j', (details, text) => {
  const event = { id: '1', atMs: 0, node: 'n1', term: 4, role: 'leader', index: 18, member: 'n2' };
  expect(eventText({ ...event, ...details } as RaftEventView, w, 'en')).toBe(text);
});

test.each([
  [null, [{ value: utf8Encode('1'), expectModRevision: 0 }]],
  ['41', [{ value: utf8Encode('42'), expectModRevision: 7 }]],
  ['{"port":80}', []],
])('the reads demo overwrites only the number that it read: %s', async (text, expected) => {
  const puts: unknown[] = [];
  const current = text === null ? null : { value: utf8Encode(text), modRevision: 7 };
  const call = async (name: string, input: unknown) =>
    name === 'keys.get' ? current : puts.push(input);
  await new ReadsModel({ call } as never, 'dev').writeNext();
  expect(puts).toMatchObject(expected);
});
