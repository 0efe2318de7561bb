import { expect, it } from 'vitest';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import { failsHealthCheck, healthOf, reportedHealth, responds } from './health.ts';

const VOTER = { role: 'follower', reach: 'answers' } as const;
const LEARNER = { role: 'learner', reach: 'answers', isLearner: true } as const;
const DOWN = { role: 'down', reach: 'silent' } as const;
const LOCKED = { role: 'unknown', reach: 'refuses' } as const;

function overviewOf(
  cluster: Partial<ClusterSummary>,
  members: Partial<NodeView>[],
  hasServedRead?: true,
): ClusterOverview {
  const nodes = members.map((member) => ({ error: null, ...member })) as NodeView[];
  const counts = { nodeCount: nodes.length, upCount: nodes.filter(responds).length };
  return {
    cluster: { name: 'prod', kind: 'remote', alarms: [], unseenCount: 0, ...counts, ...cluster },
    nodes,
    leader: null,
    hasServedRead,
    diagnosis: { findings: [] },
  } as unknown as ClusterOverview;
}

it.each<[string, ClusterOverview, health: string, fails: boolean]>([
  ['is stopped', overviewOf({ health: 'stopped' }, [DOWN]), 'stopped', true],
  ['cannot be reached', overviewOf({ health: 'unreachable' }, [DOWN]), 'unreachable', true],
  [
    'cannot be examined through a learner',
    overviewOf({ health: 'unreachable' }, [LEARNER]),
    'unknown',
    true,
  ],
  [
    'has no working quorum',
    overviewOf({ health: 'unreachable' }, [LEARNER, DOWN]),
    'unknown',
    true,
  ],
  [
    'cannot be examined without a valid login',
    overviewOf({ health: 'unreachable', needsLogin: true }, [LOCKED]),
    'unknown',
    true,
  ],
  ['serves writes', overviewOf({ health: 'starting' }, [VOTER], true), 'unknown', false],
  [
    'is healthy',
    overviewOf({ health: 'healthy', isMemberListKnown: true }, [VOTER, LEARNER]),
    'healthy',
    false,
  ],
])('reports a cluster that %s', (state, overview, health, fails) => {
  expect(healthOf(overview).sentence).toContain(`prod ${state}`);
  expect([reportedHealth(overview), failsHealthCheck(overview)]).toEqual([health, fails]);
});
