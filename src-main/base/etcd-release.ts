/**
 * The etcd release that Raftdeck's nodes emulate and report in Status and /version. Clients depend on it: from 3.5.13
 * on, Kubernetes reads from its watch cache and requests progress notifications.
 */
export const ETCD_RELEASE = '3.5.37';
