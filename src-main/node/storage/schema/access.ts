/* The rows of `meta` for authentication: whether it is enabled, users and roles. See README.md for the layouts. */
import { Role, User } from '#proto/etcd/authpb.ts';
import type { RangeBounds } from '../types.ts';
import { decodeRow } from './corrupt-row.ts';
import { readCount, U64_BYTES, writeU64 } from './numbers.ts';

export const META_ACCESS: Buffer = Buffer.from('access');
const USER_PREFIX: Buffer = Buffer.from('user/');
const ROLE_PREFIX: Buffer = Buffer.from('role/');

export interface AccessMeta {
  enabled: boolean;
  /** Incremented by every change of users or roles. */
  revision: number;
}

export function encodeAccess({ enabled, revision }: AccessMeta): Buffer {
  const row = Buffer.alloc(1 + U64_BYTES);
  row[0] = enabled ? 1 : 0;
  writeU64(row, revision, 1);
  return row;
}

export function decodeAccess(row: Buffer): AccessMeta {
  return decodeRow('access control', row, 1 + U64_BYTES, () => ({
    enabled: row[0] === 1,
    revision: readCount(row, 1),
  }));
}

export function userKey(name: Uint8Array): Buffer {
  return Buffer.concat([USER_PREFIX, name]);
}

export function roleKey(name: Uint8Array): Buffer {
  return Buffer.concat([ROLE_PREFIX, name]);
}

/** The bounds of all keys with a prefix. */
type PrefixBounds = Required<Pick<RangeBounds, 'gte' | 'lt'>>;

/** "0" follows "/". */
export const USER_BOUNDS: PrefixBounds = { gte: USER_PREFIX, lt: Buffer.from('user0') };
export const ROLE_BOUNDS: PrefixBounds = { gte: ROLE_PREFIX, lt: Buffer.from('role0') };

export function encodeUser(user: User): Buffer {
  return Buffer.from(User.encode(user).finish());
}

export function decodeUser(row: Buffer): User {
  return decodeRow('a user', row, undefined, () => User.decode(row));
}

export function encodeRole(role: Role): Buffer {
  return Buffer.from(Role.encode(role).finish());
}

export function decodeRole(row: Buffer): Role {
  return decodeRow('a role', row, undefined, () => Role.decode(row));
}
