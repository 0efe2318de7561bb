import { MEMBER_CALLS } from '#contract/members/members.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import type { MemberAdmin } from './member-admin.ts';

export function memberHandlers(
  cluster: ClusterLookup<{ members: MemberAdmin }>,
): FeatureHandlers<`members.${string}`> {
  return {
    declared: MEMBER_CALLS,
    calls: {
      'members.list': (input) => cluster(input).members.list(),
      'members.add': (input) => cluster(input).members.add(input),
      'members.promote': (input) => cluster(input).members.promote(input),
      'members.update': (input) => cluster(input).members.update(input),
      'members.remove': (input) => cluster(input).members.remove(input),
      'members.forceNewCluster': (input) => cluster(input).members.forceNewCluster(input),
      'members.moveLeader': (input) => cluster(input).members.moveLeader(input),
    },
    streams: {},
  };
}
