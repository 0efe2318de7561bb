import { idToHex } from '#base/bytes.ts';
import type { NamedProcess } from '#base/processes/connection-owners.ts';
import { RecentMap } from '#base/recent-map.ts';
import { Sequencer } from '#base/sequencer.ts';
import { isLockKey } from '#common/leases/lock-keys.ts';
import type { ClientRef, ClientView } from '#contract/clients/rows.ts';
import type { Caller, ClientsResponse, HeldLease, OpenWatch } from '#proto/raftdeck/recorder.ts';
import { builtInClient, hashedId, identify } from './identity.ts';
import type { RecordedRequest } from './recorded-request.ts';

/** A port may be reused by another process, so a connection that nothing has mentioned for this long is forgotten. */
const FORGET_CONNECTION_MS = 10_000;
const MAX_DISCONNECTED = 50;
const MAX_LEASE_HOLDERS = 50_000;
const RATE_WINDOW_SECONDS = 5;
/** A process that disconnects within this time is a run of a tool, and shares an entry with the tool's other runs. */
const BRIEF_RUN_MS = 10_000;

/** A caller as one node sees it. */
export interface ClientObservation {
  node: string;
  caller: Caller;
  /** Set if the node has found the caller's process. */
  process?: NamedProcess | undefined;
}

/** Returns the process of each caller, where it is known. */
export type FindProcesses = (
  observations: ClientObservation[],
) => Promise<(NamedProcess | undefined)[]>;

/** Keeps a slow search for processes from delaying anything. */
export interface LateNames {
  /** Resolves when the search does, or sooner. */
  wait(search: Promise<void>): Promise<unknown>;
  /** Called after provisional clients have got their final names. */
  onNamed(): void;
}

/** The latest response of a node to Recorder.Clients. */
export interface NodeClients extends ClientsResponse {
  node: string;
  /** Unix milliseconds. */
  atMs: number;
}

export interface Holdings {
  watches: (OpenWatch & { node: string })[];
  leases: (HeldLease & { node: string; sinceMs: number })[];
}

interface Client {
  ref: ClientRef;
  caller: Caller;
  /** The number of requests in each second of the rate's window. */
  counts: Map<number, number>;
  firstSeenMs: number;
  lastConnectedMs: number;
  /** False if all of its connections so far were provisional. It is not listed then, because its entry may vanish. */
  isFinal: boolean;
  /** The formerly provisional references of its early requests, which must follow `ref.runsId`. */
  copies: ClientRef[];
}

interface Connection {
  observation: ClientObservation;
  client: Client;
  /** Its requests keep this object, so a provisional one is changed in place when the process is found. */
  ref: ClientRef;
  seenMs: number;
  /** The wait for the search that includes it. */
  wait?: Promise<unknown>;
}

/** The two ends of a client's open connections. */
interface OpenConnections {
  addresses: Set<string>;
  nodes: Set<string>;
}

/** Groups the connections that the nodes report into clients. */
export class ClientDirectory {
  readonly #findProcesses: FindProcesses;
  readonly #nowMs: () => number;
  readonly #clients = new Map<string, Client>();
  readonly #connections = new Map<string, Connection>();
  readonly #lateNames: LateNames | undefined;
  /** The connections that arrive during a search share the next one. */
  readonly #searches = new Sequencer();
  readonly #unsearched: Connection[] = [];
  readonly #leaseHolders = new RecentMap<string, ClientRef>(MAX_LEASE_HOLDERS);
  #reports: NodeClients[] = [];

  /** Without `lateNames`, `learn` waits for the end of the search. */
  constructor(findProcesses: FindProcesses, nowMs: () => number, lateNames?: LateNames) {
    this.#findProcesses = findProcesses;
    this.#nowMs = nowMs;
    this.#lateNames = lateNames;
  }

