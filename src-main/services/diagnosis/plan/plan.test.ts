// @module-tag integration
/** Checks the plans for the recorded incidents. test/incidents follows plans on running clusters. */
import { expect, test } from 'vitest';
import { DEPLOYMENTS } from '#common/diagnosis/deployments.ts';
import { DEPLOYMENT_IDS } from '#contract/diagnosis/deployments.ts';
import { factsOf } from '#contract/diagnosis/facts.ts';
import { isProblem } from '#contract/diagnosis/findings.ts';
import { diagnose } from '../rules/diagnose.ts';
import type { MemberFlags, MemberObservations, Observations } from '../rules/observations.ts';
import { readRecording, recordingNames } from '../testing/recordings.ts';
import { planFor } from './plan.ts';
import { type Member, situationOf } from './situation.ts';

/** Returns the command of each step, or its id if it has none. A fallback ends in a question mark. */
function outline(seen: Observations): string[] {
  return diagnose(seen).diagnosis.steps.map(
    ({ id, command, isFallback }) => command?.args.join(' ') ?? (isFallback ? `${id}?` : id),
  );
}

const recorded = (name: string) => readRecording(name).observations;

test.each(recordingNames())('plans a step for every problem of %s', (name) => {
  const { findings, steps } = diagnose(recorded(name)).diagnosis;
  const checks = ['verify', 'examine-again', 'confirm-working'];
  const served = steps.filter(({ id }) => !checks.includes(id)).flatMap((step) => step.findings);
  expect(served).toEqual(expect.arrayContaining(findings.filter(isProblem).map(({ id }) => id)));
});

test.each([
  ['a dead member', ['start-member', 'replace-lost?', 'doctor']],
  [
    'a lost quorum',
    [
      ...['start-member', 'start-member', 'save-survivors?', 'force-new-cluster?'],
      ...['end-forced-start?', 'rejoin-others?', 'doctor'],
    ],
  ],
  ['a fragmented database', ['storage defragment', 'doctor']],
  [
    'a full database',
    [
      'storage growth',
      expect.stringMatching(/^backup --node/),
      'storage reclaim --yes',
      'make-space?',
      'auto-compact?',
      'doctor',
    ],
  ],
  ['a smaller quota on one member', ['storage growth', 'raise-quota', 'doctor']],
  ['a hung disk on the leader', ['find-stall', 'restart-stalled?', 'doctor']],
  ['a voter that never started', [expect.stringMatching(/^members remove \w+ --yes$/), 'doctor']],
  ['a learner that never started', ['start-added', 'doctor']],
  ['four voters', ['add-voter']],
  ['sound and idle', []],
])('orders the steps for %s', (name, steps) => {
  expect(outline(recorded(name))).toEqual(steps);
});

function withAlarms(seen: Observations, ...alarms: Observations['alarms']): Observations {
  return { ...seen, alarms };
}

test('replaces the member that differs, and reclaims only after the CORRUPT alarm is gone', () => {
  const seen = recorded('a member that lost an older key');
  const [memberId = ''] = seen.comparison?.minorityIds ?? [];
  const { name } = seen.members.find(({ id }) => id === memberId) ?? expect.unreachable();
  const both = withAlarms(seen, { type: 'CORRUPT', memberId }, { type: 'NOSPACE', memberId });
  expect(outline(both)).toEqual([
    expect.stringMatching(/^backup( --node m\d){3} /),
    `members remove ${name} --yes`,
    'set-aside',
    'storage disarm corrupt',
    'add-member',
    'start-empty',
    'promote-member',
    'storage disarm nospace',
    'doctor --hash',
  ]);
  const commands = diagnose(both).diagnosis.findings.map(({ nextStep }) => nextStep.command?.[1]);
  expect(new Set(commands)).toEqual(new Set(['backup']));
});

test('adds a member again under its own name, even if that has spaces', () => {
  const seen = recorded('a member that lost an older key');
  const members = seen.members.map((member) =>
    seen.comparison?.minorityIds.includes(member.id ?? '')
      ? { ...member, name: 'rack 2 (old)', peerUrls: ['http://b:2380'] }
      : member,
  );
  expect(outline({ ...seen, members })).toContain(
    'members add --peer-urls http://b:2380 --name rack 2 (old)',
  );
});

