import type { Clock } from '../../base/clock.ts';
import { type Disposable, DisposableStore } from '../../base/disposable.ts';
import type { ClusterKind, ClusterTraits } from '../../contract/clusters/summary.ts';
import type { ClusterOverview } from '../../contract/overview/overview.ts';
import { ROOT } from '../../contract/users/rights.ts';
import { Access, type AccessSettings } from '../../remote/access.ts';
import { ClusterIdentity } from '../../remote/cluster-identity.ts';
import { EtcdConnection } from '../../remote/connection.ts';
import { ELECTION_WAIT_MS } from '../../remote/election-wait.ts';
import { parseEndpoint } from '../../remote/endpoint.ts';
import { surveyAddresses } from '../../remote/survey.ts';
import { isSecure } from '../../supervisor/certificates.ts';
import type { ClusterSupervisor } from '../../supervisor/cluster-supervisor.ts';
import { clientUrl } from '../../supervisor/layout.ts';
import { DatabaseInspector } from '../database/database.ts';
import { BulkOperations } from '../keys/bulk/bulk-operations.ts';
import { PageEnds } from '../keys/page-ends.ts';
import { LeaseInspector } from '../leases/leases.ts';
import { MemberAdmin } from '../members/member-admin.ts';
import { calmly } from '../overview/calm.ts';
import { ClusterMonitor } from '../overview/cluster-monitor.ts';
import { LocalMembers, RemoteMembers } from '../overview/member-list.ts';
import { RaftInspector } from '../raft/raft.ts';
import { localAccess } from '../shared/local-access.ts';
import { StorageInspector } from '../storage/storage.ts';

export interface Times {
  clock: Clock;
  wallClockMs: () => number;
}

/** The etcd cluster ID of a remote connection: the saved one, and a callback to save a new one. */
interface SavedId {
  clusterId: bigint | undefined;
  onChange: (clusterId: bigint, previous: bigint | undefined) => void;
}

/** One cluster that the app knows, with all that watches it. */
export class Cluster implements Disposable {
  readonly id: string;
  readonly kind: ClusterKind;
  /** Local clusters only. */
  readonly supervisor: ClusterSupervisor | null;
  readonly etcd: EtcdConnection;
  readonly monitor: ClusterMonitor;
  readonly leases: LeaseInspector;
  readonly storage: StorageInspector;
  readonly raft: RaftInspector;
  readonly database: DatabaseInspector;
  /** Clocks for whatever else looks at it. */
  readonly times: Times;
  readonly members: MemberAdmin;
  readonly bulk: BulkOperations;
  readonly pageEnds = new PageEnds();
  readonly #traits: () => ClusterTraits;
  readonly #access: Access;
  readonly #identity: ClusterIdentity;
  /** Those that the user gave; a remote cluster's can be changed. */
  #endpoints: string[];
  readonly #parts = new DisposableStore();