  /**
   * Registers connections, and waits briefly for the processes of new ones. Call it before passing their callers to
   * another method. A connection whose process is found later has a provisional client until then.
   */
  async learn(observations: Iterable<ClientObservation>): Promise<void> {
    const connections = new Set<Connection>();
    for (const observation of observations) {
      if (observation.caller.address === '') continue;
      const connection = this.#connections.get(keyOf(observation)) ?? this.#connect(observation);
      connection.seenMs = this.#nowMs();
      connections.add(connection);
    }
    const fresh = [...connections].filter(({ ref, wait }) => ref.isProvisional && !wait);
    if (fresh.length > 0) {
      const search = this.#search(fresh);
      const wait = this.#lateNames?.wait(search) ?? search;
      for (const connection of fresh) connection.wait = wait;
    }
    await Promise.all(new Set([...connections].map(({ wait }) => wait)));
    for (const connection of connections) {
      // An update may have forgotten the connection meanwhile.
      connection.seenMs = this.#nowMs();
      this.#connections.set(keyOf(connection.observation), connection);
    }
  }

  /** Whether the process of some connection is still being looked up. */
  get isSearching(): boolean {
    return [...this.#connections.values()].some(({ ref }) => ref.isProvisional);
  }

  refOf(observation: ClientObservation): ClientRef | null {
    return this.#connections.get(keyOf(observation))?.ref ?? null;
  }

  /** Counts a request and returns its client. That of an expiry is the lease's holder. */
  attribute(request: RecordedRequest): ClientRef | null {
    const { method, caller, record } = request;
    if (record.kind === 'expiry')
      return this.#leaseHolders.get(request.summary.lease ?? '') ?? null;
    const connection = this.#connections.get(keyOf(request));
    if (connection === undefined) return null;
    const { client, ref } = connection;
    // A login itself is anonymous.
    if (caller.user !== '' || client.caller.user === '') client.caller = caller;
    const second = Math.floor(this.#nowMs() / 1_000);
    const { counts } = client;
    if (!counts.has(second)) {
      for (const old of counts.keys()) if (old < second - RATE_WINDOW_SECONDS) counts.delete(old);
    }
    counts.set(second, (counts.get(second) ?? 0) + 1);
    if (method === 'LeaseGrant' || method === 'LeaseKeepAlive') {
      const { lease, isFailure } = request.summary;
      if (lease !== null && !isFailure) this.#leaseHolders.set(lease, ref);
    }
    return ref;
  }

  /** Replaces the connections, watches and leases. */
  async update(reports: NodeClients[]): Promise<void> {
    await this.learn(reports.flatMap(listObservations));
    this.#reports = reports;
    for (const { id, node, caller } of [...this.#holdings().values()].flatMap(
      (one) => one.leases,
    )) {
      // Unlike the client's reference, the connection's gets a name that is found later.
      const ref = caller && this.refOf({ node, caller });
      if (ref) this.#leaseHolders.set(idToHex(id), ref);
    }
    this.#forgetOld();
    this.#markRuns();
  }

  /** Returns whether a client has a watch on exactly this key. */
  watchesKey({ id }: ClientRef, key: Uint8Array): boolean {
    return this.#reports.some(({ node, watches }) =>
      watches.some(
        ({ caller, rangeEnd, key: watched }) =>
          rangeEnd.length === 0 &&
          watched.equals(key) &&
          caller &&
          this.refOf({ node, caller })?.id === id,
      ),
    );
  }

  holdingsOf(id: string): Holdings | null {
    const client = this.#clients.get(id);
    return client === undefined ? null : (this.#holdings().get(client) ?? noHoldings());
  }

  /** Returns the client that last granted or renewed a lease. */
  holderOf(lease: string): ClientRef | null {
    return this.#leaseHolders.get(lease) ?? null;
  }

  /** `isLock` selects the locks among the keys that end in their lease's ID. */
  views(isRecording: boolean, isLock: (key: Buffer) => boolean = () => false): ClientView[] {
    const open = this.#openConnections();
    const holdings = this.#holdings();
    const listed = [...this.#clients.values()].filter(({ isFinal }) => isFinal);
    const views = listed.map((client): ClientView => {
      const { ref, caller } = client;
      const { watches, leases } = holdings.get(client) ?? noHoldings();
      const named = [caller, ...[...watches, ...leases].map((one) => one.caller)];
      const connections = open.get(client);
      return {
        ...ref,
        runs: [],
        addresses: [...(connections?.addresses ?? [caller.address])],
        nodes: [...(connections?.nodes ?? [])].sort(),
        user: named.find((one) => one?.user)?.user ?? '',
        library: caller.userAgent,
        isConnected: connections !== undefined,
        perSecond: isRecording ? this.#rateOf(client) : null,
        watches: watches.length,
        leases: leases.length,
        locks: leases.flatMap(lockKeysOf).filter(isLock).length,
      };
    });
    return withRunsJoined(views).sort((a, b) => Number(b.isConnected) - Number(a.isConnected));
  }

  #connect(observation: ClientObservation): Connection {
    const { caller, process } = observation;
    const client = this.#clientFor(caller, process);
    const isKnown = process !== undefined || builtInClient(caller) !== null;
    const ref: ClientRef = isKnown ? client.ref : { ...client.ref, isProvisional: true };
    // A request is an observation too, and must not be kept alive with its messages.
    const connection = { observation: { node: observation.node, caller }, client, ref, seenMs: 0 };
    client.isFinal ||= isKnown;
    this.#connections.set(keyOf(observation), connection);
    return connection;
  }

  #search(connections: readonly Connection[]): Promise<void> {
    for (const connection of connections) this.#unsearched.push(connection);
    return this.#searches.take(async () => {
      const batch = this.#unsearched.splice(0);
      if (batch.length === 0) return;
      const processes = await this.#findProcesses(batch.map(({ observation }) => observation));
      const provisional = new Set(batch.map(({ client }) => client));
      for (const [i, connection] of batch.entries()) this.#settle(connection, processes[i]);
      for (const { client } of this.#connections.values()) provisional.delete(client);
      for (const { ref, isFinal } of provisional) if (!isFinal) this.#clients.delete(ref.id);
      this.#lateNames?.onNamed();
    });
  }

