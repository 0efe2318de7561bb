import { CLUSTER_APPEARANCE_CALLS } from '#contract/clusters/appearance.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { CLIENT_ACCESS_STREAMS } from '#contract/clusters/client-access.ts';
import { CLUSTER_CALLS, CLUSTER_STREAMS, NODE_CALLS } from '#contract/clusters/clusters.ts';
import { KUBERNETES_CALLS, KUBERNETES_STREAMS } from '#contract/clusters/kubernetes.ts';
import { LOCAL_CLUSTER_CALLS } from '#contract/clusters/local.ts';
import { PROFILE_CALLS } from '#contract/clusters/profiles.ts';
import { SECRET_CALLS, SECRET_STREAMS } from '#contract/clusters/secrets.ts';
import { SSH_CALLS, SSH_STREAMS } from '#contract/clusters/ssh.ts';
import { OVERVIEW_STREAMS } from '#contract/overview/overview.ts';
import { discover } from '#remote/discovery.ts';
import { pluginOutput } from '#remote/kubernetes/plugin-output.ts';
import { sshHosts } from '#remote/ssh/ssh-hosts.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { type ClusterLookup, done, type FeatureHandlers } from '../session/feature-handlers.ts';
import { latest, queue, sizeOfSmall } from '../session/stream.ts';
import type { ClustersService } from './clusters.ts';
import { connectedClients } from './connected-clients.ts';
import { inspectEngine } from './new-cluster.ts';
import { identifyAddresses, listProtected } from './protected-clusters.ts';

type Prefix =
  'cluster' | 'clusters' | 'engines' | 'kubernetes' | 'nodes' | 'profiles' | 'secrets' | 'ssh';