test('removes the smaller side of a split brain although another member is down', () => {
  const seen = recorded('a split brain');
  const [found] = diagnose(seen).diagnosis.findings;
  const [kept, other] = (found && factsOf(found, 'sides')?.sides) ?? [];
  if (!found || !kept || !other) expect.unreachable();
  const sides = [{ ...kept, voters: 4, listed: [...kept.listed, 'down'] }, other];
  const { steps } = planFor(situationOf(seen), [{ ...found, facts: { kind: 'sides', sides } }]);
  const ending = ['remove-member', 'reconnect', 'add-later', 'examine-again'];
  expect(steps.slice(-4).map(({ id }) => id)).toEqual(ending);
  expect(outline(seen)).toContain('start-empty');
});

test('removes no member because of an alarm alone', () => {
  const seen = { ...recorded('sound and idle'), comparison: null };
  const alarmed = withAlarms(seen, { type: 'CORRUPT', memberId: seen.members[0]?.id ?? '' });
  expect(outline(alarmed)).toEqual([expect.stringMatching(/^backup /), 'doctor --hash']);
});

test("disarms a removed member's CORRUPT alarm once the others are equal", () => {
  const seen = recorded('sound and idle');
  const comparison = {
    ...(recorded('a member that lost an older key').comparison ?? expect.unreachable()),
    isEqual: true,
    memberIds: seen.members.flatMap(({ id }) => id ?? []),
    minorityIds: [],
  };
  const alarmed = withAlarms({ ...seen, comparison }, { type: 'CORRUPT', memberId: 'abc' });
  expect(outline(alarmed).slice(1)).toEqual(['storage disarm corrupt', 'doctor --hash']);
});

test('starts the third member and compares again if two differ', () => {
  const seen = recorded('a dead member');
  const comparison = {
    ...(recorded('a member that lost an older key').comparison ?? expect.unreachable()),
    memberIds: seen.members.flatMap(({ id, reach }) => (reach === 'answers' && id) || []),
    minorityIds: [],
  };
  expect(outline({ ...seen, comparison })).toEqual([
    expect.stringMatching(/^backup( --node m\d){2} /),
    'save-folders',
    'start-member',
    'doctor --hash',
  ]);
});

test('reconnects members only if they are known not to serve separately', () => {
  const seen = recorded('a cut link between the followers');
  const situation = situationOf(seen);
  const { findings } = diagnose(seen).diagnosis;
  const idsWith = (leaderId: string | undefined) => {
    const members = situation.members.map((member) =>
      member.name === findings[0]?.member ? { ...member, leaderId } : member,
    );
    return planFor({ ...situation, members }, findings).steps.map(({ id }) => id);
  };
  expect(outline(seen)).toEqual(['reconnect', 'doctor']);
  expect(idsWith(undefined)).toEqual(['rule-out-split', 'reconnect', 'verify']);
  expect(idsWith('another')).toEqual(['keep-apart', 'examine-again']);
});

/** Returns the recording of three voters and an unstarted learner, without one of its followers. */
function midReplacement(newcomer: Partial<MemberObservations>): Observations {
  const seen = recorded('a learner that never started');
  const removed = seen.members.find(({ name, isLearner }) => !isLearner && name !== seen.leader);
  const members = seen.members
    .filter((member) => member !== removed)
    .map((member) => (member.isLearner ? { ...member, ...newcomer } : member));
  return { ...seen, members };
}

test('completes a replacement instead of adding or removing a member', () => {
  expect(outline(midReplacement({}))).toEqual([
    'start-added',
    expect.stringMatching(/^members promote /),
    'doctor',
  ]);
  expect(outline(midReplacement({ isLearner: false }))).toEqual(['start-added', 'doctor']);
  expect(outline({ ...midReplacement({}), chosenDeployment: 'k3s' })).toEqual([
    'start-added',
    'await-promotion',
    'doctor --deployment k3s',
  ]);
});

/** Returns the steps for the findings of a recording, on a cluster that also has a running learner. */
function planWithLearner(
  name: string,
  voters: number,
  change = (_: Member): Partial<Member> => ({}),
) {
  const seen = recorded(name);
  // A missing compaction is confirmed only after a week.
  seen.unixMs += 8 * 24 * 3_600_000;
  const situation = situationOf(seen);
  const members = Array.from({ length: voters + 1 }, (_, i) => ({
    ...(situation.members[0] ?? expect.unreachable()),
    name: `m${i}`,
    isLearner: i === voters,
  })).map((member) => ({ ...member, ...change(member) }));
  const even = voters === 2 ? diagnose(recorded('four voters')).diagnosis.findings : [];
  return planFor({ ...situation, members }, [...diagnose(seen).diagnosis.findings, ...even]).steps;
}

