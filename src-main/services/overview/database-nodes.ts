/** Nodes that keep their keys in one database elect nobody: each answers alone, as long as the database answers it. */
import type { MemberAddress } from './member-list.ts';
import {
  isAlive,
  type Judge,
  type Leadership,
  type MemberFacts,
  PATIENCE_MS,
  warningsOf,
} from './overview-model.ts';

/** Stands where members of Raft have a leader, while the database answers. It is shown to nobody as one. */
export const DATABASE: Leadership = { name: '', memberId: null, term: 0 };

/** Members of Raft always have peer URLs. Of mere addresses nothing is known yet. */
export function areOnDatabase(members: readonly MemberAddress[]): boolean {
  const isKnown = ({ memberId, process }: MemberAddress) => memberId !== null || process !== null;
  return members.some(isKnown) && members.every(({ peerUrl }) => peerUrl === null);
}

/** A node names no leader once its database has been silent for some seconds. */
function hasDatabase({ status }: MemberFacts): boolean {
  return status !== null && status.leader !== 0n;
}

/** Returns DATABASE if a node reaches the database. */
export function findDatabase(members: readonly MemberFacts[]): Leadership | null {
  return members.some(hasDatabase) ? DATABASE : null;
}

export const databaseJudge: Judge = {
  roleOf(member, database) {
    if (member.status !== null) {
      return database !== null && hasDatabase(member) ? 'serving' : 'waiting';
    }
    return member.reach === 'silent' && !isAlive(member) ? 'down' : 'unknown';
  },

  /** One that serves is enough. */
  votersOf(members, database) {
    const up = database === null ? 0 : members.filter(hasDatabase).length;
    const unseen = members.filter(({ reach }) => reach === 'unseen' || reach === 'refuses').length;
    return { voters: members.length, quorum: 1, up, unseen, spare: up + unseen - 1 };
  },

  healthOf(kind, members, database, { isServed, noLeaderForMs }) {
    const own = members.flatMap(({ process }) => process ?? []);
    if (kind === 'local' && own.every(({ pid }) => pid === null)) {
      return own.every(({ state }) => state === 'stopped') ? 'stopped' : 'unreachable';
    }
    if (members.some(({ reach, error }) => reach === 'refuses' && error !== null)) {
      return 'unreachable';
    }
    if (database !== null || isServed) {
      const isWhole = members.every(
        (member) => member.reach !== 'silent' && (member.status === null || hasDatabase(member)),
      );
      const hasAlarm = members.some(({ status }) => warningsOf(status).length > 0);
      return isWhole && !hasAlarm ? 'healthy' : 'degraded';
    }
    const isNew = noLeaderForMs < PATIENCE_MS;
    if (members.every(({ reach }) => reach === 'silent' || reach === 'unseen')) {
      return kind === 'local' && isNew ? 'starting' : 'unreachable';
    }
    return isNew ? 'degraded' : 'noDatabase';
  },
};
