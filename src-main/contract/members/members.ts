/** Calls that list and change the members of a cluster. */

import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { hexId, inCluster } from '../fields.ts';
import type { NodeRole } from '../overview/overview.ts';
import { TCP_PEER_URL, UNIX_PEER_URL } from './peer-url.ts';

const MAX_URLS = 8;

const url = z.string().trim().max(512);
const peerUrls = z
  .array(z.union([url.regex(TCP_PEER_URL), url.regex(UNIX_PEER_URL)], 'http://host:port'))
  .min(1)
  .max(MAX_URLS);
/** The user has seen the risk of the change and confirmed it. */
const insist = z.boolean().default(false);

export const MEMBER_CALLS = {
  'members.list': {
    input: inCluster({}),
    output: gives<MemberTable>(),
    effect: 'read',
    cost: 'constant',
  },
  /** Adds a learner. A local cluster takes no peer URLs, because it chooses the ports and starts the process itself. */
  'members.add': {
    input: inCluster({ peerUrls: peerUrls.optional(), insist }),
    output: gives<{ id: string; name: string | null }>(),
    effect: 'write',
  },
  'members.promote': {
    input: inCluster({ id: hexId, insist }),
    output: gives<Record<string, never>>(),
    effect: 'write',
  },
  /** Remote clusters only, because the ports of a local node are fixed by its definition. */
  'members.update': {
    input: inCluster({ id: hexId, peerUrls, insist }),
    output: gives<Record<string, never>>(),
    // Wrong URLs disconnect the member.
    effect: 'destroy',
  },
  /** `deleteData` also deletes a local node's data folder. */
  'members.remove': {
    input: inCluster({
      id: hexId,
      insist,
      deleteData: z.boolean().default(false),
      /** The member is not stale, or the planned restarts are done. For a known stale member, `insist` is not enough. */
      isPrepared: z.boolean().optional(),
    }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
  },
  /** Recovers from a permanently lost quorum: `node` becomes the only member. The folders of the others are kept. */
  'members.forceNewCluster': {
    input: inCluster({ node: z.string().min(1).max(64) }),
    output: gives<Record<string, never>>(),
    effect: 'destroy',
    needs: 'processes',
  },
  'members.moveLeader': {
    input: inCluster({ id: hexId }),
    output: gives<Record<string, never>>(),
    effect: 'write',
  },
} as const satisfies Calls;

export interface MemberRow {
  id: string;
  /** Empty until the member has started once. Otherwise unique, even if members share a name. */
  name: string;
  role: NodeRole;
  isLearner: boolean;
  /** The member responds. */
  isUp: boolean;
  /** The member is not routable from this machine, and may be healthy. */
  isUnseen?: boolean;
  /** As in NodeView. */
  isWorking: boolean | null;
  cutFrom: string[];
  peerUrls: string[];
  clientUrls: string[];
  version: string | null;
  dbSizeBytes: number | null;
  error: string | null;
  /** Local clusters only: the node that runs this member. */
  node: string | null;
}

export interface MemberTable {
  members: MemberRow[];
  leaderId: string | null;
  /** The --initial-cluster-token of a local cluster. Remote clusters do not report it. */
  token: string | null;
  /** Local nodes whose membership change was interrupted and is being completed or rolled back. */
  unsettled: string[];
  /** What the current change is waiting for. */
  waiting: MemberWait | null;
  /** The list has only the members that responded, because a gRPC proxy provides no member list. */
  isPartial?: boolean;
  /** The members of a remote cluster are Raftdeck nodes, which etcd cannot join. */
  isRaftdeck?: boolean;
  /** In this etcd version a learner with changed peer URLs cannot be promoted. It must be removed and added again. */
  isLearnerUrlFixed?: boolean;
  /** The risks of promoting a learner in this etcd version. Set only if there is a learner. */
  promotionRisks?: PromotionRisk[];
}

/** upgrade: etcd 3.6 will not start unless the latest 3.5 has run first. crash: the promotion can crash servers. */
export type PromotionRisk = 'upgrade' | 'crash';

/**
 * What a membership change is waiting for.
 * - peers: etcd rejects changes until its voters have been connected for a while.
 * - learner: the learner has not caught up.
 * - cluster: no member accepts requests.
 * - outcome: it is unknown whether the change was applied.
 */
export type MemberWait = 'peers' | 'learner' | 'cluster' | 'outcome';