  private constructor(
    identity: {
      id: string;
      traits: () => ClusterTraits;
      endpoints: string[];
      supervisor: ClusterSupervisor | null;
      access: Access;
      saved?: SavedId;
    },
    operationsDir: string,
    times: Times,
  ) {
    const { id, traits, endpoints, supervisor, access, saved } = identity;
    this.id = id;
    this.times = times;
    this.kind = supervisor === null ? 'remote' : 'local';
    this.supervisor = supervisor;
    this.#access = this.#parts.add(access);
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
    this.#traits = () => ({ ...traits(), ...this.#rejection() });
    const onRevision = (revision: number) => this.monitor.learned(revision);
    const options = { access, onRevision, electionWaitMs: ELECTION_WAIT_MS };
    this.etcd = this.#parts.add(new EtcdConnection(endpoints, options));
    const members =
      supervisor === null
        ? new RemoteMembers(this.etcd, () => this.#endpoints)
        : new LocalMembers(supervisor, this.etcd);
    this.monitor = this.#parts.add(
      new ClusterMonitor({
        id,
        kind: this.kind,
        traits: this.#traits,
        endpoints: () => supervisor?.definition.nodes.map(clientUrl) ?? this.#endpoints,
        access,
        members,
        ...times,
      }),
    );
    this.leases = this.#parts.add(
      new LeaseInspector(this.etcd, times.clock, () => this.monitor.applied()),
    );
    this.storage = this.#parts.add(
      new StorageInspector({
        etcd: this.etcd,
        monitor: this.monitor,
        clock: times.clock,
        access,
        supervisor,
      }),
    );
    const { monitor } = this;
    this.raft = this.#parts.add(
      new RaftInspector({ endpoints, access, monitor, supervisor, ...times }),
    );
    this.database = this.#parts.add(new DatabaseInspector({ monitor, access, ...times }));
    this.members = this.#parts.add(
      new MemberAdmin({ etcd: this.etcd, monitor, supervisor, clock: times.clock }),
    );
    this.bulk = this.#parts.add(new BulkOperations(this.etcd, operationsDir));
    if (supervisor !== null) {
      this.#parts.add(supervisor.onChange(() => this.monitor.poke()));
    }
  }

  /** `operationsDir`: for what is done to many of its keys at once. */
  static local(
    supervisor: ClusterSupervisor,
    traits: () => ClusterTraits,
    operationsDir: string,
    { access, ...times }: Times & { access: AccessSettings },
  ): Cluster {
    const { id, nodes } = supervisor.definition;
    const endpoints = nodes.map(clientUrl);
    const settings = { ...localAccess(supervisor), ...access };
    const identity = { id, traits, endpoints, supervisor, access: new Access(settings) };
    return new Cluster(identity, operationsDir, times);
  }

  static remote(
    profile: { id: string; endpoints: string[]; access: Access; saved?: SavedId },
    traits: () => ClusterTraits,
    operationsDir: string,
    times: Times,
  ): Cluster {
    const endpoints = profile.endpoints.map((endpoint) => parseEndpoint(endpoint).url);
    const identity = { ...profile, traits, endpoints, supervisor: null };
    return new Cluster(identity, operationsDir, times);
  }

  /** Remote clusters only: replaces the endpoints, the credentials and the expected cluster ID, and reconnects. */
  reach(endpoints: readonly string[], settings: AccessSettings, clusterId?: bigint): void {
    if (clusterId !== this.#identity.clusterId) this.storage.forgetHistory();
    this.#identity.reset(clusterId);
    this.#endpoints = endpoints.map((endpoint) => parseEndpoint(endpoint).url);
    this.#access.replace(settings);
    this.#reconnect();
  }

  /** The machine slept: connections to elsewhere may have died without anybody noticing. */
  wake(): void {
    if (this.kind === 'remote') this.#reconnect();
  }

  /** Whom it has logged in as, or whom the certificate of a local cluster names; null: nobody that is known here. */
  get user(): string | null {
    const named = this.supervisor !== null && isSecure(this.supervisor.definition) ? ROOT : null;
    return this.#access.tokens?.user ?? named;
  }

  /** From now on let in like this; a local cluster has certificates of its own. */
  enter(settings: AccessSettings): void {
    const own = this.supervisor === null ? {} : localAccess(this.supervisor);
    this.#access.replace({ ...own, ...settings });
    this.#reconnect();
  }

  /** A local cluster whose nodes have other ports now. */
  followNodes(): void {
    this.etcd.setEndpoints(this.supervisor?.definition.nodes.map(clientUrl) ?? []);
    this.#reconnect();
  }

  /** A local cluster's members come and go, and may use TLS from now on. */
  #calledNodes({ definition }: ClusterSupervisor): string[] {
    const ports = new Set(this.etcd.endpoints.map((endpoint) => new URL(endpoint).port));
    return definition.nodes.filter((node) => ports.has(`${node.clientPort}`)).map(clientUrl);
  }

  #reconnect(): void {
    const { supervisor } = this;
    const endpoints = supervisor === null ? this.#endpoints : this.#calledNodes(supervisor);
    this.etcd.reconnect(endpoints);
    this.raft.reconnect(endpoints);
    this.monitor.reconnect();
  }

  #forgetFormerCluster(): void {
    const { tokens } = this.#access;
    tokens?.drop(tokens.known());
    this.storage.forgetHistory();
    this.monitor.reconnect();
  }

  #rejection(): Pick<ClusterTraits, 'wrongCluster'> {
    const error = this.#identity.rejection;
    if (error === undefined) return {};
    return { wrongCluster: { code: error.code, message: error.message, hint: error.hint ?? '' } };
  }

  get name(): string {
    return this.#traits().name;
  }

  get traits(): ClusterTraits {
    return this.#traits();
  }

  /** For whoever shows it: what is asked next finds connections to all members that are up. */
  follow(listener: (overview: ClusterOverview) => void): Disposable {
    const tell = calmly(listener, this.times.clock);
    return this.monitor.follow((overview) => {
      const up = overview.nodes.filter(({ role }) => role !== 'down' && role !== 'unknown');
      this.etcd.connect(up.map(({ clientUrl }) => clientUrl));
      tell(overview);
    });
  }

  /** The member behind an endpoint, as people know it. */
  nodeName(endpoint: string): string {
    const node = this.monitor.overview().nodes.find((n) => n.clientUrl === endpoint);
    return node?.name ?? parseEndpoint(endpoint).address;
  }

  /** Ends all connections: a server that stops gracefully would wait for them. */
  disconnect(): void {
    this.#parts.dispose();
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