test.each(['a full database', 'no compaction'])(
  'promotes the learner of two voters before it repairs %s',
  (name) => {
    const steps = planWithLearner(name, 2).filter(({ id }) => /member|voter|reclaim/.test(id));
    expect(steps).toMatchObject([
      { id: 'promote-member' },
      { id: 'reclaim', interrupts: 'member' },
    ]);
  },
);

test.each([
  ['a full database', 'to the current revision'],
  [
    'no compaction',
    'all but the last 10,000 revisions, that is, to the current revision minus 10,000',
  ],
])('keeps and defragments the learner of three voters while it repairs %s', (name, extent) => {
  const steps = planWithLearner(name, 3);
  expect(steps.filter(({ id }) => /member|voter|reclaim|^compact|defrag/.test(id))).toMatchObject([
    { id: 'compact', text: { text: expect.stringContaining(extent) } },
    { id: 'defragment-learner', members: ['m3'] },
    { id: 'defragment', members: ['m0', 'm1', 'm2'] },
  ]);
});

test('does not compact or stop a learner again once it is defragmented', () => {
  const steps = planWithLearner('a full database', 3, ({ isLearner, state }) => ({
    state: state && { ...state, dbSizeInUseBytes: 1, ...(isLearner && { dbSizeBytes: 1 }) },
  }));
  expect(steps.map(({ id }) => id)).toEqual([
    'defragment',
    'raise-quota-instead',
    'disarm-nospace',
    'verify',
  ]);
});

test('names only the missing voter and the skipped learner in a forced reclaim', () => {
  const steps = planWithLearner('a full database', 3, ({ name }) =>
    name === 'm1' ? { isWorking: false } : { cutFrom: ['m1'] },
  );
  expect(steps.find(({ id }) => id === 'reclaim-now')).toMatchObject({
    members: ['m1'],
    text: { text: expect.stringContaining('skips the learner m3') },
  });
});

test.each([
  [false, ['heir']],
  [true, undefined],
  [null, undefined],
])(
  'moves the leadership to a member with a lost link only if the peer is down (isWorking: %s)',
  (isWorking, heirs) => {
    const seen = recorded('a slow disk on one follower');
    const { findings } = diagnose(seen).diagnosis;
    const situation = situationOf(seen);
    const slow = findings.find(({ id }) => id === 'slow-disk')?.member;
    const leader = situation.members.find(({ name }) => name === slow) ?? expect.unreachable();
    const members: Member[] = [
      leader,
      { ...leader, name: 'heir', cutFrom: ['peer'] },
      { ...leader, name: 'peer', cutFrom: ['heir'], reach: 'unseen', isWorking },
    ];
    const { steps } = planFor({ ...situation, members, leader: leader.name }, findings);
    expect(steps.find(({ id }) => id === 'move-leader')?.members).toEqual(heirs);
  },
);

test.each(DEPLOYMENT_IDS)(
  'stops and clears a lost member of %s before its removal',
  (chosenDeployment) => {
    const { steps } = diagnose({ ...recorded('a dead member'), chosenDeployment }).diagnosis;
    const text = steps.find(({ id }) => id === 'replace-lost')?.text.text ?? '';
    const [beforeRemoval] = text.split('members remove');
    const { stop, clear } = DEPLOYMENTS[chosenDeployment];
    for (const sentence of [...stop, ...clear]) expect(beforeRemoval).toContain(sentence.text);
  },
);

test.each(['k3s', 'rke2', 'bitnami'] as const)(
  'stops a member before its removal, and lets %s add it again',
  (chosenDeployment) => {
    const seen = { ...recorded('a member that lost an older key'), chosenDeployment };
    expect(outline(seen).slice(1, -1)).toEqual([
      'set-aside',
      expect.stringMatching(/^members remove /),
      'start-empty',
    ]);
  },
);

