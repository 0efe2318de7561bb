import { findProgram, has } from '#test/support/programs/find.mjs';

export const ETCD: string = findProgram('etcd') ?? 'etcd';
export const hasEtcd: boolean = has('etcd', 'etcdctl');
/** The engine for a test that only needs some server of etcd's API, and is therefore never skipped. */
export const ANY_ENGINE: 'etcd' | 'raftdeck' = hasEtcd ? 'etcd' : 'raftdeck';
