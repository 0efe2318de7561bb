import { backupHandlers } from '../backups/handlers.ts';
import { clientHandlers } from '../clients/handlers.ts';
import type { Cluster } from '../clusters/cluster.ts';
import type { Connection } from '../clusters/cluster-set.ts';
import { clusterHandlers } from '../clusters/handlers.ts';
import { snapshotHandlers } from '../clusters/snapshot-handlers.ts';
import { compareHandlers } from '../compare/handlers.ts';
import { databaseHandlers } from '../database/handlers.ts';
import { diagnosisHandlers } from '../diagnosis/handlers.ts';
import { historyHandlers } from '../history/handlers.ts';
import { bulkHandlers } from '../keys/bulk/handlers.ts';
import { keyHandlers } from '../keys/handlers.ts';
import { kubernetesStoreHandlers } from '../kubernetes/handlers.ts';
import { leaseHandlers } from '../leases/handlers.ts';
import { logHandlers } from '../logs/handlers.ts';
import { memberHandlers } from '../members/handlers.ts';
import { raftHandlers } from '../raft/handlers.ts';
import { scenarioHandlers } from '../raft/scenarios/handlers.ts';
import type { ScenarioService } from '../raft/scenarios/service.ts';
import type { SampleApplications } from '../sample/applications.ts';
import { sampleHandlers } from '../sample/handlers.ts';
import type { Handlers } from '../session/dispatcher.ts';
import type { ClusterLookup } from '../session/feature-handlers.ts';
import { storageHandlers } from '../storage/handlers.ts';
import {
  type StoreComparisonServices,
  storeComparisonHandlers,
} from '../store-comparison/handlers.ts';
import { userHandlers } from '../users/handlers.ts';
import { valueHandlers } from '../values/handlers.ts';
import { watchHandlers } from '../watch/handlers.ts';
import { type AppServices, appHandlers } from './app-handlers.ts';
import { packageRoot } from './package-root.ts';

export interface Services extends AppServices, StoreComparisonServices {
  samples: SampleApplications;
  scenarios: ScenarioService;
}

/** Merges the handler tables of all features. The return type makes a missing handler a compile error. */
export function createHandlers(services: Services): Handlers {
  const { clusters } = services;
  const cluster: ClusterLookup<Cluster> = ({ clusterId }) => clusters.get(clusterId);
  const connection: ClusterLookup<Connection> = ({ clusterId }) => clusters.connection(clusterId);
  return merge([
    appHandlers(services),
    backupHandlers(cluster, services.info.dataDir, packageRoot()),
    clientHandlers((input) => cluster(input).artifactRecording ?? cluster(input).clients),
    clusterHandlers(clusters),
    snapshotHandlers(clusters.snapshots, services),
    databaseHandlers(cluster),
    diagnosisHandlers(cluster),
    compareHandlers(cluster, connection),
    historyHandlers(cluster),
    bulkHandlers(cluster, connection),
    keyHandlers(cluster, connection),
    kubernetesStoreHandlers(cluster),
    leaseHandlers(cluster),
    logHandlers((input) => cluster(input).requireSupervisor()),
    memberHandlers(cluster),
    storeComparisonHandlers(services),
    raftHandlers(cluster),
    sampleHandlers(services.samples),
    scenarioHandlers(services.scenarios, cluster),
    storageHandlers(cluster),
    userHandlers(cluster),
    valueHandlers((input) => connection(input).values),
    watchHandlers(cluster),
  ]);
}

type Table = Record<'calls' | 'streams', object>;
type Merged<T> = T extends readonly [infer First, ...infer Rest] ? First & Merged<Rest> : unknown;

function merge<const T extends readonly Table[]>(tables: T): Merged<T> {
  const all = (part: keyof Table): object =>
    Object.assign({}, ...tables.map((table) => table[part]));
  return { calls: all('calls'), streams: all('streams') } as Merged<T>;
}
