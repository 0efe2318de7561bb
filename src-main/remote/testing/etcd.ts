/** Locates the installed etcd. Tests start it with test/support/cluster.ts. */
import { existsSync } from 'node:fs';

export const ETCD = process.env.ETCD_PATH ?? '/usr/bin/etcd';
export const hasEtcd = existsSync(ETCD);
if (!hasEtcd) console.warn(`SKIPPED: tests against a real etcd. There is none at ${ETCD}.`);
