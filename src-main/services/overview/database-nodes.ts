/**
 * The rules for nodes on a SQL database. They elect no leader: each serves for as long as it reaches the database.
 */

import { can } from '#contract/clusters/capabilities.ts';
import type { MemberAddress } from './member-list.ts';
import {
  type ClusterRules,
  ELECTION_GRACE_MS,
  isAlive,
  type Leadership,
  type MemberFacts,
} from './overview-model.ts';

/** Takes the place of the leader while the database is reachable. It is never displayed as a leader. */
export const DATABASE: Leadership = { name: '', memberId: null, term: 0 };

/** Raft members always have peer URLs. Returns false while only bare addresses are known. */
export function areOnDatabase(members: readonly MemberAddress[]): boolean {
  const isKnown = ({ memberId, process }: MemberAddress) => memberId !== null || process !== null;
  return members.some(isKnown) && members.every(({ peerUrl }) => peerUrl === null);
}

/** A node reports no leader once its database has been unreachable for a few seconds. */
function hasDatabase({ status }: MemberFacts): boolean {
  return status !== null && status.leader !== 0n;
}

/** Returns DATABASE if a node reaches the database. */
export function findDatabase(members: readonly MemberFacts[]): Leadership | null {
  return members.some(hasDatabase) ? DATABASE : null;
}

export const databaseRules: ClusterRules = {
  roleOf(member, database) {
    if (member.status !== null) {
      return database !== null && hasDatabase(member) ? 'serving' : 'waiting';
    }
    return member.reach === 'silent' && !isAlive(member) ? 'down' : 'unknown';
  },

  /** One serving node is enough. */
  quorumOf(members) {
    const up = members.filter(({ isWorking }) => isWorking).length;
    const unseen = members.filter(({ isWorking }) => isWorking === null).length;
    return { voters: members.length, quorum: 1, up, unseen, spare: up + unseen - 1 };
  },

  availabilityOf(connection, members, database, { isServed, noLeaderForMs }) {
    const hasProcesses = can(connection, 'processes');
    const own = members.flatMap(({ process }) => process ?? []);
    if (hasProcesses && own.every(({ pid }) => pid === null)) {
      return own.every(({ state }) => state === 'stopped') ? 'stopped' : 'unreachable';
    }
    if (members.some(({ reach, error }) => reach === 'refuses' && error !== null)) {
      return 'unreachable';
    }
    if (database !== null || isServed) return 'served';
    const isNew = noLeaderForMs < ELECTION_GRACE_MS;
    if (members.every(({ reach }) => reach === 'silent' || reach === 'unseen')) {
      return hasProcesses && isNew ? 'starting' : 'unreachable';
    }
    return isNew ? 'interrupted' : 'noDatabase';
  },
};
