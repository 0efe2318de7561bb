import { expect, test } from 'vitest';
import type { RaftMemberView } from '#contract/raft/raft.ts';
import { leadershipOf } from './leader.ts';

const member = (name: string, role: string, term: number, changes = {}) =>
  ({ name, role, term, source: 'inspect', process: 'running', ...changes }) as RaftMemberView;
const monitored = { leader: 'n3', term: 3 };

test.each([
  ['a later leader', [member('n1', 'leader', 4), member('n3', 'leader', 3)], 'n1', 4],
  [
    'a leader that stepped down',
    [member('n1', 'candidate', 3), member('n3', 'follower', 3)],
    null,
    3,
  ],
  [
    'a killed leader',
    [member('n1', 'follower', 3), member('n3', 'down', 3, { source: null })],
    null,
    3,
  ],
  [
    'a remote leader that is not visible',
    [member('n1', 'follower', 3), member('n3', 'unknown', 3, { source: null, process: null })],
    'n3',
    3,
  ],
  ['etcd', [member('n1', 'leader', 4, { source: 'status' })], 'n3', 3],
])('names the leader for %s', (_, members, leader, term) => {
  expect(leadershipOf(members, monitored)).toEqual({ leader, term });
});
