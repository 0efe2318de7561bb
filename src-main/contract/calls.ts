/** All calls that a client can make to the main process. Each feature declares its own in its folder, and loads only those. */
import type { z } from 'zod';
import { APP_CALLS } from './app/app.ts';
import { BACKUP_CALLS } from './backups/backups.ts';
import { CLIENT_CALLS } from './clients/clients.ts';
import { CLUSTER_APPEARANCE_CALLS } from './clusters/appearance.ts';
import { CLUSTER_CALLS, NODE_CALLS } from './clusters/clusters.ts';
import { KUBERNETES_CALLS } from './clusters/kubernetes.ts';
import { LOCAL_CLUSTER_CALLS } from './clusters/local.ts';
import { PROFILE_CALLS } from './clusters/profiles.ts';
import { SECRET_CALLS } from './clusters/secrets.ts';
import { SSH_CALLS } from './clusters/ssh.ts';
import { COMPARE_CALLS } from './compare/compare.ts';
import { DATABASE_CALLS } from './database/database.ts';
import type { Calls, OutputOf } from './define.ts';
import { DIAGNOSIS_CALLS } from './diagnosis/diagnosis.ts';
import { HISTORY_CALLS } from './history/history.ts';
import { KEY_BULK_CALLS } from './keys/bulk.ts';
import { DELETED_KEY_CALLS } from './keys/deleted.ts';
import { KEY_CALLS } from './keys/keys.ts';
import { KEY_LEVEL_CALLS } from './keys/level.ts';
import { KEY_OPERATION_CALLS } from './keys/operations.ts';
import { KEY_PAST_CALLS } from './keys/past.ts';
import { KEY_SAVE_CALLS } from './keys/save.ts';
import { KEY_PREVIEW_CALLS } from './keys/search.ts';
import { KEY_TRANSFER_CALLS } from './keys/transfer.ts';
import { KEY_TXN_CALLS } from './keys/txn.ts';
import { KUBERNETES_STORE_CALLS } from './kubernetes/kubernetes-store.ts';
import { LEASE_CALLS } from './leases/leases.ts';
import { LOG_CALLS } from './logs/logs.ts';
import { MEMBER_CALLS } from './members/members.ts';
import { FAULT_CALLS } from './raft/faults.ts';
import { SCENARIO_CALLS } from './raft/scenarios.ts';
import { SAMPLE_CALLS } from './sample/sample.ts';
import { SNAPSHOT_CALLS } from './snapshots/snapshots.ts';
import { STORAGE_CALLS } from './storage/storage.ts';
import { STORE_COMPARISON_CALLS } from './store-comparison/topics.ts';
import { USER_CALLS } from './users/users.ts';
import { VALUE_CALLS } from './values/values.ts';
import { WATCH_CALLS } from './watch/watch.ts';

export const CALLS = {
  ...APP_CALLS,
  ...CLUSTER_CALLS,
  ...CLUSTER_APPEARANCE_CALLS,
  ...LOCAL_CLUSTER_CALLS,
  ...PROFILE_CALLS,
  ...SECRET_CALLS,
  ...SNAPSHOT_CALLS,
  ...SSH_CALLS,
  ...KUBERNETES_CALLS,
  ...NODE_CALLS,
  ...KEY_CALLS,
  ...KEY_LEVEL_CALLS,
  ...KEY_PAST_CALLS,
  ...KEY_PREVIEW_CALLS,
  ...DELETED_KEY_CALLS,
  ...KEY_TXN_CALLS,
  ...KEY_SAVE_CALLS,
  ...KEY_BULK_CALLS,
  ...KEY_OPERATION_CALLS,
  ...KEY_TRANSFER_CALLS,
  ...DIAGNOSIS_CALLS,
  ...COMPARE_CALLS,
  ...HISTORY_CALLS,
  ...KUBERNETES_STORE_CALLS,
  ...CLIENT_CALLS,
  ...WATCH_CALLS,
  ...LEASE_CALLS,
  ...LOG_CALLS,
  ...MEMBER_CALLS,
  ...USER_CALLS,
  ...VALUE_CALLS,
  ...STORAGE_CALLS,
  ...BACKUP_CALLS,
  ...DATABASE_CALLS,
  ...FAULT_CALLS,
  ...SCENARIO_CALLS,
  ...SAMPLE_CALLS,
  ...STORE_COMPARISON_CALLS,
} as const satisfies Calls;

export type CallName = keyof typeof CALLS;
/** The input as a caller passes it, in which fields with defaults are optional. */
export type CallInput<N extends CallName> = z.input<(typeof CALLS)[N]['input']>;
/** The input as the handler receives it, after validation. */
export type CallParsed<N extends CallName> = z.output<(typeof CALLS)[N]['input']>;
export type CallOutput<N extends CallName> = OutputOf<(typeof CALLS)[N]>;