  #settle(connection: Connection, process: NamedProcess | undefined): void {
    const { ref, observation } = connection;
    const client = this.#clientFor(observation.caller, process);
    client.isFinal = true;
    delete ref.isProvisional;
    Object.assign(ref, client.ref);
    if (process && this.#nowMs() - client.firstSeenMs < BRIEF_RUN_MS) client.copies.push(ref);
    connection.client = client;
    connection.ref = client.ref;
  }

  #clientFor(caller: Caller, process: NamedProcess | undefined): Client {
    const ref = identify(caller, process);
    const nowMs = this.#nowMs();
    const times = { firstSeenMs: nowMs, lastConnectedMs: nowMs };
    const state = { isFinal: false, copies: [] };
    return this.#clients.getOrInsertComputed(ref.id, () => ({
      ref,
      caller,
      counts: new Map(),
      ...times,
      ...state,
    }));
  }

  #markRuns(): void {
    const connected = this.#openConnections();
    const holdings = this.#holdings();
    for (const client of this.#clients.values()) {
      const { ref } = client;
      if (ref.pid === null) continue;
      if (connected.has(client)) client.lastConnectedMs = this.#nowMs();
      const isBrief = client.lastConnectedMs - client.firstSeenMs < BRIEF_RUN_MS;
      const isRun = isBrief && !connected.has(client) && !holdings.has(client);
      ref.runsId = isRun ? (ref.runsId ?? hashedId('r', ref.name)) : undefined;
      for (const copy of client.copies) copy.runsId = ref.runsId;
    }
  }

  #openConnections(): Map<Client, OpenConnections> {
    const open = new Set(
      this.#reports.flatMap(({ node, connections }) =>
        connections.map(({ address, userAgent }) => `${node}\n${address}\n${userAgent}`),
      ),
    );
    const byClient = new Map<Client, OpenConnections>();
    for (const [key, { client }] of this.#connections) {
      const [node = '', address = ''] = key.split('\n');
      // An HTTP connection is listed without a user agent.
      if (!open.has(key) && !open.has(`${node}\n${address}\n`)) continue;
      const { addresses, nodes } = byClient.getOrInsertComputed(client, () => ({
        addresses: new Set(),
        nodes: new Set(),
      }));
      addresses.add(address);
      nodes.add(node);
    }
    return byClient;
  }

  /** A lease that clients have used through several nodes belongs to the latest of them. */
  #holdings(): Map<Client, Holdings> {
    const all = new Map<Client, Holdings>();
    const of = (node: string, caller: Caller | undefined): Holdings => {
      const client = caller && this.#connections.get(keyOf({ node, caller }))?.client;
      if (client === undefined) return noHoldings();
      return all.getOrInsertComputed(client, noHoldings);
    };
    const latest = new Map<bigint, Holdings['leases'][0]>();
    for (const { node, atMs, watches, leases } of this.#reports) {
      for (const watch of watches) of(node, watch.caller).watches.push({ ...watch, node });
      for (const lease of leases) {
        const sinceMs = atMs - lease.ageMs;
        if (sinceMs < (latest.get(lease.id)?.sinceMs ?? 0)) continue;
        latest.set(lease.id, { ...lease, sinceMs, node });
      }
    }
    for (const lease of latest.values()) of(lease.node, lease.caller).leases.push(lease);
    return all;
  }

  /** The current second is incomplete, so it does not count. */
  #rateOf({ counts }: Client): number {
    const now = Math.floor(this.#nowMs() / 1_000);
    let sum = 0;
    for (const [second, count] of counts) {
      if (second >= now - RATE_WINDOW_SECONDS && second < now) sum += count;
    }
    return sum / RATE_WINDOW_SECONDS;
  }

  #forgetOld(): void {
    const connected = this.#openConnections();
    for (const [key, { client, seenMs }] of this.#connections) {
      const isIdleHttp = client.caller.isHttp && connected.has(client);
      if (this.#nowMs() - seenMs > FORGET_CONNECTION_MS && !isIdleHttp)
        this.#connections.delete(key);
    }
    const holdings = this.#holdings();
    const gone = [...this.#clients.values()].filter(
      (client) => !connected.has(client) && !holdings.has(client),
    );
    for (const { ref } of gone.slice(0, -MAX_DISCONNECTED)) this.#clients.delete(ref.id);
    // A client may have been dropped between its first request and the report of its connection.
    for (const client of connected.keys()) this.#clients.set(client.ref.id, client);
  }
}

