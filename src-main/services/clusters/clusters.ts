import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Disposable } from '../../base/disposable.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/logger.ts';
import { Sequencer } from '../../base/sequencer.ts';
import type { Settings } from '../../contract/app/app.ts';
import type { CallOutput, CallParsed } from '../../contract/calls.ts';
import type {
  EndpointTest,
  ImportedProfiles,
  ProfileView,
} from '../../contract/clusters/profiles.ts';
import { reachAs } from '../../contract/clusters/reach.ts';
import type { ClusterSummary, ClusterTraits, Reach } from '../../contract/clusters/summary.ts';
import type { ContractError } from '../../contract/errors.ts';
import { Access } from '../../remote/access.ts';
import { Ssh } from '../../remote/ssh/ssh.ts';
import {
  ClusterSupervisor,
  type ClusterSupervisorOptions,
} from '../../supervisor/cluster-supervisor.ts';
import type { ClusterDefinition, Engine } from '../../supervisor/definition.ts';
import { restoreWithEtcd } from '../../supervisor/etcd-restore.ts';
import type { Launcher } from '../../supervisor/launcher.ts';
import { DEFAULT_NODES } from '../../supervisor/limits.ts';
import type { OrphanPolicy } from '../../supervisor/node-supervisor.ts';
import type { ClusterRegistry, CreateCluster } from '../../supervisor/registry.ts';
import type { ClusterMarks } from '../session/protection.ts';
import { failure, toContractError } from '../shared/errors.ts';
import { JsonFile } from '../shared/json-file.ts';
import { localCertificates } from '../shared/local-access.ts';
import { Signal } from '../shared/signal.ts';
import { Cluster, type Times } from './cluster.ts';
import { clearCopies, cloneOf, newCopy, saveSnapshot } from './cluster-clone.ts';
import { ClusterIds } from './cluster-ids.ts';
import { ClusterLogins } from './cluster-logins.ts';
import type { ClusterLook, ClusterLooks } from './cluster-looks.ts';
import { ClusterSecurity } from './cluster-security.ts';
import { followClusters } from './clusters-follow.ts';
import { changeDatabase, untilOnDatabase } from './database-cluster.ts';
import { clusterIdToSave, testEndpoints } from './endpoint-test.ts';
import { newCluster, type WantedCluster } from './new-cluster.ts';
import { type RemoteProfile, RemoteProfiles } from './profiles.ts';
import { profilesAsFile, profilesFromFile } from './profiles-file.ts';
import type { ProfileSecrets, SecretsOptions } from './secrets/profile-secrets.ts';
import { leaveTakenPorts, settlePorts } from './taken-ports.ts';

const RUNNING_FILE = 'running.json';

/** Local clusters that the user wants to run: they are started with the app. */
const runningSchema = z.object({ schemaVersion: z.literal(1), clusterIds: z.array(z.string()) });

interface Marks {
  readOnly: ClusterMarks;
  guarded: ClusterMarks;
}

export interface ClustersOptions extends SecretsOptions {
  registry: ClusterRegistry;
  logger: Logger;
  launcher?: Launcher;
  /** What new local clusters run; the bundled node if absent. */
  engine?: Engine;
  marks: Marks;
  looks: ClusterLooks;
  times: Times;
}

/**
 * All clusters that the app knows: local ones from the registry, remote ones by their profiles.
 */
export class ClustersService {
  readonly ssh: Ssh;
  readonly logins: ClusterLogins;
  readonly #security: ClusterSecurity;
  readonly #options: ClustersOptions;
  readonly #profiles: RemoteProfiles;
  readonly #clusterIds: ClusterIds;
  readonly #runningFile: JsonFile<z.infer<typeof runningSchema>>;
  readonly #clusters = new Map<string, Cluster>();
  readonly #wanted = new Set<string>();
  /** Clusters that did not start with the app. */
  readonly #startFailures = new Map<string, ContractError>();
  readonly #changes = new Signal<void>();
  /** From then on nothing is begun. */
  readonly #closing = new AbortController();
  /** Clusters that are being made or started; the app does not close before. */
  readonly #begun = new Set<Promise<unknown>>();
  /** The id of a deleted cluster is free with its folder: nobody may take it before all else of that one is gone. */
  readonly #ids = new Sequencer();

