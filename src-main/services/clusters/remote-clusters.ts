import type { CallOutput, CallParsed } from '#contract/calls.ts';
import type { EndpointTest, ImportedProfiles, ProfileView } from '#contract/clusters/profiles.ts';
import { productOf } from '#contract/clusters/store-address.ts';
import type { ClientSettings, ClusterSummary, ClusterTraits } from '#contract/clusters/summary.ts';
import { clustersMessage } from '#messages/clusters.ts';
import { storesMessage } from '#messages/stores.ts';
import { Access } from '#remote/access.ts';
import { failure } from '../shared/errors.ts';
import { schemaFile } from '../values/schema-store.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import { Cluster } from './cluster.ts';
import { type ClusterContext, operationsDir, removeCluster } from './cluster-context.ts';
import type { ClusterIds } from './cluster-ids.ts';
import type { Connection } from './cluster-set.ts';
import { clusterIdToSave, testEndpoints } from './connections/endpoint-test.ts';
import { isSameTarget, type RemoteProfile } from './connections/profiles.ts';
import { profilesAsFile, profilesFromFile } from './connections/profiles-file.ts';
import { StoreConnection } from './store-connection.ts';

/** Adds, edits, tests and removes connections to remote clusters. */
export class RemoteClusters {
  readonly #context: ClusterContext;
  readonly #clusterIds: ClusterIds;

  constructor(context: ClusterContext, clusterIds: ClusterIds) {
    this.#context = context;
    this.#clusterIds = clusterIds;
  }

  /** Opens the saved connections. */
  load(): void {
    for (const profile of this.#context.profiles.list()) this.#open(profile);
  }

  /** Resolves once all cluster IDs have been written to disk. */
  flush(): Promise<void> {
    return this.#clusterIds.written;
  }

  /** Throws InvalidArgument if the addresses belong to different clusters. */
  async add(input: CallParsed<'clusters.addRemote'>): Promise<ClusterSummary> {
    const { profiles, preferences, idLock } = this.#context;
    const { copyOf } = input;
    const settings = profiles.settingsOfNew(input, copyOf);
    const etcdId = await clusterIdToSave(input, settings, input.mayConflict);
    return idLock.take(async () => {
      if (input.requiresFreeName) this.#requireFreeName(input.name);
      const profile = await profiles.add(input, copyOf);
      this.#clusterIds.set(profile.id, etcdId);
      const { monitor } = this.#open(profile);
      if (copyOf !== undefined) {
        await preferences.copy(copyOf, profile.id, isSameTarget(profiles.get(copyOf), profile));
      }
      monitor.use().dispose();
      return monitor.summary();
    });
  }

  /** Throws NotFound, also for a local cluster. */
  profile(id: string): ProfileView {
    return this.#context.profiles.view(id);
  }

  /** Replaces the connection settings and reconnects. Open streams continue. Throws NotFound. */
  async edit(input: CallParsed<'profiles.edit'>): Promise<ClusterSummary> {
    const { clusters, profiles, idLock } = this.#context;
    const { clusterId, only, requiresFreeName, ...profile } = input;
    const cluster = clusters.connection(clusterId);
    // This throws for a local cluster, before any address is contacted.
    profiles.get(clusterId);
    if (productOf(input.endpoints[0] ?? '') !== cluster.description.product) {
      const hint = storesMessage('otherProductHint');
      throw failure('InvalidArgument', storesMessage('otherProduct'), hint);
    }
    const etcdId = await clusterIdToSave(input, profiles.settingsOf(input, clusterId));
    return idLock.take(async () => {
      if (requiresFreeName) this.#requireFreeName(profile.name, clusterId);
      const before = profiles.get(clusterId);
      const after = await profiles.edit(clusterId, profile, only);
      if (!isSameTarget(before, after) || input.etcdClusterId !== undefined) {
        this.#clusterIds.set(clusterId, etcdId);
      }
      cluster.replaceConnection(
        after.endpoints,
        profiles.settings(clusterId),
        this.#clusterIds.get(clusterId),
      );
      clusters.notify();
      return cluster.monitor.summary();
    });
  }

  rename(cluster: Connection, name: string, requiresFreeName: boolean): Promise<ClusterSummary> {
    const { clusters, profiles, idLock } = this.#context;
    return idLock.take(async () => {
      if (requiresFreeName) this.#requireFreeName(name, cluster.id);
      await profiles.rename(cluster.id, name);
      return clusters.changed(cluster);
    });
  }

  /** Throws NotFound. */
  setDistinctFrom(id: string, others: readonly string[]): Promise<ClusterSummary> {
    const { clusters, profiles, idLock } = this.#context;
    return idLock.take(async () => {
      await profiles.setDistinctFrom(
        id,
        others.map((other) => clusters.get(other).id),
      );
      return clusters.changed(clusters.get(id));
    });
  }

  dismissReplacement(id: string): ClusterSummary {
    const cluster = this.#context.clusters.get(id);
    this.#clusterIds.set(id, this.#clusterIds.get(id));
    return this.#context.clusters.changed(cluster);
  }

  remove(cluster: Connection): Promise<void> {
    return removeCluster(this.#context, cluster, async () => {
      await this.#context.profiles.remove(cluster.id);
      this.#clusterIds.set(cluster.id, undefined);
    });
  }