export function lockKeysOf({ id, keys }: HeldLease): Buffer[] {
  return keys.filter((key) => isLockKey(key, idToHex(id)));
}

/** A connection without a user agent may belong to a monitor or a port scan, so it counts only after a request. */
function listObservations({
  node,
  connections,
  watches,
  leases,
}: NodeClients): ClientObservation[] {
  const holders = [...watches, ...leases].flatMap(({ caller }) => caller ?? []);
  const named = connections.filter(({ userAgent }) => userAgent !== '');
  return [...holders, ...named].map((caller) => ({ node, caller }));
}

function noHoldings(): Holdings {
  return { watches: [], leases: [] };
}

/** Replaces two or more brief runs of a program with one entry, in the place of the first. */
function withRunsJoined(views: ClientView[]): ClientView[] {
  return views.flatMap((view) => {
    const { runsId } = view;
    const runs = runsId === undefined ? [] : views.filter((one) => one.runsId === runsId);
    if (runsId === undefined || runs.length < 2) return view;
    if (view !== runs[0]) return [];
    const addresses = runs.flatMap((one) => one.addresses);
    return { ...view, id: runsId, pid: null, addresses, runs: runs.map(({ id }) => id) };
  });
}

/** The connections of a Unix socket have no address, so the user agent is all that distinguishes them. */
function keyOf({ node, caller }: ClientObservation): string {
  return `${node}\n${caller.address}\n${caller.userAgent}`;
}
