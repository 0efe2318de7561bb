import type { HashComparison, MemberHash } from '#contract/storage/storage.ts';

/**
 * Returns the members whose hash differs from that of a majority of voters, or null if no majority agrees. The alarm
 * itself may name the wrong member, because some etcd versions always blame a follower.
 */
export function outliers({ members }: HashComparison): string[] | null {
  const voters = members.filter(({ missing }) => missing !== 'learner');
  const isSame = (a: MemberHash, b: MemberHash) => isComparable(a, b) && a.hash === b.hash;
  const isBacked = (one: MemberHash) =>
    one.hash !== null && voters.filter((other) => isSame(one, other)).length * 2 > voters.length;
  const right = voters.find(isBacked);
  if (right === undefined) return null;
  const isOdd = (one: MemberHash) => isComparable(one, right) && one.hash !== right.hash;
  return voters.filter(isOdd).map(({ name }) => name);
}

function isComparable(a: MemberHash, b: MemberHash): boolean {
  return a.hash !== null && b.hash !== null && a.compactRevision === b.compactRevision;
}
