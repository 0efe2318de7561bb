// @module-tag integration
import { describe, expect, it } from 'vitest';
import { type CheckId, withSymptoms } from '#contract/diagnosis/findings.ts';
import { causesOf, isHarmless, readRecording, recordingNames } from '../testing/recordings.ts';
import { diagnose } from './diagnose.ts';
import { compareRevisions } from './diverged.ts';
import type { MemberObservations, Observations, Scrape } from './observations.ts';

const HOUR_MS = 3_600_000;

/** Returns a recording after `change` has modified it. */
function changed(name: string, change: (seen: Observations) => void = () => {}): Observations {
  const { observations } = readRecording(name);
  change(observations);
  return observations;
}

const causes = (seen: Observations) => causesOf(diagnose(seen).diagnosis.findings);
const check = (seen: Observations, id: CheckId) =>
  diagnose(seen).diagnosis.checks.find((one) => one.id === id);
const follower = ({ members, leader }: Observations) =>
  members.find(({ name }) => name !== leader) as MemberObservations;
const probesOf = ({ members }: Observations) => members.flatMap(({ probes }) => probes);

function changeScrapes(seen: Observations, change: (scrape: Scrape, i: number) => Partial<Scrape>) {
  for (const member of seen.members) {
    member.scrapes = member.scrapes.map((scrape, i) => ({ ...scrape, ...change(scrape, i) }));
  }
}

describe('diagnose with recordings of real etcd', () => {
  it.each(recordingNames())('names the cause of %s', (name) => {
    const recording = readRecording(name);
    expect(causes(recording.observations)).toEqual(recording.causes);
    const isSound = recording.causes.every(isHarmless);
    expect(diagnose(recording.observations).health === 'healthy').toBe(isSound);
  });

  it('does not count a member whose disk hangs as working, although it responds', () => {
    const seen = changed('a hung disk on a follower');
    expect(seen.members.map(({ reach }) => reach)).toEqual(['answers', 'answers', 'answers']);
    const working = diagnose(seen).members.map(({ isWorking }) => isWorking);
    expect(working.toSorted()).toEqual([false, true, true]);
  });

  it('lists the cut links of an isolated member as its symptom', () => {
    const [finding] = diagnose(changed('an isolated member')).diagnosis.findings;
    expect(finding?.symptoms.map(({ id }) => id)).toEqual(['peer-disconnected']);
  });

  it('names the member with the NOSPACE alarm first, and calls no member above its quota nearly full', () => {
    for (const index of [0, 1, 2]) {
      const seen = changed('a full database');
      const { id, name } = seen.members[index] as MemberObservations;
      for (const { status } of seen.members) if (status) status.dbSizeBytes = 17 * 1024 ** 2;
      seen.alarms = [{ type: 'NOSPACE', memberId: id ?? '' }];
      const { findings } = diagnose(seen).diagnosis;
      expect(findings.map(({ title }) => title.text)).toEqual(Array(3).fill('Database is full'));
      expect(findings[0]?.member).toBe(name);
    }
  });

  it('does not speak of a tolerance for failures once the quorum is lost', () => {
    const findings = withSymptoms(diagnose(changed('a lost quorum')).diagnosis.findings);
    const down = findings.filter(({ id }) => id === 'member-down');
    expect(down.map(({ consequence }) => consequence.text)).toEqual(
      Array(2).fill(expect.stringContaining('does not count towards the quorum')),
    );
  });

  it('does not mistake slow disks for a lost quorum when its own reads time out', () => {
    const seen = changed('slow disks', (now) => {
      now.availability = 'noQuorum';
    });
    expect(diagnose(seen).health).toBe('degraded');
    expect(check(seen, 'no-quorum')?.result).toBe('passed');
  });
});