  private constructor(
    options: ClustersOptions,
    profiles: RemoteProfiles,
    clusterIds: ClusterIds,
    ssh: Ssh,
  ) {
    this.#clusterIds = clusterIds;
    this.#options = options;
    this.ssh = ssh;
    this.logins = new ClusterLogins(profiles, (id) => this.get(id));
    this.#security = new ClusterSecurity({
      logins: this.logins,
      get: (id) => this.get(id),
      start: (id) => this.#start(id),
      logger: options.logger,
    });
    this.#profiles = profiles;
    const { dataDir } = options.registry;
    const { logger } = options;
    this.#runningFile = new JsonFile(join(dataDir, RUNNING_FILE), runningSchema, logger);
  }

  /** Opens what is there and starts nothing; nodes of a killed app are taken over. */
  static async open(options: ClustersOptions): Promise<ClustersService> {
    const { registry, logger } = options;
    const ssh = new Ssh();
    const profiles = await RemoteProfiles.open(registry.dataDir, logger, { ...options, ssh });
    const clusterIds = await ClusterIds.open(registry.dataDir, logger);
    const service = new ClustersService(options, profiles, clusterIds, ssh);
    const { clusters, broken } = await options.registry.list();
    for (const { id, error } of broken) {
      options.logger.error('a local cluster cannot be opened', { id, error });
    }
    for (const definition of clusters) {
      try {
        if (definition.throwAway === true) await service.#throwAway(definition);
        else await service.#openLocal(definition);
      } catch (error) {
        const fields = { id: definition.id, error: errorMessage(error) };
        options.logger.error('a local cluster cannot be opened', fields);
      }
    }
    for (const profile of profiles.list()) service.#openRemote(profile);
    for (const id of (await service.#runningFile.read())?.clusterIds ?? []) {
      service.#wanted.add(id);
    }
    // A cluster that cannot be opened may need one of them.
    if (broken.length === 0) await service.#clearCopies();
    return service;
  }

  /** Throws NotFound. */
  get(id: string): Cluster {
    const cluster = this.#clusters.get(id);
    if (cluster === undefined) throw failure('NotFound', `there is no cluster ${id}`);
    return cluster;
  }

  /** Throws NotFound, Unsupported for a remote cluster. */
  supervisor(id: string): ClusterSupervisor {
    const { supervisor, name } = this.get(id);
    if (supervisor !== null) return supervisor;
    throw failure('Unsupported', `${name} is a remote cluster: its nodes are not run by this app`);
  }

  get secrets(): ProfileSecrets {
    return this.#profiles.secrets;
  }

  /** Throws Unauthenticated; else clusters that were shut for want of them open. */
  async unlockSecrets(passphrase: string): Promise<void> {
    await this.secrets.unlock(passphrase);
    for (const { id } of this.all()) this.logins.enter(id);
    // Their nodes may have waited for the password of a database.
    for (const id of [...this.#startFailures.keys()]) {
      void this.#begin(() => this.#tryStart(id)).catch(() => {});
    }
    // Streams send at the end of a turn: whoever has the answer knows that no login is missing any more.
    await nextTurn();
  }

  all(): Cluster[] {
    return [...this.#clusters.values()];
  }

  list(): ClusterSummary[] {
    const list = [...this.#clusters.values()].map((cluster) => cluster.monitor.summary());
    return this.#options.looks.arranged(list);
  }

  /** The whole list, at once and whenever something in it changes. */
  follow(listener: (list: ClusterSummary[]) => void): Disposable {
    const source = { clusters: this.#clusters, changes: this.#changes, list: () => this.list() };
    return followClusters(source, listener);
  }

  /** `more` as a definition has it. */
  createLocal(
    input: CallParsed<'clusters.createLocal'>,
    more: Pick<CreateCluster, 'jsonGateway' | 'snapshotCount' | 'v2Api'> = {},
  ): Promise<ClusterSummary> {
    return this.#begin(async () => {
      const wanted = await newCluster(input, this.#options.engine);
      return this.#create({ ...wanted, ...more }, input.start);
    });
  }

  /** Throws NotFound, Unsupported for a remote cluster, Unavailable where its data cannot be had. */
  clone(input: CallParsed<'clusters.clone'>): Promise<ClusterSummary> {
    return this.#begin(async () => {
      const { definition } = this.supervisor(input.clusterId);
      const wanted = cloneOf(definition, input.name);
      if (!input.withData) return this.#create(wanted, true);
      const restoreFrom = newCopy(this.#options.registry.dataDir);
      await saveSnapshot(this.get(input.clusterId), restoreFrom);
      const cluster = await this.#create({ ...wanted, restoreFrom }, true);
      // The users come with the data.
      await this.logins.copy(input.clusterId, cluster.id);
      return cluster;
    });
  }

  /** Throws AbortError once the app closes. */
  async #begin<T>(work: () => Promise<T>): Promise<T> {
    this.#closing.signal.throwIfAborted();
    const begun = work();
    this.#begun.add(begun);
    try {
      return await begun;
    } finally {
      this.#begun.delete(begun);
      await this.#clearCopies();
    }
  }

  /** Of clusters that were cloned; not while another one may be on its way. */
  async #clearCopies(): Promise<void> {
    if (this.#begun.size > 0) return;
    const { registry, logger } = this.#options;
    const needed = this.all().map(({ supervisor }) => supervisor?.definition.restoreFrom);
    try {
      await clearCopies(registry.dataDir, needed);
    } catch (error) {
      logger.warn('the copy of a cloned cluster is still there', { error: errorMessage(error) });
    }
  }

  /** After a crash on the way the next start of the app goes on. */
  async #create(wanted: WantedCluster, isStarted: boolean): Promise<ClusterSummary> {
    const { registry } = this.#options;
    const definition = await this.#ids.take(() => registry.create(wanted));
    const { id } = definition;
    if (isStarted) await this.#want(id, true);
    try {
      await restoreWithEtcd(definition, registry.clusterDir(id), this.#closing.signal);
    } catch (error) {
      await this.#want(id, false);
      await registry.delete(id, { deleteData: true });
      throw error;
    }
    if (wanted.databasePassword !== undefined) {
      await this.#profiles.keepDatabasePassword(id, wanted.databasePassword);
    }
    const cluster = await this.#openLocal(definition);
    this.#changes.emit();
    if (isStarted) await this.start(id);
    if (isStarted && definition.engine.kind === 'database') await this.#untilOnDatabase(cluster);
    return cluster.monitor.summary();
  }

  /** One whose nodes cannot use their database would be of no use. */
  async #untilOnDatabase({ id }: Cluster): Promise<void> {
    try {
      await untilOnDatabase(this.supervisor(id));
    } catch (error) {
      await this.remove(id, true);
      throw error;
    }
  }

  /** Throws NotFound, Unsupported, InvalidArgument, FailedPrecondition. */
  setDatabase(id: string, url: string): Promise<ClusterSummary> {
    return this.#begin(async () => {
      const supervisor = this.supervisor(id);
      const runs = this.#wanted.has(id);
      await changeDatabase(supervisor, this.#profiles, url, runs);
      this.#changes.emit();
      return this.get(id).monitor.summary();
    });
  }

  /** Throws InvalidArgument if the addresses belong to different clusters. */
  async addRemote(input: CallParsed<'clusters.addRemote'>): Promise<ClusterSummary> {
    const etcdId = await clusterIdToSave(input, this.#profiles.settingsOf(input, undefined));
    const profile = await this.#profiles.add(input);
    this.#clusterIds.set(profile.id, etcdId);
    const cluster = this.#openRemote(profile);
    this.#changes.emit();
    return cluster.monitor.summary();
  }

  dismissReplacement(id: string): ClusterSummary {
    const { monitor } = this.get(id);
    this.#clusterIds.set(id, this.#clusterIds.get(id));
    monitor.poke();
    return monitor.summary();
  }

  /** Throws NotFound; a local cluster has none. */
  profile(id: string): ProfileView {
    return this.#profiles.view(id);
  }

  /** Reaches a remote cluster in another way; what follows it goes on. Throws NotFound. */
  async editProfile(input: CallParsed<'profiles.edit'>): Promise<ClusterSummary> {
    const { clusterId, ...profile } = input;
    const cluster = this.get(clusterId);
    const before = this.#profiles.get(clusterId);
    const etcdId = await clusterIdToSave(input, this.#profiles.settingsOf(input, clusterId));
    const { endpoints, via } = await this.#profiles.edit(clusterId, profile);
    // With the same route and one of the same addresses, the user still means the same cluster.
    const isSameTarget =
      isDeepStrictEqual(via, before.via) && endpoints.some((url) => before.endpoints.includes(url));
    if (!isSameTarget || input.etcdClusterId !== undefined) this.#clusterIds.set(clusterId, etcdId);
    cluster.reach(endpoints, this.#profiles.settings(clusterId), this.#clusterIds.get(clusterId));
    this.#changes.emit();
    return cluster.monitor.summary();
  }

  exportProfiles(): CallOutput<'profiles.export'> {
    const profiles = this.#profiles.list();
    return { text: profilesAsFile(profiles), count: profiles.length };
  }

  /** All of them or none. Throws InvalidArgument with what is wrong in the file. */
  async importProfiles(text: string): Promise<ImportedProfiles> {
    const names = new Set(this.list().map((cluster) => cluster.name));
    const { profiles, incomplete } = profilesFromFile(text, names);
    for (const profile of profiles) this.#openRemote(await this.#profiles.add(profile));
    this.#changes.emit();
    return { names: profiles.map((profile) => profile.name), incomplete };
  }

  async testEndpoints(input: CallParsed<'clusters.testEndpoints'>): Promise<EndpointTest[]> {
    const { clusterId, ...access } = input;
    const settings = this.#profiles.settingsOf(access, clusterId);
    return testEndpoints(input.endpoints, settings, input.etcdClusterId);
  }

  async rename(id: string, name: string): Promise<ClusterSummary> {
    const cluster = this.get(id);
    if (cluster.supervisor !== null) {
      const definition = await this.#options.registry.rename(id, name);
      cluster.supervisor.setName(definition.name);
    } else {
      await this.#profiles.rename(id, name);
      cluster.monitor.poke();
    }
    this.#changes.emit();
    return cluster.monitor.summary();
  }

  async mark(id: string, kind: keyof Marks, isMarked: boolean): Promise<ClusterSummary> {
    const cluster = this.get(id);
    await this.#options.marks[kind].set(id, isMarked);
    cluster.monitor.poke();
    this.#changes.emit();
    return cluster.monitor.summary();
  }

  async setLook(id: string, look: ClusterLook): Promise<ClusterSummary> {
    const cluster = this.get(id);
    await this.#options.looks.set(id, look);
    cluster.monitor.poke();
    this.#changes.emit();
    return cluster.monitor.summary();
  }

  async arrange(clusterIds: readonly string[]): Promise<void> {
    await this.#options.looks.arrange(clusterIds);
    this.#changes.emit();
  }

  /** null where there is no such cluster. */
  traits(id: string): ClusterTraits | null {
    return this.#clusters.get(id)?.traits ?? null;
  }

  async remove(id: string, deleteData: boolean): Promise<void> {
    const cluster = this.get(id);
    if (cluster.supervisor !== null) await this.#halt(id);
    await this.#ids.take(() => this.#forget(cluster, deleteData));
  }

  async #forget(cluster: Cluster, deleteData: boolean): Promise<void> {
    const { id } = cluster;
    // Another removal was first, and the id may be a new cluster's by now.
    if (this.#clusters.get(id) !== cluster) throw failure('NotFound', `there is no cluster ${id}`);
    if (cluster.supervisor !== null) {
      await this.#options.registry.delete(id, { deleteData });
      await this.#profiles.secrets.forget(id);
    } else {
      await this.#profiles.remove(id);
      this.#clusterIds.set(id, undefined);
    }
    this.#clusters.delete(id);
    this.#changes.emit();
    cluster.dispose();
    await this.#clearCopies();
    // The next cluster of this name begins without.
    await rm(this.#operationsDir(id), { recursive: true, force: true });
    await this.#options.marks.guarded.set(id, false);
    await this.#options.looks.set(id, { color: null, group: null });
  }

  /** TLS and access control of a local cluster. Throws NotFound, Unsupported, FailedPrecondition, Unavailable. */
  setSecure(id: string, isSecure: boolean): Promise<ClusterSummary> {
    return this.#begin(async () => {
      await this.#security.set(id, isSecure);
      this.#changes.emit();
      return this.get(id).monitor.summary();
    });
  }

  /** `otherPorts`: where another program has a node's, it gets free ones. */
  async start(id: string, otherPorts = false): Promise<void> {
    const hasMoved = otherPorts && (await leaveTakenPorts(this.get(id)));
    await this.#start(id);
    if (hasMoved) await settlePorts(this.get(id));
    if (this.supervisor(id).definition.securing === undefined) return;
    void this.#begin(() => this.#security.goOn(id)).catch(() => {});
  }

  async #start(id: string): Promise<void> {
    const supervisor = this.supervisor(id);
    this.#startFailures.delete(id);
    await this.#want(id, true);
    await supervisor.start();
    if (supervisor.definition.restoreFrom === undefined) return;
    const forgotten = supervisor.forgetSnapshot().catch((error: unknown) => {
      const fields = { cluster: id, error: errorMessage(error) };
      this.#options.logger.warn('the definition still names the snapshot', fields);
    });
    void forgotten.then(() => this.#clearCopies());
  }

  /** One that is to be thrown away is gone afterwards, with its data. */
  async stop(id: string): Promise<void> {
    if (this.supervisor(id).definition.throwAway === true) await this.remove(id, true);
    else await this.#halt(id);
  }

  async #halt(id: string): Promise<void> {
    const supervisor = this.supervisor(id);
    this.#startFailures.delete(id);
    await this.#want(id, false);
    await supervisor.stop();
  }

  /**
   * On the first run a cluster "dev" of three nodes; afterwards what ran when the app was closed,
   * unless all or none are wanted. Nodes that run already go on in any case.
   */
  startDefault(which: Settings['startClusters'] = 'lastRun'): Promise<void> {
    return this.#begin(() => this.#startDefault(which));
  }

  async #startDefault(which: Settings['startClusters']): Promise<void> {
    const { registry, engine } = this.#options;
    const { clusters, broken } = await registry.list();
    if (clusters.length + broken.length === 0) {
      const definition =
        engine === undefined
          ? await registry.createDefault()
          : await registry.create({ name: 'dev', nodes: DEFAULT_NODES, engine });
      if (definition !== null) {
        await this.#want(definition.id, true);
        await this.#openLocal(definition);
        this.#changes.emit();
      }
    }
    const locals = [...this.#clusters.values()].filter(({ kind }) => kind === 'local');
    for (const { id } of which === 'none' ? [] : locals) {
      if (which === 'lastRun' && !this.#wanted.has(id)) continue;
      await this.#tryStart(id);
    }
  }

  /** One cluster with a taken port must not keep the app from opening. */
  async #tryStart(id: string): Promise<void> {
    const { logger } = this.#options;
    try {
      await this.start(id);
    } catch (error) {
      if (this.#closing.signal.aborted) return;
      logger.error('a cluster did not start', { id, error: errorMessage(error) });
      this.#startFailures.set(id, toContractError(error, logger));
      this.get(id).monitor.poke();
      this.#changes.emit();
    }
  }

  /**
   * Stops the local nodes, or leaves them to whoever opens the data folder next, and lets go of
   * everything. What ran is started again next time.
   */
  async close(nodes: 'stop' | 'leave' = 'stop'): Promise<void> {
    this.#closing.abort();
    for (const cluster of this.all()) cluster.disconnect();
    this.ssh.dispose();
    // What was begun is cut short now, and taken back; or it is there, and closed with the others.
    await Promise.allSettled([...this.#begun, ...this.all().map(({ members }) => members.idle)]);
    const clusters = this.all();
    const stops = clusters.map(async ({ supervisor }) => {
      if (nodes === 'stop' || supervisor?.definition.throwAway === true) await supervisor?.stop();
    });
    const results = await Promise.allSettled(stops);
    for (const cluster of clusters) cluster.dispose();
    this.#clusters.clear();
    await this.#clusterIds.written;
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    for (const { supervisor } of clusters) {
      if (supervisor?.definition.throwAway !== true) continue;
      await this.#deleteThrowAway(supervisor.definition.id);
    }
  }

  /** What a killed app has left of it. */
  async #throwAway(definition: ClusterDefinition): Promise<void> {
    const supervisor = await this.#supervise(definition, 'stop');
    supervisor.dispose();
    await this.#deleteThrowAway(definition.id);
  }

  /** Its undo journals hold its values, so they are deleted with it. */
  async #deleteThrowAway(id: string): Promise<void> {
    await rm(this.#operationsDir(id), { recursive: true, force: true });
    await this.#options.registry.delete(id, { deleteData: true });
  }

  async #openLocal(definition: ClusterDefinition): Promise<Cluster> {
    const supervisor = await this.#supervise(definition, 'adopt');
    const traits = () => {
      const { id, name, engine, throwAway = false, securing } = supervisor.definition;
      const certificates = localCertificates(supervisor);
      const reach = reachAs(certificates, this.#profiles.localSettings(id).user?.name);
      const more = { ...reach, ...this.#marksOf(id), startFailure: this.#startFailures.get(id) };
      const databaseUrl = engine.kind === 'database' ? engine.url : undefined;
      return { name, engine: engine.kind, databaseUrl, throwAway, certificates, securing, ...more };
    };
    const { times } = this.#options;
    const cluster = Cluster.local(supervisor, traits, this.#operationsDir(definition.id), {
      ...times,
      access: this.#profiles.localSettings(definition.id),
    });
    this.#clusters.set(cluster.id, cluster);
    return cluster;
  }

  #operationsDir(id: string): string {
    return join(this.#options.registry.dataDir, 'operations', id);
  }

  #reachOf(id: string): Omit<Reach, 'endpoints'> {
    if (!this.#profiles.list().some((profile) => profile.id === id)) return {};
    const { tls, user, via } = this.#profiles.view(id);
    return { tls: tls ?? undefined, user: user ?? undefined, via: via?.kind };
  }

  #marksOf(id: string): Pick<ClusterTraits, 'readOnly' | 'guarded'> & ClusterLook {
    const { marks, looks } = this.#options;
    const { readOnly, guarded } = marks;
    return { readOnly: readOnly.has(id), guarded: guarded.has(id), ...looks.of(id) };
  }

  #supervise(definition: ClusterDefinition, orphans: OrphanPolicy): Promise<ClusterSupervisor> {
    const { registry, launcher, logger, times } = this.#options;
    const clusterDir = registry.clusterDir(definition.id);
    const end = this.#closing.signal;
    const options: ClusterSupervisorOptions = {
      ...{ definition, clusterDir, orphans, end, logger },
      databasePassword: () => this.#profiles.databasePassword(definition.id),
      ...times,
    };
    if (launcher !== undefined) options.launcher = launcher;
    return ClusterSupervisor.open(options);
  }

  #openRemote(profile: RemoteProfile): Cluster {
    const { id, endpoints } = profile;
    let { name } = profile;
    const traits = () => {
      // A view may still ask when the profile was removed.
      name = this.#profiles.list().find((p) => p.id === id)?.name ?? name;
      const more = { ...this.#reachOf(id), ...this.#marksOf(id), ...this.#clusterIds.traits(id) };
      return { name, engine: null, throwAway: false, ...more };
    };
    const access = new Access(this.#profiles.settings(id));
    const { times } = this.#options;
    const saved = {
      clusterId: this.#clusterIds.get(id),
      onChange: (etcdId: bigint, previous?: bigint) => this.#clusterIds.set(id, etcdId, previous),
    };
    const remote = { id, endpoints, access, saved };
    const cluster = Cluster.remote(remote, traits, this.#operationsDir(id), times);
    this.#clusters.set(cluster.id, cluster);
    return cluster;
  }

  async #want(id: string, isWanted: boolean): Promise<void> {
    if (isWanted) this.#wanted.add(id);
    else this.#wanted.delete(id);
    await this.#runningFile.write({ schemaVersion: 1, clusterIds: [...this.#wanted] });
  }
}
