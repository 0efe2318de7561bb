import { findProgram, has, hasStrictly } from '#test/support/programs/find.ts';

export const ETCD: string = findProgram('etcd') ?? 'etcd';
export const hasEtcd: boolean = has('etcd', 'etcdctl');
/** Whether they are 3.4 or 3.5, which have the v2 API and `etcdctl snapshot restore` and `snapshot status`. */
export const hasOldEtcd: boolean = hasStrictly('etcd', 'etcdctl');
/** The engine for a test that only needs some server of etcd's API, and is therefore never skipped. */
export const ANY_ENGINE: 'etcd' | 'raftdeck' = hasEtcd ? 'etcd' : 'raftdeck';