describe('diagnose with missing evidence', () => {
  it('reports "starting" before the first probes have finished', () => {
    const seen = changed('sound and idle', (now) => {
      now.examined = 'none';
    });
    expect(diagnose(seen).health).toBe('starting');
  });

  it('skips the checks that need metrics if the last scrape failed', () => {
    const seen = changed('slow disks', ({ members }) => {
      for (const member of members) member.metricsError = 'HTTP 415';
    });
    const { result, gaps } = check(seen, 'slow-disk') ?? expect.unreachable();
    expect(result).toBe('skipped');
    expect(gaps.map(({ needs }) => needs)).toEqual(['metrics', 'metrics', 'metrics']);
  });

  it('skips the disk check of a cluster without writes', () => {
    expect(check(changed('sound and idle'), 'slow-disk')?.result).toBe('skipped');
  });

  it('treats slow commits with fast WAL syncs as a slow disk on etcd, but not on a Raftdeck node', () => {
    const withSlowCommits = (isRaftdeckNode: boolean) =>
      changed('sound and idle', (now) =>
        changeScrapes(now, (_, i) => ({
          isRaftdeckNode,
          walSyncs: { count: 10 * i, totalMs: 10 * i, slowCount: 0 },
          commits: { count: 5 * i, totalMs: 5_000 * i, slowCount: 5 * i },
        })),
      );
    expect(check(withSlowCommits(false), 'slow-disk')?.result).toBe('failed');
    expect(check(withSlowCommits(true), 'slow-disk')?.result).toBe('passed');
  });

  it('skips the latency checks while its own event loop lags', () => {
    const seen = changed('a leader without CPU time', (now) => {
      for (const probe of probesOf(now)) probe.lagMs = (probe.endedAtMs - probe.startedAtMs) / 2;
    });
    expect(causes(seen)).toEqual([]);
    expect(check(seen, 'slow-member')?.result).toBe('skipped');
  });

  it('names a lossy link despite one slow Status request, but not if they are often slow', () => {
    const withSlowStatus = (count: number) =>
      changed('a lossy link to one follower', (seen) => {
        for (const probe of follower(seen).probes.slice(-count)) probe.statusMs[0] = 150;
      });
    expect(causes(withSlowStatus(1))).toEqual(['slow-peer m0']);
    expect(causes(withSlowStatus(3))).toEqual([]);
    expect(check(withSlowStatus(3), 'slow-peer')?.gaps).toMatchObject([{ member: 'm0' }]);
  });

  it('blames no member if all respond unevenly', () => {
    const seen = changed('sound and idle', (now) => {
      for (const probe of probesOf(now)) probe.statusMs[0] = 300;
    });
    expect(causes(seen)).toEqual([]);
    expect(check(seen, 'slow-member')?.result).toBe('skipped');
  });

  it('skips the divergence check once a matching hash comparison is too old', () => {
    expect(check(changed('sound and idle'), 'diverged')?.result).toBe('passed');
    const later = changed('sound and idle', (now) => {
      now.unixMs += 2 * HOUR_MS;
    });
    expect(check(later, 'diverged')?.result).toBe('skipped');
  });

  it('skips the leader flapping check if the elections cannot be dated', () => {
    const seen = changed('a leader that keeps pausing', (now) => {
      now.electionsAtMs = [];
      changeScrapes(now, () => ({ processStartUnixMs: now.unixMs - HOUR_MS, leaderChanges: 9 }));
    });
    expect(check(seen, 'leader-flapping')?.result).toBe('skipped');
    expect(check({ ...seen, electionsAtMs: [seen.nowMs] }, 'leader-flapping')?.result).toBe(
      'failed',
    );
  });
});

describe('a member that is not routable', () => {
  const FROZEN = "a frozen member of an idle cluster, seen through the leader's port";

  it('never counts as working, and fails once the leader hears nothing from it', () => {
    const progress = (seen: Observations) => diagnose(seen).members.map((one) => one.isWorking);
    expect(progress(changed(FROZEN)).toSorted()).toEqual([false, null, true]);
    const early = changed(FROZEN, ({ members }) => {
      for (const member of members) member.scrapes = member.scrapes.slice(-2);
    });
    expect(progress(early).toSorted()).toEqual([null, null, true]);
  });
});

