import { join } from 'node:path';
import type { Clock } from '#base/clock.ts';
import { type Disposable, DisposableStore } from '#base/disposable.ts';
import { quotaUse } from '#common/storage/quota-warning.ts';
import { type ConnectionType, can } from '#contract/clusters/capabilities.ts';
import type { ClientSettings, ClusterKind, ClusterTraits } from '#contract/clusters/summary.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { ROOT } from '#contract/users/rights.ts';
import { Access, type AccessSettings } from '#remote/access.ts';
import { ClusterIdentity, type Survey } from '#remote/cluster-identity.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { ELECTION_WAIT_MS } from '#remote/election-wait.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { KINE_CLUSTER_ID } from '#remote/kine/kine.ts';
import { surveyAddresses } from '#remote/survey.ts';
import { isSecure } from '#supervisor/certificates.ts';
import type { ClusterSupervisor } from '#supervisor/cluster-supervisor.ts';
import { clientUrl } from '#supervisor/layout.ts';
import type { ArtifactRecording } from '../clients/artifact-recording.ts';
import { OwnNodes } from '../clients/own-nodes.ts';
import { ListCache } from '../history/net/list-cache.ts';
import { PreviewedKeys } from '../history/previewed-keys.ts';
import { RecentGrowth } from '../history/recent-growth.ts';
import { RevisionTimes } from '../history/revision-times.ts';
import { PageEnds } from '../keys/page-ends.ts';
import { hasV2Keys } from '../keys/v2-keys.ts';
import { StoreFinder } from '../kubernetes/store-finder.ts';
import { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { throttleWhenIdle } from '../overview/idle-throttle.ts';
import { LocalMembers, RemoteMembers } from '../overview/member-list.ts';
import { unsupported } from '../session/protection.ts';
import { localAccess } from '../shared/local-access.ts';
import { ClusterAccess } from '../users/access.ts';
import { schemaFile } from '../values/schema-store.ts';
import { ValueDecoder } from '../values/value-decoder.ts';
import type { ClusterTools, createTools } from './cluster-tools.ts';

export interface Times {
  clock: Clock;
  wallClockMs: () => number;
  /** Reads keys only on request. A damaged page crashes the etcd member that reads it, which a backup must not cause. */
  isOnDemand?: boolean;
}

/** The etcd cluster ID of a remote connection: the saved one, and a callback to save a new one. */
interface SavedId {
  clusterId: bigint | undefined;
  onChange: (clusterId: bigint, previous: bigint | undefined) => void;
}

/** The folder of a test cluster, and the TLS settings that it has provided. */
interface TestClusterRef {
  folder: string;
  settings: AccessSettings;
}

/** What an external client needs to use a connection. */
export interface ConnectionSettings extends Omit<ClientSettings, 'endpoints'> {
  endpoints: readonly string[];
  access: Access;
}

export type EquippedCluster = Cluster & ClusterTools;

interface ClusterAddress {
  id: string;
  endpoints: string[];
  access: Access;
  saved?: SavedId;
  test?: TestClusterRef;
}

/** One local, remote or test cluster or opened snapshot, with its connection and the services that work on it. */
export class Cluster implements Disposable {
  readonly id: string;
  readonly kind: ClusterKind;
  /** Local clusters only. */
  readonly supervisor: ClusterSupervisor | null;
  /** The folder that the nodes share; local and test clusters only. */
  readonly folder: string | null;
  readonly etcd: EtcdConnection;
  /** The current user and their permissions. */
  readonly access: ClusterAccess;
  readonly monitor: ClusterMonitor;
  /** Set for the snapshot of a failed test, where it takes the place of `clients`. */
  artifactRecording: ArtifactRecording | undefined;
  /** The clocks, for other services that work on this cluster. */
  readonly times: Times;
  readonly revisionTimes: RevisionTimes;
  readonly previewed: PreviewedKeys;
  readonly growth: RecentGrowth;
  readonly lists: ListCache;
  readonly values: ValueDecoder;
  readonly pageEnds = new PageEnds();
  readonly kubernetes: StoreFinder;
  #tools: ClusterTools | undefined;
  readonly #operationsDir: string;
  readonly #ownNodes: OwnNodes | undefined;
  readonly #traits: () => ClusterTraits;
  readonly #access: Access;
  readonly #test: TestClusterRef | undefined;
  readonly #identity: ClusterIdentity;
  /** The endpoints that the user entered. Those of a remote cluster can be edited. */
  #endpoints: string[];
  /** The last probe of the addresses, and the ID of another connection that it was made for. */
  #probe: { comparedId: bigint | undefined; survey: Promise<Survey> } | null = null;
  readonly #disposables = new DisposableStore();

  private constructor(
    identity: ClusterAddress & {
      traits: () => ClusterTraits;
      supervisor: ClusterSupervisor | null;
    },
    operationsDir: string,
    times: Times,
  ) {
    const { id, traits, endpoints, supervisor, access, saved, test } = identity;
    this.id = id;
    this.times = times;
    this.#operationsDir = operationsDir;
    // `operationsDir` is two levels below the data folder.
    this.values = new ValueDecoder(schemaFile(join(operationsDir, '..', '..'), id));
    const isSnapshot = traits().snapshot !== undefined;
    this.kind = supervisor !== null ? 'local' : test ? 'test' : isSnapshot ? 'snapshot' : 'remote';
    this.folder = supervisor?.clusterDir ?? test?.folder ?? null;
    this.#test = test;
    this.supervisor = supervisor;
    this.#access = this.#disposables.add(access);
    this.#endpoints = endpoints;
    this.#identity = new ClusterIdentity({
      addresses: () => (supervisor === null ? this.#endpoints : runningNodes(supervisor)),
      survey: (urls) => surveyAddresses(urls, access),
      isLocal: supervisor !== null,
      clusterId: saved?.clusterId,
      onChange: (clusterId, previous) => {
        saved?.onChange(clusterId, previous);
        if (previous !== undefined) this.#forgetFormerCluster();
      },
    });
    access.identity = this.#identity;
    this.#traits = () => ({
      ...traits(),
      ...this.#server(),
      ...this.#rejection(),
      ...this.#kubernetes(),
    });
    const onRevision = (revision: number) => this.monitor.noteRevision(revision);
    const options = { access, onRevision, electionWaitMs: ELECTION_WAIT_MS };
    this.etcd = this.#disposables.add(new EtcdConnection(endpoints, options));
    const name = () => this.user ?? this.certificateUser;
    const isCertificate = () => this.user === null;
    this.access = new ClusterAccess({ etcd: this.etcd, clock: times.clock, name, isCertificate });
    access.permissions = this.access;
    const members =
      supervisor === null
        ? new RemoteMembers(this.etcd, () => this.#endpoints, traits().clientHost)
        : new LocalMembers(supervisor, this.etcd);
    this.monitor = this.#disposables.add(
      new ClusterMonitor({
        id,
        kind: this.kind,
        traits: this.#traits,
        endpoints: () => supervisor?.definition.nodes.map(clientUrl) ?? this.#endpoints,
        access,
        members,
        hasAutoCompaction: () => supervisor?.definition.autoCompaction != null,
        comparisonFile: join(operationsDir, 'divergence.json'),
        ...times,
      }),
    );
    this.kubernetes = this.#disposables.add(new StoreFinder(this, times.clock, times.isOnDemand));
    const { monitor } = this;
    this.revisionTimes = this.#disposables.add(
      new RevisionTimes(
        join(operationsDir, 'revision-times.json'),
        times.wallClockMs,
        times.isOnDemand,
      ),
    );
    this.#disposables.add(
      monitor.observeRevisions((overview) => this.revisionTimes.observe(overview)),
    );
    this.lists = this.#disposables.add(new ListCache());
    this.previewed = this.#disposables.add(new PreviewedKeys());
    this.growth = new RecentGrowth(times.wallClockMs);
    this.#disposables.add(monitor.observeRevisions((overview) => this.growth.observe(overview)));
    this.#disposables.add(monitor.observe((overview) => this.#equipIfFull(overview)));
    if (this.kind === 'remote' && !times.isOnDemand) {
      this.#ownNodes = this.#disposables.add(new OwnNodes(this.etcd, monitor));
    }
    if (supervisor !== null) {
      const onChange = (): void => {
        access.dials.reset();
        this.monitor.poke();
      };
      this.#disposables.add(supervisor.onChange(onChange));
    }
  }

  /** `operationsDir` holds the journals of bulk operations. */
  static local(
    supervisor: ClusterSupervisor,
    traits: () => ClusterTraits,
    operationsDir: string,
    { access, ...times }: Times & { access: AccessSettings },
  ): Cluster {
    const { id, nodes } = supervisor.definition;
    const endpoints = nodes.map(clientUrl);
    const settings = { ...localAccess(supervisor), ...access };
    const identity = {
      id,
      traits,
      endpoints,
      supervisor,
      access: new Access(settings, times.clock),
    };
    return new Cluster(identity, operationsDir, times);
  }

  /** Also creates the entry of a test cluster, and that of a snapshot, whose traits describe the file. */
  static remote(
    profile: ClusterAddress,
    traits: () => ClusterTraits,
    operationsDir: string,
    times: Times,
  ): Cluster {
    const endpoints = profile.endpoints.map((endpoint) => parseEndpoint(endpoint).url);
    const identity = { ...profile, traits, endpoints, supervisor: null };
    return new Cluster(identity, operationsDir, times);
  }

  /** Returns this cluster with its tools, which are loaded and created on first use. */
  async equipped(): Promise<EquippedCluster> {
    return this.equipWith((await import('./cluster-tools.ts')).createTools);
  }

  /** Like `equipped`, for a caller that has already imported the tools. */
  equipWith(create: typeof createTools): EquippedCluster {
    this.#tools ??= create(this, {
      access: this.#access,
      identity: this.#identity,
      endpoints: this.supervisor?.definition.nodes.map(clientUrl) ?? this.#endpoints,
      operationsDir: this.#operationsDir,
      disposables: this.#disposables,
    });
    return Object.assign(this, this.#tools);
  }

  /** Resolves when no change of the members is running. */
  async membersIdle(): Promise<void> {
    await this.#tools?.members.idle;
  }

  /** Remote clusters only: replaces the endpoints, the credentials and the expected cluster ID, and reconnects. */
  replaceConnection(
    endpoints: readonly string[],
    settings: AccessSettings,
    clusterId?: bigint,
  ): void {
    if (clusterId !== this.#identity.clusterId) this.#forgetHistory();
    this.#identity.reset(clusterId);
    this.#probe = null;
    this.#endpoints = endpoints.map((endpoint) => parseEndpoint(endpoint).url);
    this.#access.replace(settings);
    this.#reconnect();
  }

  /** The etcd cluster ID that was last seen. */
  get etcdId(): bigint | undefined {
    return this.#identity.clusterId;
  }

  /**
   * Returns the last seen ID and those that the addresses report, because the saved ID is outdated after a restore.
   * A remote cluster is probed without a login, and never through a tunnel, which could prompt the user. The probe is
   * reused while `comparedId` stays the same, so that an unreachable cluster does not delay every write to another.
   */
  async possibleIds(comparedId?: bigint): Promise<bigint[]> {
    const { supervisor, etcdId } = this;
    if (supervisor !== null && etcdId !== undefined) return [etcdId];
    const isReused = comparedId !== undefined && this.#probe?.comparedId === comparedId;
    if (this.description.via === undefined && (supervisor !== null || !isReused)) {
      this.#probe = {
        comparedId,
        survey: surveyAddresses(this.connectionSettings().endpoints, this.#access),
      };
    }
    const reported = (await this.#probe?.survey)?.clusterIds.values() ?? [];
    return [...new Set([etcdId ?? 0n, ...reported])].filter((id) => id !== 0n);
  }

  /** Identifies each address over a new connection, and records a changed ID as a call to that address would. */
  async survey(timeoutMs?: number): Promise<Survey> {
    const survey = await surveyAddresses(
      this.connectionSettings().endpoints,
      this.#access,
      timeoutMs,
    );
    const named = [...survey.clusterIds].filter(([, id]) => id !== 0n);
    await Promise.allSettled(named.map(([url, id]) => this.#identity.admit(url, id)));
    return survey;
  }

  /** Reconnects after the machine has slept, because connections to other hosts may have died silently. */
  wake(): void {
    if (!can(this.description, 'processes')) this.#reconnect();
  }

  /** Dials and logs in immediately, even after a rejected login, because the user has asked for it. */
  retry(): void {
    this.#access.allowRetry();
    this.monitor.poke();
  }

  /** The logged-in user, or root for a local cluster with certificates; null if no user is known. */
  get user(): string | null {
    const named = this.supervisor !== null && isSecure(this.supervisor.definition) ? ROOT : null;
    return this.#access.tokens?.user ?? named;
  }

  /** The user that the client certificate names. Throws if the certificate cannot be read. */
  get certificateUser(): string | null {
    return this.#access.certificateUser;
  }

  connectionSettings(): ConnectionSettings {
    const { tls, via } = this.description;
    const endpoints = this.supervisor === null ? this.#endpoints : runningNodes(this.supervisor);
    return { endpoints, access: this.#access, tls, via };
  }

  /** Returns null if no address serves the v2 API. */
  async hasV2Keys(): Promise<boolean | null> {
    const found = await Promise.all(this.#endpoints.map((url) => hasV2Keys(url, this.#access)));
    return found.every((one) => one === null) ? null : found.includes(true);
  }

  /** Replaces the credentials and reconnects. A local or test cluster keeps its own certificates. */
  replaceCredentials(settings: AccessSettings): void {
    const own = this.supervisor === null ? this.#test?.settings : localAccess(this.supervisor);
    this.#access.replace({ ...own, ...settings });
    this.#reconnect();
  }

  /** Reconnects after the nodes of a local cluster have moved to other ports. */
  followNodes(): void {
    this.etcd.setEndpoints(this.supervisor?.definition.nodes.map(clientUrl) ?? []);
    this.#reconnect();
  }

  /** Returns the current URLs of the nodes in use: nodes may have been removed, or may have switched to TLS. */
  #currentNodeUrls({ definition }: ClusterSupervisor): string[] {
    const ports = new Set(this.etcd.endpoints.map((endpoint) => new URL(endpoint).port));
    return definition.nodes.filter((node) => ports.has(`${node.clientPort}`)).map(clientUrl);
  }

  #reconnect(): void {
    const { supervisor } = this;
    const endpoints = supervisor === null ? this.#endpoints : this.#currentNodeUrls(supervisor);
    this.#access.dials.reset();
    this.etcd.reconnect(endpoints);
    this.access.reset();
    this.#tools?.raft.reconnect(endpoints);
    this.kubernetes.expire();
    this.monitor.reconnect();
  }

  /** The storage's tool adds the quota warning and its evidence to the overview, which a command's status needs too. */
  #equipIfFull({ nodes }: ClusterOverview): void {
    if (this.#tools !== undefined || (quotaUse(nodes)?.level ?? 'normal') === 'normal') return;
    this.equipped().then(
      () => this.monitor.poke(),
      () => {},
    );
  }

  #forgetFormerCluster(): void {
    const { tokens } = this.#access;
    tokens?.drop(tokens.known());
    this.access.reset();
    this.kubernetes.expire();
    this.#forgetHistory();
    this.#tools?.clients.log.authors.clear();
    this.monitor.reconnect();
  }

  #forgetHistory(): void {
    this.#tools?.storage.forgetHistory();
    this.revisionTimes.expire();
    this.lists.dispose();
    this.#tools?.leases.forgetObservations();
  }

  #kubernetes(): Pick<ClusterTraits, 'kubernetes'> {
    // The monitor reads the traits before the finder exists.
    const kubernetes = (this.kubernetes as StoreFinder | undefined)?.store;
    return kubernetes === undefined ? {} : { kubernetes };
  }

  #server(): Pick<ClusterTraits, 'server' | 'hasOwnNodes'> {
    if (this.#ownNodes?.isDetected) return { hasOwnNodes: true };
    return this.#identity.clusterId === KINE_CLUSTER_ID ? { server: 'kine' } : {};
  }

  #rejection(): Pick<ClusterTraits, 'wrongCluster'> {
    const error = this.#identity.rejection;
    if (error === undefined) return {};
    return { wrongCluster: { code: error.code, message: error.message, hint: error.hint ?? '' } };
  }

  get name(): string {
    return this.#traits().name;
  }

  /** The traits together with the fields that determine the capabilities. */
  get description(): ClusterTraits & ConnectionType {
    return { ...this.#traits(), kind: this.kind, store: this.monitor.store };
  }

  /** Returns the supervisor of a cluster with the 'processes' capability. Throws Unsupported otherwise. */
  requireSupervisor(): ClusterSupervisor {
    if (this.supervisor === null) throw unsupported(this.name, 'processes');
    return this.supervisor;
  }

  /** Follows the overview for a view, and connects to every online member so that the next request is fast. */
  follow(listener: (overview: ClusterOverview) => void): Disposable {
    const send = throttleWhenIdle(listener, this.times.clock);
    this.#access.dials.reset();
    return this.monitor.follow((overview) => {
      const up = overview.nodes.filter(({ role }) => role !== 'down' && role !== 'unknown');
      this.etcd.connect(up.map(({ clientUrl }) => clientUrl));
      send(overview);
    });
  }

  /** Returns the display name of the member at an endpoint. */
  nodeName(endpoint: string): string {
    const node = this.monitor.overview().nodes.find((n) => n.clientUrl === endpoint);
    return node?.name ?? parseEndpoint(endpoint).address;
  }

  /** Closes all connections, because a server that stops gracefully would wait for them. */
  disconnect(): void {
    this.#disposables.dispose();
  }

  dispose(): void {
    this.disconnect();
    this.supervisor?.dispose();
  }
}

/** Another server may listen on the port of a stopped node, so only running nodes define a local cluster. */
function runningNodes(supervisor: ClusterSupervisor): string[] {
  return supervisor.snapshot().nodes.flatMap((node) => (node.pid === null ? [] : node.clientUrl));
}
