/** All streams. A stream is declared like a call, and sends items until either side closes it. */
import type { z } from 'zod';
import { APP_STREAMS } from './app/app.ts';
import { CLIENT_STREAMS } from './clients/clients.ts';
import { CLIENT_ACCESS_STREAMS } from './clusters/client-access.ts';
import { CLUSTER_STREAMS } from './clusters/clusters.ts';
import { KUBERNETES_STREAMS } from './clusters/kubernetes.ts';
import { SECRET_STREAMS } from './clusters/secrets.ts';
import { SSH_STREAMS } from './clusters/ssh.ts';
import { COMPARE_STREAMS } from './compare/compare.ts';
import { DATABASE_STREAMS } from './database/database.ts';
import type { Calls, OutputOf } from './define.ts';
import { HISTORY_STREAMS } from './history/history.ts';
import { KEY_BULK_STREAMS } from './keys/bulk.ts';
import { KEY_LIVE_STREAMS } from './keys/live.ts';
import { KEY_OPERATION_STREAMS } from './keys/operations.ts';
import { KEY_SEARCH_STREAMS } from './keys/search.ts';
import { KEY_TRANSFER_STREAMS } from './keys/transfer.ts';
import { KUBERNETES_STORE_STREAMS } from './kubernetes/kubernetes-store.ts';
import { LEASE_STREAMS } from './leases/leases.ts';
import { LOG_STREAMS } from './logs/logs.ts';
import { OVERVIEW_STREAMS } from './overview/overview.ts';
import { RAFT_STREAMS } from './raft/raft.ts';
import { READS_STREAMS } from './raft/reads.ts';
import { SCENARIO_STREAMS } from './raft/scenarios.ts';
import { SAMPLE_STREAMS } from './sample/sample.ts';
import { SNAPSHOT_STREAMS } from './snapshots/snapshots.ts';
import { STORAGE_STREAMS } from './storage/storage.ts';
import { EXPERIMENT_STREAMS } from './store-comparison/experiments.ts';
import { STORE_COMPARISON_STREAMS } from './store-comparison/topics.ts';
import { WATCH_STREAMS } from './watch/watch.ts';

export const STREAMS = {
  ...APP_STREAMS,
  ...CLUSTER_STREAMS,
  ...CLIENT_ACCESS_STREAMS,
  ...SECRET_STREAMS,
  ...SNAPSHOT_STREAMS,
  ...SSH_STREAMS,
  ...KUBERNETES_STREAMS,
  ...OVERVIEW_STREAMS,
  ...KEY_SEARCH_STREAMS,
  ...KEY_LIVE_STREAMS,
  ...KEY_BULK_STREAMS,
  ...KEY_OPERATION_STREAMS,
  ...KEY_TRANSFER_STREAMS,
  ...COMPARE_STREAMS,
  ...HISTORY_STREAMS,
  ...WATCH_STREAMS,
  ...CLIENT_STREAMS,
  ...KUBERNETES_STORE_STREAMS,
  ...LEASE_STREAMS,
  ...STORAGE_STREAMS,
  ...DATABASE_STREAMS,
  ...RAFT_STREAMS,
  ...READS_STREAMS,
  ...SCENARIO_STREAMS,
  ...SAMPLE_STREAMS,
  ...LOG_STREAMS,
  ...STORE_COMPARISON_STREAMS,
  ...EXPERIMENT_STREAMS,
} as const satisfies Calls;

export type StreamName = keyof typeof STREAMS;
export type StreamInput<N extends StreamName> = z.input<(typeof STREAMS)[N]['input']>;
export type StreamParsed<N extends StreamName> = z.output<(typeof STREAMS)[N]['input']>;
export type StreamItem<N extends StreamName> = OutputOf<(typeof STREAMS)[N]>;
