import type { AppInfo } from '../../contract/app/app.ts';
import type { NoteTopic } from '../../contract/notes/notes.ts';
import { discover } from '../../remote/discovery.ts';
import { sshHosts } from '../../remote/ssh/ssh-hosts.ts';
import type { ClustersService } from '../clusters/clusters.ts';
import { connectedPrograms } from '../clusters/connected-programs.ts';
import { lookAtEngine } from '../clusters/new-cluster.ts';
import { openExport, weighExport } from '../keys/bulk/key-export.ts';
import { historyBounds } from '../keys/history-bounds.ts';
import { keyDeletions, keyHistory } from '../keys/key-history.ts';
import { countFolders, keyLevel } from '../keys/key-level.ts';
import { listKeys } from '../keys/key-list.ts';
import { openSearch, weighSearch } from '../keys/key-search.ts';
import { keyTrash } from '../keys/key-trash.ts';
import { runTxn } from '../keys/key-txn.ts';
import { countKeys, deleteKeyRange, deleteKeys, getKey, putKey } from '../keys/keys.ts';
import { addSampleKeys } from '../keys/sample-keys.ts';
import { readerOf } from '../keys/stale-reads.ts';
import { weighLeaseChange } from '../leases/lease-feed.ts';
import { LogFollower, weighLogLines } from '../logs/logs.ts';
import type { NotesExperiments } from '../notes/experiments/service.ts';
import type { OwnNotes } from '../notes/own-notes.ts';
import { followReads } from '../raft/consistency.ts';
import type { ScenarioService } from '../raft/scenarios/service.ts';
import type { CallHandlers, Handlers, StreamHandlers } from '../session/dispatcher.ts';
import { openSnapshot, weighSnapshotItem } from '../storage/snapshot-download.ts';
import { openSpaceScan } from '../storage/space-scan.ts';
import { compactionEffect, compareHashes } from '../storage/storage-checks.ts';
import { removeRole, setRole } from '../users/role-changes.ts';
import { addUser, removeUser, setRoles } from '../users/user-changes.ts';
import { userTable } from '../users/users.ts';
import { openWatch, weighWatchItem } from '../watch/watch.ts';
import { about } from './about.ts';
import type { AppLog } from './app-log.ts';
import type { Commands } from './commands.ts';
import { collectDiagnostics } from './diagnostics.ts';
import { findNewer } from './new-version.ts';
import type { SettingsService } from './settings.ts';

export interface Services {
  info: AppInfo;
  settings: SettingsService;
  clusters: ClustersService;
  notes: () => Promise<NoteTopic[]>;
  scenarios: ScenarioService;
  ownNotes: OwnNotes;
  experiments: NotesExperiments;
  commands: Commands;
  log: AppLog;
  showFolder: () => void;
  showWindow: () => void;
}

/** Every name of the contract and who answers it. */
export function createHandlers(services: Services): Handlers {
  return { calls: callHandlers(services), streams: streamHandlers(services) };
}

