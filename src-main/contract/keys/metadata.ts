/** What each type of store records about a key. Numbers that can exceed 2^53 are strings. */

export interface ZooKeeperAcl {
  /** Such as world, digest or ip. */
  scheme: string;
  /** For the digest scheme, the user without the password hash. */
  id: string;
  /** A subset of "cdrwa", in that order, as zkCli prints it. */
  permissions: string;
}

export interface ZooKeeperMetadata {
  store: 'zookeeper';
  /** The transactions that created and last changed the node, such as "0x1a". */
  createdZxid: string;
  modifiedZxid: string;
  createdAtMs: number;
  modifiedAtMs: number;
  dataVersion: number;
  childVersion: number;
  aclVersion: number;
  childCount: number;
  /** The session that owns an ephemeral node, such as "0x100003f"; null for any other node. */
  ephemeralOwner: string | null;
  /** null if the ACL was not requested, or the user may not read it. */
  acl: ZooKeeperAcl[] | null;
}

export interface ConsulMetadata {
  store: 'consul';
  createIndex: number;
  modifyIndex: number;
  lockIndex: number;
  /** An unsigned 64-bit integer in decimal; "0" if no flags are set. */
  flags: string;
  /** The session that holds the key as a lock, if any. */
  session: string | null;
}

export type KeyMetadata = ZooKeeperMetadata | ConsulMetadata;
