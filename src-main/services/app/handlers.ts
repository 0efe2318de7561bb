/** Lists the handlers of all features. A feature is imported by its first request, so a command loads only its own. */
import { join } from 'node:path';
import type { Cluster, EquippedCluster, Times } from '../clusters/cluster.ts';
import type { Connection } from '../clusters/cluster-set.ts';
import { clusterHandlers } from '../clusters/handlers.ts';
import type { ScenarioService } from '../raft/scenarios/service.ts';
import type { SampleApplications } from '../sample/applications.ts';
import type { Feature, Features } from '../session/dispatcher.ts';
import type { ClusterLookup } from '../session/feature-handlers.ts';
import type { Experiments } from '../store-comparison/experiments/service.ts';
import type { AppServices } from './app-handlers.ts';
import { featureLoader } from './feature-loader.ts';
import { packageRoot } from './package-root.ts';

/** The services that start with their feature, and that the app must stop. */
export interface StartedServices {
  samples?: SampleApplications;
  scenarios?: ScenarioService;
  experiments?: Experiments;
}

export interface Services extends AppServices {
  times: Times;
  started: StartedServices;
}

/** A missing handler is a compile error. */
export function createHandlers(
  services: Services,
  wrap: (feature: Feature) => Feature,
): Features['find'] {
  const { clusters, info } = services;
  const cluster: ClusterLookup<Cluster> = ({ clusterId }) => clusters.get(clusterId);
  const connection: ClusterLookup<Connection> = ({ clusterId }) => clusters.connection(clusterId);
  const equipped = async (): Promise<ClusterLookup<EquippedCluster>> => {
    const { createTools } = await import('../clusters/cluster-tools.ts');
    return (input) => cluster(input).equipWith(createTools);
  };
  const ofApp = async () => (await import('./app-handlers.ts')).appHandlers(services);
  const ofClusters = async () => clusterHandlers(clusters);
  const ofRaft = async () => (await import('../raft/handlers.ts')).raftHandlers(await equipped());
  const routes = {
    app: [ofApp],
    backups: [
      async () =>
        (await import('../backups/handlers.ts')).backupHandlers(
          cluster,
          (path) => clusters.snapshots.backupOf(path),
          info.dataDir,
          packageRoot(),
        ),
    ],
    clients: [async () => loadClients(await equipped())],
    cluster: [ofClusters],
    clusters: [ofClusters],
    compare: [
      async () =>
        (await import('../compare/handlers.ts')).compareHandlers(await equipped(), connection),
    ],
    consistency: [ofRaft],
    database: [
      async () => (await import('../database/handlers.ts')).databaseHandlers(await equipped()),
    ],
    diagnosis: [async () => (await import('../diagnosis/handlers.ts')).diagnosisHandlers(cluster)],
    engines: [ofClusters],
    faults: [ofRaft],
    history: [
      async () => (await import('../history/handlers.ts')).historyHandlers(await equipped()),
    ],
    keys: [
      async () => (await import('../keys/handlers.ts')).keyHandlers(cluster, connection),
      async () =>
        (await import('../keys/bulk/handlers.ts')).bulkHandlers(await equipped(), connection),
    ],
    kubernetes: [ofClusters],
    kubernetesStore: [
      async () => (await import('../kubernetes/handlers.ts')).kubernetesStoreHandlers(cluster),
    ],
    leases: [async () => (await import('../leases/handlers.ts')).leaseHandlers(await equipped())],
    logs: [
      async () =>
        (await import('../logs/handlers.ts')).logHandlers((input) =>
          cluster(input).requireSupervisor(),
        ),
    ],
    members: [
      async () => (await import('../members/handlers.ts')).memberHandlers(await equipped()),
    ],
    nodes: [ofClusters],
    profiles: [ofClusters],
    raft: [ofRaft],
    sample: [() => startSamples(services)],
    scenarios: [async () => startScenarios(services, await equipped())],
    secrets: [ofClusters],
    settings: [ofApp],
    snapshots: [
      async () =>
        (await import('../clusters/snapshot-handlers.ts')).snapshotHandlers(
          clusters.snapshots,
          services,
        ),
    ],
    ssh: [ofClusters],
    storage: [
      async () => (await import('../storage/handlers.ts')).storageHandlers(await equipped()),
    ],
    storeComparison: [() => startStoreComparison(services)],
    users: [
      async () => (await import('../users/handlers.ts')).userHandlers(cluster),
      async () => (await import('../clusters/login-handlers.ts')).loginHandlers(clusters.logins),
    ],
    values: [
      async () =>
        (await import('../values/handlers.ts')).valueHandlers((input) => connection(input).values),
    ],
    watch: [async () => (await import('../watch/handlers.ts')).watchHandlers(await equipped())],
    workspace: [ofApp],
  };
  return featureLoader<typeof routes>(routes, wrap);
}

async function loadClients(cluster: ClusterLookup<EquippedCluster>) {
  const { clientHandlers } = await import('../clients/handlers.ts');
  return clientHandlers((input) => cluster(input).artifactRecording ?? cluster(input).clients);
}

async function startSamples({ clusters, times, started }: Services) {
  const { SampleApplications } = await import('../sample/applications.ts');
  const { sampleHandlers } = await import('../sample/handlers.ts');
  started.samples = new SampleApplications(clusters, times.clock);
  return sampleHandlers(started.samples);
}

async function startScenarios(
  { log, times, started }: Services,
  cluster: ClusterLookup<EquippedCluster>,
) {
  const { loadScenarios } = await import('../raft/scenarios/load.ts');
  const { ScenarioService } = await import('../raft/scenarios/service.ts');
  const { scenarioHandlers } = await import('../raft/scenarios/handlers.ts');
  const folder = join(packageRoot(), 'resources', 'scenarios');
  started.scenarios = new ScenarioService(() => loadScenarios(folder, log), times);
  return scenarioHandlers(started.scenarios, cluster);
}

async function startStoreComparison({ clusters, info, log, times, started }: Services) {
  const { Experiments } = await import('../store-comparison/experiments/service.ts');
  const { OwnNotes } = await import('../store-comparison/own-notes.ts');
  const { loadTopics } = await import('../store-comparison/topics.ts');
  const { storeComparisonHandlers } = await import('../store-comparison/handlers.ts');
  const folder = join(packageRoot(), 'resources', 'store-comparison');
  started.experiments = new Experiments(clusters, times.clock, log);
  return storeComparisonHandlers({
    topics: () => loadTopics(folder, log),
    ownNotes: await OwnNotes.open(info.dataDir, log),
    experiments: started.experiments,
  });
}