function callHandlers(services: Services): CallHandlers {
  const { info, settings, clusters, notes, ownNotes, scenarios } = services;
  const etcd = (input: { clusterId: string }) => clusters.get(input.clusterId).etcd;
  const reader = (input: { clusterId: string }) => readerOf(clusters.get(input.clusterId));
  const ends = (input: { clusterId: string }) => clusters.get(input.clusterId).pageEnds;
  const leases = (input: { clusterId: string }) => clusters.get(input.clusterId).leases;
  const storage = (input: { clusterId: string }) => clusters.get(input.clusterId).storage;
  const members = (input: { clusterId: string }) => clusters.get(input.clusterId).members;
  const imports = (input: { clusterId: string }) => clusters.get(input.clusterId).bulk.imports;
  const nodes = (input: { clusterId: string }) => clusters.supervisor(input.clusterId);
  return {
    'app.info': () => info,
    'app.about': () => about(info.version),
    'app.newVersion': async () => {
      const releases = settings.get().tellNewVersion ? info.releases : null;
      return { found: releases === null ? null : await findNewer(releases, info.version) };
    },
    'app.showDataFolder': () => {
      services.showFolder();
      return {};
    },
    'app.showWindow': () => {
      services.showWindow();
      return {};
    },
    'app.viewBroke': (input) => {
      services.log.error('a view broke', input);
      return {};
    },
    'app.diagnostics': () =>
      collectDiagnostics({
        ...{ info, log: services.log, settings: settings.get() },
        clusters: clusters.all(),
        nowMs: Date.now(),
      }),
    'settings.get': () => settings.get(),
    'settings.set': (input) => settings.set(input),

    'clusters.list': () => clusters.list(),
    'clusters.createLocal': (input) => clusters.createLocal(input),
    'clusters.clone': (input) => clusters.clone(input),
    'engines.look': (input) => lookAtEngine(input.path),
    'clusters.addRemote': (input) => clusters.addRemote(input),
    'clusters.secure': ({ clusterId }) => clusters.setSecure(clusterId, true),
    'clusters.unsecure': ({ clusterId }) => clusters.setSecure(clusterId, false),
    'clusters.setDatabase': ({ clusterId, url }) => clusters.setDatabase(clusterId, url),
    'clusters.programs': ({ clusterId }) => connectedPrograms(clusters.supervisor(clusterId)),
    'clusters.rename': (input) => clusters.rename(input.clusterId, input.name),
    'clusters.setReadOnly': (input) => clusters.mark(input.clusterId, 'readOnly', input.readOnly),
    'clusters.setLook': ({ clusterId, ...look }) => clusters.setLook(clusterId, look),
    'clusters.arrange': (input) => done(clusters.arrange(input.clusterIds)),
    'clusters.dismissReplacement': (input) => clusters.dismissReplacement(input.clusterId),
    'clusters.guard': (input) => clusters.mark(input.clusterId, 'guarded', true),
    'clusters.unguard': (input) => clusters.mark(input.clusterId, 'guarded', false),
    'clusters.remove': (input) => done(clusters.remove(input.clusterId, input.deleteData)),
    'clusters.testEndpoints': (input) => clusters.testEndpoints(input),
    'clusters.discover': async ({ domain, name }) => ({ endpoints: await discover(domain, name) }),
    'secrets.keep': (input) => done(clusters.secrets.keep(input)),
    'secrets.unlock': (input) => done(clusters.unlockSecrets(input.passphrase)),
    'ssh.hosts': () => sshHosts(),
    'ssh.answer': ({ id, text }) => {
      clusters.ssh.questions.answer(id, text);
      return {};
    },
    'kubernetes.contexts': async ({ kubeconfig }) => (await kubernetes()).kubeContexts(kubeconfig),
    'kubernetes.find': async (input) => (await kubernetes()).findEtcd(input),
    'kubernetes.credentials': async (input) => (await kubernetes()).findCredentials(input),
    'profiles.get': (input) => clusters.profile(input.clusterId),
    'profiles.export': () => clusters.exportProfiles(),
    'profiles.import': (input) => clusters.importProfiles(input.text),
    'profiles.edit': (input) => clusters.editProfile(input),
    'clusters.start': (input) => done(clusters.start(input.clusterId, input.otherPorts)),
    'clusters.stop': (input) => done(clusters.stop(input.clusterId)),

    'nodes.start': (input) => done(nodes(input).startNode(input.node)),
    'nodes.stop': (input) => done(nodes(input).stopNode(input.node)),
    'nodes.kill': (input) => done(nodes(input).killNode(input.node)),
    'nodes.restart': (input) => done(nodes(input).restartNode(input.node)),
    'nodes.pause': async (input) => {
      nodes(input).pauseNode(input.node);
      return {};
    },
    'nodes.resume': async (input) => {
      nodes(input).resumeNode(input.node);
      return {};
    },

    'faults.set': (input) => done(clusters.get(input.clusterId).raft.setFaults(input)),
    'faults.heal': (input) => done(clusters.get(input.clusterId).raft.healAll()),

    'keys.list': (input, context) => listKeys(reader(input), input, context, ends(input)),
    'keys.trash': (input, context) => keyTrash(etcd(input), input, context),
    'keys.bounds': (input, context) =>
      historyBounds(etcd(input), storage(input).compactRevision, context, input.prefix),
    'keys.importOpen': (input, { sessionEnded }) => ({
      id: imports(input).open(input.format, sessionEnded),
    }),
    'keys.importChunk': (input) => done(imports(input).add(input.id, input.bytes)),
    'keys.importClose': (input) => done(imports(input).close(input.id)),
    'keys.bulkCancel': (input) => {
      clusters.get(input.clusterId).bulk.cancel(input.id);
      return {};
    },
    'keys.putAway': (input) => done(clusters.get(input.clusterId).bulk.putAway(input.id)),
    'keys.txn': (input, context) => runTxn(etcd(input), input, context),
    'keys.level': (input, context) => keyLevel(reader(input), input, context),
    'keys.countFolders': (input, context) => countFolders(reader(input), input, context),
    'keys.count': (input, context) => countKeys(reader(input), input, context, ends(input)),
    'keys.get': (input, context) => getKey(reader(input), input, context),
    // A write under way is not cancelled: nobody would know whether it happened.
    'keys.addSamples': (input) => addSampleKeys(etcd(input)),
    'keys.put': (input) => putKey(etcd(input), input, {}),
    'keys.delete': (input) => deleteKeys(etcd(input), input, {}),
    'keys.deleteRange': (input) => deleteKeyRange(etcd(input), input, {}),
    'keys.history': (input, context) => keyHistory(reader(input), input, context),
    'keys.deletions': (input, context) => keyDeletions(etcd(input), input, context),

    'logs.older': (input) => nodes(input).logs(input.node).older(input.beforeSeq, input.limit),
    'leases.grant': (input) => leases(input).grant(input),
    'leases.revoke': (input) => leases(input).revoke(input),
    'leases.renew': (input) => leases(input).renew(input),
    'leases.keepAlive': (input) => leases(input).keepAlive(input),
    'leases.keys': (input) => leases(input).keys(input),
    'leases.ttl': (input) => leases(input).ttl(input),
    'leases.choices': (input) => leases(input).choices(),
    'leases.look': (input) => leases(input).look(input),

    'members.list': (input) => members(input).list(),
    'members.add': (input) => members(input).add(input),
    'members.promote': (input) => members(input).promote(input),
    'members.update': (input) => members(input).update(input),
    'members.remove': (input) => members(input).remove(input),
    'members.moveLeader': (input) => members(input).moveLeader(input),

    'storage.compact': (input) => storage(input).compact(input),
    'storage.defragment': (input) => storage(input).defragment(input),
    'storage.setAutoCompaction': (input) => done(storage(input).setAutoCompaction(input)),
    'storage.disarm': (input) => storage(input).disarm(input),
    'storage.compactionEffect': (input, context) =>
      compactionEffect(etcd(input), clusters.get(input.clusterId).storage, input, context),
    'storage.timeline': (input) => storage(input).timeline(),
    'storage.samples': (input) => storage(input).samples.after(input.afterMs),
    'storage.hashes': (input, context) => compareHashes(clusters.get(input.clusterId), context),

    'database.samples': ({ clusterId, afterMs }) =>
      clusters.get(clusterId).database.samplesAfter(afterMs),

    'users.table': ({ clusterId }) => {
      const { etcd: connection, user } = clusters.get(clusterId);
      return userTable(connection, user);
    },
    'users.logIn': ({ clusterId, ...user }) => done(clusters.logins.logIn(clusterId, user)),
    'users.certificate': ({ clusterId, name }) => clusters.logins.certificate(clusterId, name),
    'users.goOnAsRoot': ({ clusterId }) => done(clusters.logins.goOnAsRoot(clusterId)),
    'users.add': (input) => done(addUser(etcd(input), input)),
    'users.setPassword': ({ clusterId, ...user }) =>
      done(clusters.logins.setPassword(clusterId, user)),
    'users.setRoles': (input) => done(setRoles(etcd(input), input)),
    'users.remove': (input) =>
      done(removeUser(etcd(input), input.name, clusters.get(input.clusterId).user)),
    'users.setRole': (input) => done(setRole(etcd(input), input)),
    'users.removeRole': (input) => done(removeRole(etcd(input), input.name)),
    'users.enable': ({ clusterId, password, expectOff }) =>
      done(clusters.logins.enableAccess(clusterId, password, expectOff)),
    'users.disable': ({ clusterId }) => done(clusters.logins.disableAccess(clusterId)),

    'notes.list': () => notes(),
    'notes.own': () => ownNotes.list(),
    'notes.setOwn': (input) => ownNotes.set(input),

    'scenarios.list': () => scenarios.list(),
  };
}

