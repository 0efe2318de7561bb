import { type Clock, settlesWithin } from '#base/clock.ts';
import { combined, type Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { findConnectionOwners } from '#base/processes/connection-owners.ts';
import { Sequencer } from '#base/sequencer.ts';
import type {
  Author,
  ClientDetail,
  ClientList,
  ClientRef,
  KeyClients,
  RecordingState,
  RequestBatch,
} from '#contract/clients/rows.ts';
import type { StreamParsed } from '#contract/streams.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import type { LeaseUsers } from '../leases/lease-users.ts';
import type { ClusterMonitor } from '../overview/cluster-monitor.ts';
import type { StreamSink, StreamSource } from '../session/stream.ts';
import { Poller } from '../shared/poller.ts';
import { clientDetail } from './client-detail.ts';
import { ClientDirectory, type ClientObservation, type NodeClients } from './directory.ts';
import { isLoopback } from './identity.ts';
import { KnownLocks } from './known-locks.ts';
import { NodeCalls, type NodeSource } from './node-calls.ts';
import type { RecordedRequest } from './recorded-request.ts';
import { Recording } from './recording.ts';
import { RequestLog } from './request-log.ts';
import { RequestStream } from './request-stream.ts';

const REQUESTS_POLL_MS = 200;
const CLIENTS_POLL_MS = 1_000;
/** A request waits this long for its client's name, so that it appears within a second in any case. */
const NAME_WAIT_MS = 500;
const LIMITS = { timeoutMs: 3_000 };
const NO_KEY: Buffer = Buffer.alloc(0);

interface InspectorDeps {
  etcd: EtcdConnection;
  monitor: ClusterMonitor;
  /** True if the nodes run on this machine. */
  isLocal: boolean;
  clock: Clock;
  wallClockMs: () => number;
  findOwners?: typeof findConnectionOwners;
}

/** Lists the clients of a cluster's nodes, and records their requests while a stream asks for that. */
export class ClientInspector implements Disposable {
  readonly log = new RequestLog();
  readonly #deps: InspectorDeps;
  readonly #source: NodeSource;
  readonly #directory: ClientDirectory;
  readonly #knownLocks: KnownLocks;
  readonly #clientCalls: NodeCalls;
  readonly #reports = new Map<string, NodeClients>();
  readonly #clientPoller: Poller;
  readonly #requestPoller: Poller;
  readonly #onRequests = new Emitter<void>();
  readonly #onDispose = new Emitter<void>();
  /** Keeps the last requests of a recording in order with those of a round that is still running. */
  readonly #appends = new Sequencer();
  #hasMembers = false;
  #recording: Recording | null = null;
  /** The state of the current recording, or else the losses of the last. */
  #state: RecordingState = { nodes: [], dropped: 0, interruptions: 0 };
  /** The log has all earlier requests of the nodes that respond. */
  #completeUntilMs = 0;

  constructor(deps: InspectorDeps) {
    const { etcd, monitor, clock, findOwners = findConnectionOwners } = deps;
    this.#deps = deps;
    this.#source = {
      etcd,
      clock,
      nodes: () => {
        // Until then a remote cluster's nodes are only the given endpoints. A later gap in polling changes nothing.
        this.#hasMembers ||= monitor.isSurveyed() || deps.isLocal;
        return this.#hasMembers ? monitor.latest().nodes : [];
      },
      urlOf: (name) => monitor.urlOf(name),
    };
    this.#directory = new ClientDirectory(
      (observations) => findOwners(observations.map((one) => this.#portsOf(one))),
      () => clock.nowMs(),
      {
        wait: (search) => settlesWithin(NAME_WAIT_MS, search, clock),
        onNamed: () => this.#onRequests.emit(),
      },
    );
    this.#knownLocks = new KnownLocks(etcd);
    this.#clientCalls = new NodeCalls(this.#source);
    const poller = (read: () => Promise<void>, intervalMs: number) =>
      new Poller({ read, intervalMs, clock });
    this.#clientPoller = poller(() => this.#readClients(), CLIENTS_POLL_MS);
    this.#requestPoller = poller(() => this.#readRequests(), REQUESTS_POLL_MS);
  }

  follow(record: boolean, sink: StreamSink<ClientList>): StreamSource {
    const recording = record ? this.#record() : null;
    const clients = this.#followClients(() => {
      const list = this.#list();
      if (list !== null) sink.push(list);
    });
    return combined(clients, recording);
  }

  requests(input: StreamParsed<'clients.requests'>, sink: StreamSink<RequestBatch>): StreamSource {
    const stream = new RequestStream(this.log, input, sink);
    const recording = input.record ? this.#record() : null;
    // The first batch of a recording stream is the promise that later requests are recorded.
    const send = () => {
      if (!input.record || this.#recording?.state())
        stream.send(this.#state, this.#completeUntilMs);
    };
    const subscription = this.#onRequests.on(send);
    const removal = this.#onDispose.on(() => sink.end());
    if (!input.record) send();
    return {
      pause: () => {
        stream.isPaused = true;
      },
      resume: () => {
        stream.isPaused = false;
        send();
      },
      dispose: () => {
        subscription.dispose();
        removal.dispose();
        recording?.dispose();
      },
    };
  }

  followLeaseUsers(): LeaseUsers {
    let isLoaded = false;
    const rounds = this.#followClients(() => {
      isLoaded ||= this.#clientCalls.coverage() !== null;
    });
    return {
      isLoaded: () => isLoaded && !this.#directory.isSearching,
      clientOf: (lease) => this.#directory.holderOf(lease),
      watchesKey: (client, key) => this.#directory.watchesKey(client, key),
      dispose: () => rounds.dispose(),
    };
  }

  async detail(client: string): Promise<ClientDetail | null> {
    const holdings = this.#directory.holdingsOf(client);
    return holdings && clientDetail(this.#deps.etcd, holdings, (key) => this.#knownLocks.has(key));
  }

  async ofKey(key: Uint8Array, modRevision = 0): Promise<KeyClients> {
    if (!this.#hasMembers)
      await this.#deps.monitor.until(() => this.#source.nodes().length > 0, LIMITS.timeoutMs);
    const calls = new NodeCalls(this.#source);
    const observations: ClientObservation[] = [];
    await calls.round(async (node, url) => {
      const { watches } = await this.#deps.etcd.clients(url, Buffer.from(key), LIMITS);
      for (const { caller } of watches)
        if (caller !== undefined) observations.push({ node, caller });
    });
    await calls.settled();
    await this.#directory.learn(observations);
    const refs = new Set(observations.map((one) => this.#directory.refOf(one)));
    const writer = this.log.authors.at(modRevision) ?? this.log.authors.writerOf(key);
    return {
      nodes: calls.coverage() ?? [],
      watchers: [...refs].filter((ref): ref is ClientRef => ref !== null && !ref.isOwn),
      isRecording: this.#recording !== null,
      writer: writer?.client ? { ...writer, client: writer.client } : null,
    };
  }

  deleterOf(key: Uint8Array): Promise<Author | null> {
    return this.log.authors.deleterOf(key, (revision) =>
      this.#deps.etcd.range({ key: Buffer.from(key), revision, countOnly: true }, LIMITS).then(
        ({ count }) => count > 0,
        () => null,
      ),
    );
  }

  dispose(): void {
    this.#clientPoller.dispose();
    this.#requestPoller.dispose();
    this.#onDispose.emit();
  }

  /** Records until the result is disposed, and for as long as another caller does. */
  #record(): Disposable {
    this.#recording ??= new Recording(this.#source, this.#deps.wallClockMs);
    const recording = this.#recording;
    // An expiry is attributed through the leases that the nodes list.
    const clients = this.#followClients(() => {});
    const requests = this.#requestPoller.follow(() => {});
    return {
      dispose: () => {
        clients.dispose();
        requests.dispose();
        if (this.#requestPoller.hasListeners || this.#recording !== recording) return;
        this.#recording = null;
        this.#clientPoller.runSoon();
        void recording.stop().then((last) => this.#append(last));
      },
    };
  }

  #followClients(onRound: () => void): Disposable {
    // The monitor provides the member list.
    let members = 0;
    const interest = this.#deps.monitor.follow(() => {
      const nodes = this.#source.nodes();
      if (members === 0 && nodes.length > 0) this.#clientPoller.runSoon();
      members = nodes.length;
    }, 'background');
    const rounds = this.#clientPoller.follow(onRound);
    return combined(interest, rounds);
  }

  async #readRequests(): Promise<void> {
    const recording = this.#recording;
    if (recording === null) return;
    const wasStarting = recording.state() === null;
    const { requests, untilMs } = await recording.read();
    if (wasStarting && recording.state() !== null) this.#clientPoller.runSoon();
    this.#state = recording.state() ?? this.#state;
    // The next read does not wait, so that the waits for names overlap.
    void this.#append(requests, untilMs);
  }

  #append(requests: RecordedRequest[], untilMs = 0): Promise<void> {
    const learnt = this.#directory.learn(
      new Map(requests.map((one) => [one.caller, one])).values(),
    );
    return this.#appends.take(async () => {
      await learnt;
      for (const request of requests) {
        request.client = this.#directory.attribute(request);
        this.log.add(request);
      }
      this.#completeUntilMs = untilMs;
      this.#onRequests.emit();
    });
  }

  async #readClients(): Promise<void> {
    await this.#clientCalls.round(async (node, url) => {
      const response = await this.#deps.etcd.clients(url, NO_KEY, LIMITS);
      this.#reports.set(node, { ...response, node, atMs: this.#deps.wallClockMs() });
    });
    const nodes = this.#clientCalls.coverage();
    for (const name of nodes === null ? [] : this.#reports.keys()) {
      if (nodes?.find((one) => one.name === name)?.problem !== null) this.#reports.delete(name);
    }
    await this.#directory.update([...this.#reports.values()]);
  }

  #list(): ClientList | null {
    const covered = this.#clientCalls.coverage();
    if (covered === null) return null;
    const recorded = this.#recording?.state()?.nodes;
    const nodes = covered.map(({ name, problem }) => ({
      name,
      problem: problem ?? recorded?.find((one) => one.name === name)?.problem ?? null,
    }));
    const isRecording = recorded !== undefined;
    return {
      ...this.#state,
      nodes,
      isRecording,
      clients: this.#directory.views(isRecording, (key) => this.#knownLocks.has(key)),
      isPartial: [...this.#reports.values()].some(({ isPartial }) => isPartial),
    };
  }

  /** Returns port 0 for a client on another machine, whose port could match an unrelated local process. */
  #portsOf({ node, caller: { address } }: ClientObservation): {
    clientPort: number;
    serverPort: number;
  } {
    const portOf = (text: string) => Number(/:(\d+)\/?$/.exec(text)?.[1] ?? 0);
    const isHere = this.#deps.isLocal || isLoopback(address);
    const serverPort = portOf(this.#source.urlOf(node) ?? '');
    return { clientPort: isHere ? portOf(address) : 0, serverPort };
  }
}
