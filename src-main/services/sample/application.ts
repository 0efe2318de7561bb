import { randomInt } from 'node:crypto';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { CodedError } from '#base/errors.ts';
import { SAMPLE_USER_AGENT } from '#base/etcd-release.ts';
import { seededRandom } from '#base/prng.ts';
import { Sequencer } from '#base/sequencer.ts';
import type { SamplePause, SampleRemoval, SampleStatus } from '#contract/sample/sample.ts';
import type { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { Poller } from '../shared/poller.ts';
import { CompanyActivity, TTL_SECONDS } from './activity.ts';
import { type Company, describeCompany } from './company.ts';
import { CompanyKeys, countDeleted, deleteUnchangedOp, grouped } from './company-keys.ts';
import { CompanyLeases } from './company-leases.ts';
import { HistoryLimit, MAX_REVISIONS } from './history-limit.ts';
import { createMarked, readMarker } from './marker.ts';

/** The interval between two writes. */
export const STEP_MS = 500;
/** The interval between the checks of the marker and the limits, and between the attempts of a paused application. */
export const CHECK_MS = 2_000;

/** The local cluster that the application uses. */
export interface SampleCluster {
  /** The app's connection. It creates and removes the keys, while the activity has a connection of its own. */
  etcd: EtcdConnection;
  access: Access;
  /** Returns the URLs of the nodes that are running. */
  endpoints(): string[];
  isServing(): boolean;
  isReadOnly(): Promise<boolean>;
  isNearlyFull(): boolean;
}

export interface SampleOptions {
  clock: Clock;
  onChange(): void;
  ttlSeconds?: number;
  maxRevisions?: number;
}

/** What a started application knows about its keys. */
interface Run {
  createRevision: number;
  history: HistoryLimit;
}

interface Client {
  etcd: EtcdConnection;
  access: Access;
  activity: CompanyActivity;
  /** The app's login when the client connected. A new login needs a new connection. */
  login: Access['tokens'];
  checkAtMs: number;
}

/**
 * The sample application of one local cluster. Between `start` and `stop` it runs whenever it is active, and pauses
 * while it cannot or must not write. Nothing is stored outside the cluster, so a killed app loses nothing.
 */
export class SampleApplication implements Disposable {
  readonly #cluster: SampleCluster;
  readonly #options: SampleOptions;
  /** Starts, stops and rounds never overlap. */
  readonly #queue = new Sequencer();
  readonly #poller: Poller;
  #polling: Disposable | null = null;
  #described: Company | null = null;
  #run: Run | null = null;
  #client: Client | null = null;
  #status: SampleStatus | null = null;
  #hasSearched = false;

  constructor(cluster: SampleCluster, options: SampleOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#poller = new Poller({
      read: () => this.#queue.take(() => this.#round()),
      intervalMs: () => (this.#status?.state === 'running' ? STEP_MS : CHECK_MS),
      clock: options.clock,
    });
  }

  /** Null if no sample is known to exist. */
  get status(): SampleStatus | null {
    return this.#status;
  }

  /** An inactive application sends no requests, and its leases expire. It continues when it is active again. */
  setActive(isActive: boolean): void {
    if (isActive) {
      this.#polling ??= this.#poller.follow(() => {});
      return;
    }
    this.#polling?.dispose();
    this.#polling = null;
    this.#disconnect();
  }

  /** Resolves once the keys exist. The leases follow within a moment. */
  async start(): Promise<void> {
    await this.#queue.take(async () => {
      const { etcd } = this.#cluster;
      const { keys } = this.#company;
      const { maxRevisions = MAX_REVISIONS } = this.#options;
      // If the start fails halfway, the next round finds the keys that it left.
      this.#hasSearched = false;
      const createRevision = await createMarked(etcd, keys);
      await new CompanyKeys(etcd, [createRevision]).writeHistory(keys);
      this.#disconnect();
      this.#run = { createRevision, history: new HistoryLimit(etcd, createRevision, maxRevisions) };
      this.#setStatus({ state: 'running' });
    });
    this.#poller.runSoon();
  }

  stop(): Promise<SampleRemoval> {
    return this.#queue.take(async () => {
      this.#disconnect();
      this.#run = null;
      try {
        const removal = await this.#remove();
        this.#setStatus(null);
        return removal;
      } catch (error) {
        if (this.#status !== null) this.#setStatus({ state: 'stopped' });
        throw error;
      }
    });
  }

  dispose(): void {
    this.setActive(false);
    this.#poller.dispose();
  }

  get #company(): Company {
    this.#described ??= describeCompany('small');
    return this.#described;
  }

  /** The marker is deleted together with the keys, so an interrupted removal can be repeated. */
  async #remove(): Promise<SampleRemoval> {
    const { etcd } = this.#cluster;
    const leases = new CompanyLeases(etcd, this.#company.holders);
    const { edited: kept, expiring } = await leases.countEdited();
    const leased = { removed: await leases.releaseAll(), kept, ...(expiring > 0 && { expiring }) };
    const { marker } = await readMarker(etcd);
    if (marker === null) return leased;
    const keys = new CompanyKeys(etcd, [marker.createRevision]);
    const { unedited, edited } = await keys.list(this.#company.keys);
    const deletions = [...unedited, marker].map(deleteUnchangedOp);
    const deleted = countDeleted((await etcd.txn({ success: grouped(deletions) })).responses);
    return {
      ...leased,
      removed: leased.removed + deleted,
      kept: leased.kept + edited.length + deletions.length - deleted,
    };
  }

  async #round(): Promise<void> {
    if (this.#run === null) return this.#search();
    try {
      const reason = await this.#work(this.#run);
      if (this.#run === null || this.#polling === null) return;
      this.#setStatus(reason === null ? { state: 'running' } : { state: 'paused', reason });
    } catch (error) {
      // Closing the connection of an inactive application fails the step that was running.
      if (this.#polling !== null) this.#setStatus({ state: 'paused', reason: pauseFor(error) });
    }
  }

  /** Searches once for the keys of an earlier run. If there are any, it continues to check that they still exist. */
  async #search(): Promise<void> {
    if ((this.#hasSearched && this.#status === null) || !this.#cluster.isServing()) return;
    try {
      const { marker } = await readMarker(this.#cluster.etcd);
      this.#setStatus(marker === null ? null : { state: 'stopped' });
      this.#hasSearched = true;
    } catch (error) {
      this.#hasSearched = pauseFor(error) === 'denied';
    }
  }

  /** Takes one step, or returns the reason why it may not. */
  async #work(run: Run): Promise<SamplePause | null> {
    const isReadOnly = await this.#cluster.isReadOnly();
    const endpoints = this.#cluster.endpoints();
    if (this.#polling === null) return null;
    if (isReadOnly || endpoints.length === 0) {
      this.#disconnect();
      return isReadOnly ? 'readOnly' : 'unavailable';
    }
    const client = await this.#connect(endpoints, run);
    const nowMs = this.#options.clock.nowMs();
    if (nowMs >= client.checkAtMs) {
      const { marker, revision } = await readMarker(this.#cluster.etcd);
      if (marker?.createRevision !== run.createRevision) return this.#abandon();
      if (this.#cluster.isNearlyFull()) return 'space';
      if (await run.history.isReachedAt(revision)) return 'history';
      client.checkAtMs = nowMs + CHECK_MS;
    }
    await client.activity.step();
    return null;
  }

  /** Ends a run whose marker has been deleted or replaced. The remaining keys now belong to the user. */
  async #abandon(): Promise<null> {
    this.#disconnect();
    await new CompanyLeases(this.#cluster.etcd, this.#company.holders).releaseAll();
    this.#run = null;
    this.#hasSearched = false;
    this.#setStatus(null);
    return null;
  }

  async #connect(endpoints: string[], { createRevision }: Run): Promise<Client> {
    const login = this.#cluster.access.tokens;
    if (this.#client?.login === login) {
      this.#client.etcd.setEndpoints(endpoints);
      return this.#client;
    }
    this.#disconnect();
    const { clock, ttlSeconds = TTL_SECONDS } = this.#options;
    const access = this.#cluster.access.asClient(SAMPLE_USER_AGENT);
    const etcd = new EtcdConnection(endpoints, { access });
    const activity = new CompanyActivity({
      etcd,
      company: this.#company,
      keys: new CompanyKeys(etcd, [createRevision]),
      clock,
      random: seededRandom(randomInt(2 ** 32)),
      ttlSeconds,
      hasIncidents: true,
    });
    const client = { etcd, access, activity, login, checkAtMs: Number.NEGATIVE_INFINITY };
    this.#client = client;
    try {
      await activity.open();
    } catch (error) {
      this.#disconnect();
      throw error;
    }
    return client;
  }

  #disconnect(): void {
    this.#client?.activity.dispose();
    this.#client?.etcd.dispose();
    this.#client?.access.dispose();
    this.#client = null;
  }

  #setStatus(status: SampleStatus | null): void {
    if (JSON.stringify(status) === JSON.stringify(this.#status)) return;
    this.#status = status;
    this.#options.onChange();
  }
}

function pauseFor(error: unknown): SamplePause {
  const code: unknown = error instanceof CodedError ? error.code : null;
  if (code === 'NoSpace') return 'space';
  return code === 'PermissionDenied' || code === 'Unauthenticated' ? 'denied' : 'unavailable';
}
