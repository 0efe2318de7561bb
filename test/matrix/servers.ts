/** The servers that the matrix runs against: the Raftdeck node and every etcd version on this machine. */

import { ETCD } from '#remote/testing/etcd.ts';
import type { Command } from '#remote/testing/server.ts';
import { NODE_MAIN } from '../support/cluster.ts';
import { builtEtcd, installedEtcd } from '../support/etcd-versions.ts';

export interface Server {
  /** The name shown in the matrix tables. */
  name: string;
  command: Command;
  /** The etcd that acts as proxy or gateway, in the same version where possible. */
  front: Command;
}

/** `name` is "raftdeck", "installed" for the etcd on PATH, or a built version. */
export function findServer(name: string): Server | undefined {
  const installed = installedEtcd()?.path;
  if (name === 'raftdeck') {
    return { name, command: [process.execPath, NODE_MAIN], front: [ETCD] };
  }
  const path = name === 'installed' ? installed : builtEtcd(name);
  return path === undefined ? undefined : { name, command: [path], front: [path] };
}
