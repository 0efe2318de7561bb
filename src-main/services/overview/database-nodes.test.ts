import { describe, expect, it } from 'vitest';
import type { MemberReachability } from '#contract/overview/overview.ts';
import { StatusResponse } from '#proto/etcd/rpc.ts';
import { areOnDatabase, DATABASE, databaseRules, findDatabase } from './database-nodes.ts';
import { changesOf } from './overview-events.ts';
import { type MemberFacts, toNodeView } from './overview-model.ts';

type Sketch = 'serving' | 'waiting' | MemberReachability;

/** A `waiting` node responds, but reports no leader. */
function node(name: string, sketch: Sketch): MemberFacts {
  const hasStatus = sketch === 'serving' || sketch === 'waiting';
  const status = {
    ...StatusResponse.create(),
    leader: sketch === 'serving' ? 7n : 0n,
    raftTerm: 1,
  };
  return {
    name,
    memberId: name,
    clientUrl: '',
    peerUrl: null,
    isLearner: false,
    process: null,
    reach: hasStatus ? 'answers' : sketch,
    status: hasStatus ? status : null,
    error: sketch === 'silent' ? 'no answer' : null,
    latencyMs: null,
    isSlow: false,
    hasResponded: true,
    respondedAtMs: null,
  };
}

const nodes = (...sketches: Sketch[]) => sketches.map((sketch, i) => node(`n${i + 1}`, sketch));

it('areOnDatabase recognizes database nodes by their missing peer URLs', () => {
  const member = { name: 'n1', urls: [], isLearner: false, process: null };
  const [listed, onDatabase] = [
    { ...member, memberId: 'a', peerUrl: 'http://p:2380' },
    { ...member, memberId: 'a', peerUrl: null },
  ];
  expect(areOnDatabase([onDatabase, onDatabase])).toBe(true);
  expect(areOnDatabase([listed, onDatabase])).toBe(false);
  // Nothing is known yet about an address that the user entered.
  expect(areOnDatabase([{ ...member, memberId: null, peerUrl: null }])).toBe(false);
});

describe('the availability of database nodes', () => {
  it.each([
    ['served', ['serving', 'serving'], true, 0],
    ['served', ['serving'], true, 0],
    ['served', ['refuses', 'refuses'], true, 0],
    // A failed node affects only its own clients, no matter how many nodes fail.
    ['served', ['serving', 'silent', 'silent'], true, 0],
    ['served', ['serving', 'waiting'], true, 0],
    ['interrupted', ['serving', 'serving'], false, 1_000],
    ['noDatabase', ['serving', 'serving'], false, 6_000],
    ['noDatabase', ['waiting', 'silent'], false, 6_000],
    ['unreachable', ['silent', 'silent'], false, 100],
  ] as [string, Sketch[], boolean, number][])(
    'is %s (case %#)',
    (health, sketches, isServed, ms) => {
      const facts = nodes(...sketches);
      const database = isServed ? findDatabase(facts) : null;
      const service = { isServed, noLeaderForMs: ms };
      expect(
        databaseRules.availabilityOf({ kind: 'remote', engine: null }, facts, database, service),
      ).toBe(health);
    },
  );
});

it('database nodes have a quorum of one, and no Raft roles', () => {
  const facts = nodes('serving', 'waiting', 'silent');
  const views = facts.map((one, i) => {
    const assessment = { isWorking: i === 0, cutFrom: [], quotaBytes: null };
    return toNodeView(one, databaseRules.roleOf(one, DATABASE), assessment);
  });
  expect(databaseRules.quorumOf(views)).toEqual({
    voters: 3,
    quorum: 1,
    up: 1,
    unseen: 0,
    spare: 0,
  });
  expect(views.map(({ role }) => role)).toEqual(['serving', 'waiting', 'down']);
  // An idle node does not follow the others' writes, so it must not appear to lag.
  expect(views[0]).toMatchObject({ commitIndex: null, appliedIndex: null });
  expect(databaseRules.roleOf(node('n1', 'serving'), null)).toBe('waiting');
});

it('changesOf reports database outages instead of leader changes', () => {
  const members = nodes('serving', 'serving');
  const [up, away] = [
    { members, leader: DATABASE },
    { members, leader: null },
  ];
  expect(changesOf(up, up, null)).toEqual([]);
  expect(changesOf(up, away, null)).toMatchObject([{ kind: 'noDatabase', node: null }]);
  const [back] = changesOf(away, up, 812.4);
  expect(back).toMatchObject({ kind: 'database', node: null, detail: { awayMs: 812 } });
});