describe('diagnose with conditions that only resemble an incident', () => {
  it('ignores one long sync', () => {
    const seen = changed('sound and idle', (now) =>
      changeScrapes(now, (_, i) => ({
        walSyncs: { count: 20 + i, totalMs: i < 2 ? 20 : 2_500, slowCount: i < 2 ? 0 : 1 },
      })),
    );
    expect(causes(seen)).toEqual([]);
  });

  it.each([
    { end: 0, reads: 'all', count: Infinity },
    { end: 1, reads: 'all', count: Infinity },
    { end: 0, reads: 'a few', count: 4 },
    { end: 1, reads: 'a few', count: 4 },
  ])(
    'blames end $end of a slow link between followers if $reads of its reads are slow too',
    ({ end, count }) => {
      const seen = changed('sound and idle');
      const ends = seen.members.filter(({ name }) => name !== seen.leader);
      for (const [i, member] of ends.entries()) {
        const peer = ends[1 - i]?.id as string;
        for (const [at, scrape] of member.scrapes.entries()) {
          scrape.roundTrips = { [peer]: { count: at + 1, totalMs: 200 * (at + 1) } };
        }
      }
      for (const probe of ends[end]?.probes.slice(-count) ?? []) probe.readMs += 400;
      expect(causes(seen)).toEqual([`slow-peer ${ends[end]?.name}`]);
    },
  );

  it.each([
    { slow: [0], isFound: false },
    { slow: [0, 2], isFound: false },
    { slow: [0, 2, 3], isFound: true },
  ])('judges a link of Raftdeck nodes that was slow in the scrapes $slow', ({ slow, isFound }) => {
    const seen = changed('sound and idle');
    const [from, to] = seen.members.filter(({ name }) => name !== seen.leader);
    const scrapes = from?.scrapes.slice(-4) ?? [];
    for (const [at, scrape] of scrapes.entries()) {
      const totalMs = 4 * 900 * slow.filter((one) => one <= at).length;
      scrape.roundTrips = { [to?.id as string]: { count: 4 * (at + 1), totalMs } };
      scrape.isRaftdeckNode = true;
    }
    Object.assign(from ?? {}, { scrapes: slow.length === 1 ? scrapes.slice(0, 1) : scrapes });
    expect(causes(seen)).toEqual(isFound ? [`slow-peer ${to?.name}`] : []);
  });

  it('ignores an old round trip once reads through that link are fast', () => {
    const seen = changed('sound and idle', (now) =>
      changeScrapes(now, () => ({
        roundTrips: { [follower(now).id as string]: { count: 2, totalMs: 900 } },
      })),
    );
    expect(causes(seen)).toEqual([]);
  });

  it('ignores many watchers whose number is steady', () => {
    const seen = changed('watches that are never cancelled', (now) =>
      changeScrapes(now, (_, i) => ({ watchers: 20_000 + 30 * (i % 3) })),
    );
    expect(causes(seen)).toEqual([]);
  });

  it('does not mistake a snapshot download for large reads', () => {
    const seen = changed('clients that list 30 MB', (now) =>
      changeScrapes(now, ({ sentBytes }) => ({ snapshotBytes: sentBytes ?? 0 })),
    );
    expect(causes(seen)).toEqual([]);
  });

  it.each<[string, (seen: Observations) => Partial<Scrape>]>([
    ['each created a key', () => ({ keys: 120_000 })],
    ['are compacted regularly', ({ unixMs }) => ({ compactions: 5, lastCompactionUnixMs: unixMs })],
  ])('accepts many revisions that %s', (_, change) => {
    expect(
      causes(changed('no compaction', (now) => changeScrapes(now, () => change(now)))),
    ).toEqual([]);
  });

  it('accepts many leases that each have a key', () => {
    const seen = changed('leases that are never revoked', (now) => {
      now.leases = { leases: 11_000, keys: 11_000 };
    });
    expect(causes(seen)).toEqual([]);
  });

  it('downgrades frequent elections once the leader has been stable', () => {
    const seen = changed('a leader that keeps pausing', (now) => {
      now.nowMs += 180_000;
    });
    const flapping = diagnose(seen).diagnosis.findings.find(({ id }) => id === 'leader-flapping');
    expect(flapping?.severity).toBe('info');
  });
});

describe('divergence', () => {
  it('is visible in the revisions of an idle cluster, and not in those of a busy one', () => {
    const seen = changed('a member that lost its newest keys');
    expect(compareRevisions(seen)?.minorityIds).toEqual(seen.comparison?.minorityIds);
    expect(compareRevisions(seen)?.minorityIds).toHaveLength(1);
    expect(compareRevisions(changed('sound under heavy load'))).toBeNull();
  });

  it('is no longer reported after the diverged member is removed', () => {
    const seen = changed('a member that lost an older key', (now) => {
      now.members = now.members.filter(({ id }) => id !== now.comparison?.minorityIds[0]);
    });
    expect(check(seen, 'diverged')?.result).toBe('skipped');
  });
});

it('reports a certificate that expires while the connection stays open', () => {
  const seen = changed('a certificate that expires tomorrow', (now) => {
    now.unixMs += 48 * HOUR_MS;
  });
  expect(diagnose(seen).diagnosis.findings).toMatchObject([
    { id: 'certificate-expiry', member: 'm1', severity: 'critical' },
  ]);
});