export function clusterHandlers(clusters: ClustersService): FeatureHandlers<`${Prefix}.${string}`> {
  const nodes: ClusterLookup<ClusterSupervisor> = ({ clusterId }) =>
    clusters.get(clusterId).requireSupervisor();
  const { local, remote, preferences, startup } = clusters;
  return {
    declared: {
      ...CLUSTER_CALLS,
      ...CLUSTER_STREAMS,
      ...CLUSTER_APPEARANCE_CALLS,
      ...LOCAL_CLUSTER_CALLS,
      ...PROFILE_CALLS,
      ...SECRET_CALLS,
      ...SECRET_STREAMS,
      ...SSH_CALLS,
      ...SSH_STREAMS,
      ...KUBERNETES_CALLS,
      ...KUBERNETES_STREAMS,
      ...NODE_CALLS,
      ...CLIENT_ACCESS_STREAMS,
      ...OVERVIEW_STREAMS,
    },
    calls: {
      'clusters.list': async ({ snapshots }) => {
        await clusters.tests.refresh();
        return clusters.list().filter((cluster) => snapshots || !can(cluster, 'snapshot'));
      },
      'clusters.pauseLeaseExpiry': (input) =>
        clusters.pauseLeaseExpiry(input.clusterId, input.isPaused),
      'clusters.pausedHolders': async (input) =>
        clusters.listPausedHolders(input.clusterId, input.lease),
      'clusters.createLocal': (input) => clusters.createLocal(input),
      'clusters.clone': (input) => local.clone(input),
      'engines.look': (input) => inspectEngine(input.path),
      'clusters.addRemote': (input) => remote.add(input),
      'clusters.secure': ({ clusterId }) => local.setSecure(clusterId, true),
      'clusters.unsecure': ({ clusterId }) => local.setSecure(clusterId, false),
      'clusters.setDatabase': ({ clusterId, url }) => local.setDatabase(clusterId, url),
      'clusters.setClientHost': ({ clusterId, host }) => local.setClientHost(clusterId, host),
      'clusters.configure': (input) => local.configure(input),
      'clusters.reset': (input) => local.reset(input),
      'clusters.programs': (input) => connectedClients(nodes(input)),
      'clusters.rename': (input) =>
        clusters.rename(input.clusterId, input.name, input.requiresFreeName),
      'clusters.setReadOnly': (input) =>
        preferences.mark(input.clusterId, 'readOnly', input.readOnly),
      'clusters.setLook': ({ clusterId, ...appearance }) =>
        preferences.setAppearance(clusterId, appearance),
      'clusters.arrange': (input) => done(preferences.arrange(input.clusterIds)),
      'clusters.dismissReplacement': (input) => remote.dismissReplacement(input.clusterId),
      'clusters.retry': ({ clusterId }) => {
        clusters.connection(clusterId).retry();
        return {};
      },
      'clusters.guard': (input) => preferences.mark(input.clusterId, 'guarded', true),
      'clusters.setDistinct': (input) => preferences.setDistinct(input.clusterId, input.isDistinct),
      'clusters.setDistinctFrom': (input) => remote.setDistinctFrom(input.clusterId, input.others),
      'clusters.identify': ({ clusterId }) =>
        identifyAddresses(clusters.get(clusterId), clusters.all(), clusters.protectedElsewhere),
      'clusters.protected': () => listProtected(clusters.all()),
      'clusters.unguard': (input) => preferences.mark(input.clusterId, 'guarded', false),
      'clusters.remove': (input) => clusters.remove(input.clusterId, input.deleteData),
      'clusters.undoData': async ({ clusterId }) => ({
        operations: await clusters.data.countOperations(clusterId),
      }),
      'clusters.checkStorageIds': (input) => clusters.data.checkStorageIds(input.storageIds),
      'clusters.testEndpoints': (input) => remote.testEndpoints(input),
      'clusters.discover': async ({ domain, name }) => ({
        endpoints: await discover(domain, name),
      }),
      'secrets.keep': (input) => done(clusters.secrets.keep(input)),
      'secrets.unlock': (input) => done(startup.unlockSecrets(input.passphrase)),
      'ssh.hosts': () => sshHosts(),
      'ssh.answer': ({ id, text }) => {
        clusters.ssh.questions.answer(id, text);
        return {};
      },
      'kubernetes.contexts': async ({ kubeconfig }) =>
        (await kubernetes()).kubeContexts(kubeconfig),
      'kubernetes.find': async (input) => (await kubernetes()).findEtcd(input),
      'kubernetes.credentials': async (input) => (await kubernetes()).findCredentials(input),
      'profiles.get': (input) => remote.profile(input.clusterId),
      'profiles.export': ({ only }) => remote.export(only),
      'profiles.import': (input) => remote.import(input),
      'profiles.edit': (input) => remote.edit(input),
      'clusters.start': (input) => clusters.start(input.clusterId, input.otherPorts),
      'clusters.stop': (input) => clusters.stop(input.clusterId),
      'nodes.start': (input) => local.runNode(input.clusterId, input.node, 'startNode'),
      'nodes.stop': async (input) => {
        const supervisor = nodes(input);
        // On Windows, etcd can only be killed. If the hand-over fails, the others hold an election.
        if (process.platform === 'win32' && supervisor.definition.engine.kind === 'binary') {
          const { members } = await clusters.get(input.clusterId).equipped();
          await members.handOver(input.node).catch(() => {});
        }
        return done(supervisor.stopNode(input.node));
      },
      'nodes.kill': (input) => done(nodes(input).killNode(input.node)),
      'nodes.restart': (input) => local.runNode(input.clusterId, input.node, 'restartNode'),
      'nodes.pause': (input) => done(nodes(input).pauseNode(input.node)),
      'nodes.resume': async (input) => {
        nodes(input).resumeNode(input.node);
        return {};
      },
    },
    streams: {
      'clusters.follow': latest((_, sink) => clusters.follow((list) => sink.push(list))),
      'clusters.clientAccess': queue(sizeOfSmall, async ({ clusterId, node }, sink) => {
        const { narrowToMember, openClientAccess } = await import('./client-access.ts');
        const cluster = clusters.get(clusterId);
        const settings =
          node === undefined ? cluster.connectionSettings() : await narrowToMember(cluster, node);
        return openClientAccess(settings, sink);
      }),
      'secrets.follow': latest(({ passive }, sink) =>
        clusters.secrets.follow((state) => sink.push(state), passive),
      ),
      'kubernetes.plugins': latest((_, sink) =>
        pluginOutput.follow((running) => sink.push(running)),
      ),
      'ssh.questions': latest((_, sink) =>
        clusters.ssh.questions.follow((questions) => sink.push(questions)),
      ),
      'cluster.overview': latest(({ clusterId }, sink) =>
        clusters.connection(clusterId).follow((view) => sink.push(view)),
      ),
    },
  };
}

/** Loaded on first use, because most users never need it. */
const kubernetes = () => import('#remote/kubernetes/find.ts');
