import { createHash } from 'node:crypto';
import type { InitialMember } from '../config/values.ts';

function id64(parts: string[]): bigint {
  const digest = createHash('sha1').update(parts.join('\0')).digest();
  const id = digest.readBigUInt64BE(0);
  // Zero is reserved for "no member".
  return id === 0n ? 1n : id;
}

/**
 * Derives a member ID from its peer URLs and the cluster token, so that all members compute the same IDs. They differ
 * from etcd's, and changing that would stop members of different releases from founding a cluster together.
 */
export function memberId(peerUrls: string[], token: string): bigint {
  return id64([...peerUrls].sort().concat(token));
}

/** Derives the cluster ID from the IDs of the initial members. */
export function clusterId(members: InitialMember[], token: string): bigint {
  const ids = members
    .map((member) => memberId(member.peerUrls, token))
    .sort((a, b) => (a < b ? -1 : 1));
  return id64(ids.map((id) => id.toString(16)).concat(token));
}