function streamHandlers({ clusters, scenarios, experiments, commands }: Services): StreamHandlers {
  return {
    'app.commands': { mode: 'queue', open: (_, sink) => commands.follow(sink) },
    'clusters.follow': {
      mode: 'latest',
      open: (_, sink) => clusters.follow((list) => sink.push(list)),
    },
    'secrets.follow': {
      mode: 'latest',
      open: ({ passive }, sink) => clusters.secrets.follow((state) => sink.push(state), passive),
    },
    'ssh.questions': {
      mode: 'latest',
      open: (_, sink) => clusters.ssh.questions.follow((questions) => sink.push(questions)),
    },
    'cluster.overview': {
      mode: 'latest',
      open: ({ clusterId }, sink) => clusters.get(clusterId).follow((view) => sink.push(view)),
    },
    'watch.open': {
      mode: 'queue',
      weigh: weighWatchItem,
      open: (input, sink) => {
        const cluster = clusters.get(input.clusterId);
        return openWatch(cluster.etcd, input, sink, (endpoint) => cluster.nodeName(endpoint));
      },
    },
    'leases.follow': {
      mode: 'queue',
      weigh: weighLeaseChange,
      open: ({ clusterId, read }, sink) => clusters.get(clusterId).leases.follow(sink, read),
    },
    'leases.count': {
      mode: 'latest',
      open: ({ clusterId }, sink) => clusters.get(clusterId).leases.count(sink),
    },
    'leases.orphans': {
      mode: 'latest',
      open: ({ clusterId }, sink) => clusters.get(clusterId).leases.orphans(sink),
    },
    'database.follow': {
      mode: 'latest',
      open: ({ clusterId }, sink) => clusters.get(clusterId).database.follow(sink),
    },
    'raft.follow': {
      mode: 'latest',
      open: ({ clusterId }, sink) => clusters.get(clusterId).raft.follow(sink),
    },
    'scenarios.play': {
      mode: 'latest',
      open: ({ clusterId, ...play }, sink) => scenarios.play(clusters.get(clusterId), play, sink),
    },
    'consistency.follow': {
      mode: 'latest',
      open: ({ clusterId, key }, sink) => followReads(clusters.get(clusterId), key, sink),
    },
    'storage.follow': {
      mode: 'latest',
      open: ({ clusterId }, sink) => clusters.get(clusterId).storage.follow(sink),
    },
    'storage.space': {
      mode: 'latest',
      open: ({ clusterId, prefix }, sink) =>
        openSpaceScan(readerOf(clusters.get(clusterId)), prefix, sink),
    },
    'keys.search': {
      mode: 'queue',
      weigh: weighSearch,
      open: ({ clusterId, ...search }, sink) =>
        openSearch(readerOf(clusters.get(clusterId)), search, sink),
    },
    'keys.export': {
      mode: 'queue',
      weigh: weighExport,
      open: ({ clusterId, ...input }, sink) =>
        openExport(readerOf(clusters.get(clusterId)), input, sink),
    },
    'keys.importCheck': {
      mode: 'latest',
      open: ({ clusterId, ...input }, sink) =>
        clusters.get(clusterId).bulk.checkImport(input, sink),
    },
    'keys.importRun': {
      mode: 'latest',
      open: ({ clusterId, ...input }, sink) => clusters.get(clusterId).bulk.runImport(input, sink),
    },
    'keys.bulkCheck': {
      mode: 'latest',
      open: ({ clusterId, ...input }, sink) => clusters.get(clusterId).bulk.check(input, sink),
    },
    'keys.bulkRun': {
      mode: 'latest',
      open: ({ clusterId, ...input }, sink) => clusters.get(clusterId).bulk.run(input, sink),
    },
    'keys.bulkUndo': {
      mode: 'latest',
      open: ({ clusterId, ...input }, sink) => clusters.get(clusterId).bulk.undo(input, sink),
    },
    'keys.goOn': {
      mode: 'latest',
      open: ({ clusterId, ...input }, sink) => clusters.get(clusterId).bulk.goOn(input, sink),
    },
    'keys.operations': {
      mode: 'latest',
      open: ({ clusterId }, sink) => clusters.get(clusterId).bulk.follow(sink),
    },
    'keys.leftAlone': {
      mode: 'queue',
      weigh: (page) => ({ count: page.length, bytes: 0 }),
      open: ({ clusterId, id }, sink) => clusters.get(clusterId).bulk.leftAlone(id, sink),
    },
    'storage.snapshot': {
      mode: 'queue',
      weigh: weighSnapshotItem,
      open: ({ clusterId, node }, sink) => openSnapshot(clusters.get(clusterId), node, sink),
    },
    'logs.follow': {
      mode: 'queue',
      weigh: weighLogLines,
      open: ({ clusterId, tail }, sink) =>
        new LogFollower(clusters.supervisor(clusterId), tail, sink),
    },
    'notes.try': { mode: 'queue', open: (input, sink) => experiments.open(input, sink) },
  };
}

/** Loaded for those who have it. */
const kubernetes = () => import('../../remote/kubernetes/find.ts');

async function done(work: Promise<void>): Promise<Record<string, never>> {
  await work;
  return {};
}