  /** Throws NotFound if `only` is not a remote cluster. */
  export(only?: string): CallOutput<'profiles.export'> {
    const saved = this.#context.profiles;
    const nameOf = (id: string) => this.#context.clusters.find(id)?.name ?? [];
    const profiles = (only === undefined ? saved.list() : [saved.get(only)]).map((profile) => {
      const { readOnly, guarded, color, group } = this.#context.preferences.of(profile.id);
      const distinctFrom = profile.distinctFrom?.flatMap(nameOf);
      return { ...profile, readOnly, guarded, distinctFrom, appearance: { color, group } };
    });
    return { text: profilesAsFile(profiles), count: profiles.length };
  }

  /** Validates the entire file before it adds any connection. Throws InvalidArgument. */
  import({ text, skipSaved = false }: CallParsed<'profiles.import'>): Promise<ImportedProfiles> {
    return this.#context.idLock.take(() => this.#import(text, skipSaved));
  }

  async #import(text: string, skipSaved: boolean): Promise<ImportedProfiles> {
    const { clusters, preferences, profiles: saved } = this.#context;
    const existing = clusters.connections();
    const taken = new Set(existing.flatMap(({ id, name }) => [id, name]));
    const parsed = profilesFromFile(text, taken, skipSaved ? saved.list() : []);
    const { profiles, incomplete, namesInFile, skipped } = parsed;
    saved.requireCapacity(profiles.length);
    for (const profile of profiles) saved.settingsOfNew(profile);
    const added: { id: string; name: string; distinctFrom: string[] }[] = [];
    for (const { readOnly, guarded, distinctFrom = [], appearance, ...profile } of profiles) {
      const { id, name } = this.#open(await saved.add(profile));
      added.push({ id, name, distinctFrom });
      // Both marks take effect in the tick in which the connection appears.
      await Promise.all([
        readOnly && preferences.mark(id, 'readOnly', true),
        guarded && preferences.mark(id, 'guarded', true),
        appearance && preferences.setAppearance(id, appearance),
      ]);
    }
    // A name refers to a connection of the same file if there is one, even if that has been renamed.
    const idOf = (name: string): string | [] => {
      const inFile = [
        ...added.filter((_, i) => namesInFile[i] === name),
        ...skipped.flatMap((one) => (one.nameInFile === name ? one.saved : [])),
      ];
      const [first, second] =
        inFile.length > 0 ? inFile : existing.filter((one) => one.name === name);
      return first !== undefined && second === undefined ? first.id : [];
    };
    const lost: string[] = [];
    for (const { id, name, distinctFrom } of added.filter((one) => one.distinctFrom.length > 0)) {
      const others = distinctFrom.flatMap(idOf);
      if (others.length < distinctFrom.length) lost.push(name);
      await saved.setDistinctFrom(id, others);
      clusters.changed(clusters.connection(id));
    }
    const names = added.map(({ name }) => name);
    return {
      names,
      incomplete,
      ...(lost.length > 0 ? { lostDistinctFrom: lost } : {}),
      ...(skipped.length > 0 ? { skipped: skipped.map((one) => one.saved.name) } : {}),
    };
  }

  async testEndpoints(input: CallParsed<'clusters.testEndpoints'>): Promise<EndpointTest[]> {
    const { profiles, times } = this.#context;
    const { clusterId, ...access } = input;
    const settings = profiles.settingsOf(access, clusterId);
    return testEndpoints(input.endpoints, settings, input.etcdClusterId, times.clock);
  }

  #requireFreeName(name: string, ownId?: string): void {
    const others = this.#context.clusters.connections().filter(({ id }) => id !== ownId);
    if (!others.some((one) => one.name === name || one.id === name)) return;
    const hint = clustersMessage('nameTakenHint');
    throw failure('AlreadyExists', clustersMessage('nameTaken', { name }), hint);
  }

  #open(profile: RemoteProfile): Connection {
    const { clusters, profiles, preferences, registry, times } = this.#context;
    const { id, endpoints } = profile;
    let { name } = profile;
    const traits = (): ClusterTraits => {
      // A view may still read the traits after the profile was removed.
      const current = profiles.list().find((p) => p.id === id);
      name = current?.name ?? name;
      return {
        name,
        engine: null,
        throwAway: false,
        ...(current === undefined ? {} : clientSettings(profiles.view(id))),
        ...preferences.of(id),
        ...this.#clusterIds.traits(id),
      };
    };
    const url = endpoints.find(productOf);
    if (url !== undefined) {
      const values = new ValueDecoder(schemaFile(registry.dataDir, id));
      const store = { id, url, settings: profiles.settings(id), traits };
      return clusters.add(new StoreConnection(store, values, times));
    }
    const saved = {
      clusterId: this.#clusterIds.get(id),
      onChange: (etcdId: bigint, previous?: bigint) => this.#clusterIds.set(id, etcdId, previous),
    };
    const remote = { id, endpoints, access: new Access(profiles.settings(id), times.clock), saved };
    const folder = this.#context.operationsDir ?? operationsDir(registry, id);
    return clusters.add(Cluster.remote(remote, traits, folder, times));
  }
}

function clientSettings({ tls, user, via }: ProfileView): Omit<ClientSettings, 'endpoints'> {
  return { tls: tls ?? undefined, user: user ?? undefined, via: via?.kind };
}