test('omits the last resort while a majority is running', () => {
  const seen = recorded('a lost quorum');
  const situation = situationOf(seen);
  const members = situation.members.map((member) => ({ ...member, reach: 'answers' as const }));
  const findings = diagnose(seen).diagnosis.findings.filter(({ id }) => id === 'no-quorum');
  const { steps } = planFor({ ...situation, members }, findings);
  expect(steps.filter(({ isFallback }) => isFallback)).toEqual([]);
});

test('offers to defragment a full database without waiting for a dead member', () => {
  const seen = withAlarms(recorded('a dead member'), { type: 'NOSPACE', memberId: '0' });
  expect(outline(seen).slice(2, 5)).toEqual(['defragment-now?', 'doctor', 'storage defragment']);
});

const MOSTLY_FREE = { version: '3.7.4', dbSizeBytes: 100, dbSizeInUseBytes: 10, quotaBytes: 100 };

test.each<[string, (member: Member) => Member['state'], boolean]>([
  ['a full learner', () => MOSTLY_FREE, false],
  ['an unseen member', ({ name }) => (name === 'm1' ? null : MOSTLY_FREE), true],
  ['an unknown quota', () => ({ ...MOSTLY_FREE, quotaBytes: null }), true],
])('keeps the history if free pages fill the files, despite %s', (_, stateOf, hasFallback) => {
  const steps = planWithLearner('a full database', 3, (member) => ({ state: stateOf(member) }));
  expect(steps.map(({ id, isFallback }) => (isFallback ? `${id}?` : id))).toEqual([
    ...['defragment', 'defragment-learner'],
    ...(hasFallback
      ? ['disarm-nospace', 'save-if-full?', 'reclaim-if-full?', 'make-space?']
      : ['raise-quota-instead?', 'disarm-nospace']),
    'verify',
  ]);
});

const FLAGS: MemberFlags = {
  isConfigured: true,
  isForced: false,
  hasAutoCompaction: false,
  advertisedPeerUrls: [],
  listenPeerUrls: [],
  deployment: null,
};

test('removes --force-new-cluster from a dead member before it is started', () => {
  const seen = recorded('a dead member');
  const members = seen.members.map((member) => ({
    ...member,
    flags: { ...FLAGS, isForced: member.reach === 'silent' },
  }));
  expect(outline({ ...seen, members }).slice(0, 2)).toEqual(['remove-force-flag', 'start-member']);
});

test('does not pass the check of temporary flags for a member that is configured by variables', () => {
  const seen = recorded('sound and idle');
  const flags = { ...FLAGS, isConfigured: false };
  const { checks } = diagnose({
    ...seen,
    members: seen.members.map((one) => ({ ...one, flags })),
  }).diagnosis;
  expect(checks.find(({ id }) => id === 'forced-start')?.result).toBe('skipped');
});

test.each([
  ['a new port', '10.0.0.1:2390', '0.0.0.0:2390', '10.0.0.1', 'members update'],
  ['a new host', '10.0.0.9:2380', '10.0.0.9:2380', '10.0.0.1', 'members update'],
  [
    'a new host that listens everywhere',
    '10.0.0.9:2380',
    '0.0.0.0:2380',
    '10.0.0.9',
    'members update',
  ],
  ['a flag that may be outdated', '10.0.0.9:2380', '0.0.0.0:2380', '10.0.0.1', 'check-peer-url'],
  ['a name for the same host', 'etcd-1:2380', '0.0.0.0:2380', 'etcd-1', 'check-peer-url'],
  ['an outdated flag', '10.0.0.9:2380', '10.0.0.1:2380', '10.0.0.1', ''],
  ['a forwarded port', '10.0.0.1:2380', '192.168.0.2:12380', '10.0.0.1', ''],
])('compares the listed peer URL with %s', (_, advertised, listening, clientHost, expected) => {
  const seen = recorded('sound and idle');
  const moved = {
    peerUrls: ['http://10.0.0.1:2380'],
    advertisedUrls: [`http://${clientHost}:2379`],
    flags: {
      ...FLAGS,
      advertisedPeerUrls: [`http://${advertised}`],
      listenPeerUrls: [`http://${listening}`],
    },
  };
  const members = seen.members.map((member, i) => (i === 0 ? { ...member, ...moved } : member));
  const [first = ''] = outline({ ...seen, members });
  expect(first.split(' ', 2).join(' ')).toBe(expected);
});
