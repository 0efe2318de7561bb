import { systemClock } from '#base/clock.ts';
import { type Disposable, scoped } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import { quorumOf } from '#common/members/quorum.ts';
import type { EndpointTest } from '#contract/clusters/profiles.ts';
import type { StoreAddress } from '#contract/clusters/store-address.ts';
import type { ClusterHealth, ClusterSummary, ClusterTraits } from '#contract/clusters/summary.ts';
import { NO_DIAGNOSIS } from '#contract/diagnosis/findings.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import type { AccessSettings } from '#remote/access.ts';
import { LoginGate } from '#remote/connect/login-gate.ts';
import { parseEndpoint } from '#remote/endpoint.ts';
import { Backoff } from '#remote/retry-policy.ts';
import type { KeyStore } from '#remote/stores/key-store.ts';
import { StoreOpener } from '#remote/stores/open-store.ts';
import { parseStoreAddress } from '#remote/stores/parse-address.ts';
import { StoreKeys } from '../keys/store-keys.ts';
import { Attention } from '../overview/attention.ts';
import { type Interest, LISTED_POLL_MS } from '../overview/poll-schedule.ts';
import { MAX_POLL_GAP_MS } from '../overview/status-times.ts';
import { etcdOnly } from '../session/protection.ts';
import { Poller } from '../shared/poller.ts';
import type { ValueDecoder } from '../values/value-decoder.ts';
import type { Times } from './cluster.ts';
import { checkPath, EndpointFailure } from './connections/endpoint-path.ts';

/** The interval of the probes, and a shorter one while a view waits for an unreachable store. */
const PROBE_MS = { usual: 5_000, waiting: 1_000 } as const;

interface StoreProfile {
  id: string;
  url: string;
  settings: AccessSettings;
  traits: () => ClusterTraits;
}

/** A read-only connection to ZooKeeper or Consul. It has keys and a health, and none of etcd's other features. */
export class StoreConnection implements Disposable {
  readonly id: string;
  readonly kind = 'remote';
  readonly times: Times;
  readonly values: ValueDecoder;
  readonly storeKeys: StoreKeys;
  /** The part of ClusterMonitor that the cluster list uses. */
  readonly monitor = {
    summary: (): ClusterSummary => this.description,
    poke: (): void => this.#changes.emit(),
    follow: (listener: (overview: ClusterOverview) => void, interest?: Interest): Disposable =>
      this.follow(listener, interest),
    check: (): boolean => this.#check(),
    use: (): Disposable => this.#use(),
  };
  readonly #traits: () => ClusterTraits;
  readonly #changes = new Emitter<void>();
  readonly #poller: Poller;
  readonly #unused: Backoff;
  readonly #attention: Attention;
  /** On the wall clock. Null until the first probe is wanted, which a follower of the cluster list does not cause. */
  #probedAtMs: number | null = null;
  #logins: LoginGate;
  #views = 0;
  #address: StoreAddress;
  #opener: StoreOpener;
  #health: ClusterHealth = 'starting';

  constructor({ id, url, settings, traits }: StoreProfile, values: ValueDecoder, times: Times) {
    const { clock } = times;
    this.id = id;
    this.times = times;
    this.values = values;
    this.#traits = traits;
    this.#address = parseStoreAddress(url);
    this.#opener = new StoreOpener(this.#address, settings);
    const open = () => this.keyStore();
    this.storeKeys = new StoreKeys(open, () => clock.nowMs(), this.monitor.poke);
    this.#unused = new Backoff('unused', { nowMs: times.wallClockMs });
    this.#attention = new Attention(clock);
    this.#logins = new LoginGate(clock);
    const intervalMs = () =>
      PROBE_MS[this.#views > 0 && this.#health === 'unreachable' ? 'waiting' : 'usual'];
    this.#poller = new Poller({ read: () => this.#probe(), intervalMs, clock });
  }

  get name(): string {
    return this.#traits().name;
  }

  get description(): ClusterSummary {
    const traits = this.#traits();
    const { product, url, servers } = this.#address;
    const { missing } = this.#opener.access;
    const { unreadable } = this.storeKeys;
    return {
      id: this.id,
      kind: this.kind,
      ...traits,
      product,
      endpoints: [url],
      nodeCount: servers.length,
      upCount: this.#health === 'healthy' ? 1 : 0,
      unseenCount: 0,
      isMemberListKnown: false,
      health: this.#health,
      alarms: [],
      skipsTlsVerification: traits.tls?.skipVerify === true,
      ...(missing === null ? {} : { missingKey: missing }),
      ...(unreadable === undefined ? {} : { unreadable }),
    };
  }

  keyStore(): Promise<KeyStore> {
    return this.#opener.open();
  }

  /** Returns the error for a feature that only etcd has. */
  unsupported(): Error {
    return etcdOnly(this.name, this.#address.product);
  }

  /** Sends an overview without members, and probes the store while there are followers. */
  follow(listener: (overview: ClusterOverview) => void, interest: Interest = 'full'): Disposable {
    const views = interest === 'full' ? 1 : 0;
    this.#views += views;
    const send = (): void =>
      listener({
        cluster: this.description,
        atMs: this.times.wallClockMs(),
        nodes: [],
        events: [],
        clusterIdHex: null,
        revision: null,
        leader: null,
        term: null,
        leaderSinceMs: null,
        isLeaderSinceExact: false,
        noLeaderSinceMs: null,
        quorum: 0,
        voting: quorumOf([]),
        diagnosis: NO_DIAGNOSIS,
      });
    const subscriptions = [this.#changes.on(send), this.#poller.follow(send)];
    send();
    return {
      dispose: () => {
        if (subscriptions.length > 0) this.#views -= views;
        for (const subscription of subscriptions.splice(0)) subscription.dispose();
      },
    };
  }

  replaceConnection([url = '']: readonly string[], settings: AccessSettings): void {
    this.#address = parseStoreAddress(url);
    this.replaceCredentials(settings);
  }

  replaceCredentials(settings: AccessSettings): void {
    this.#opener.dispose();
    this.#opener = new StoreOpener(this.#address, settings);
    this.#health = 'starting';
    this.#logins = new LoginGate(this.times.clock);
    this.storeKeys.clear();
    this.wake();
  }

  /** Probes the store immediately. */
  wake(): void {
    this.#unused.reset();
    this.#probedAtMs = Number.NEGATIVE_INFINITY;
    this.#poller.runSoon();
  }

  /** Like `wake`, and also repeats a rejected login, because the user has asked for it. */
  retry(): void {
    this.#logins.allowRetry();
    this.#opener.access.allowRetry();
    this.wake();
  }

  dispose(): void {
    this.#poller.dispose();
    this.#opener.dispose();
  }

  #check(): boolean {
    const isDue = this.#probedAtMs === null || this.#unused.failures > 0;
    if (isDue) this.wake();
    return isDue;
  }

  #use(): Disposable {
    const wakes = !this.#attention.isUsed && this.#sinceProbeMs() > MAX_POLL_GAP_MS;
    const usage = this.#attention.use();
    if (wakes && this.#poller.hasListeners) {
      this.#health = 'starting';
      this.#changes.emit();
      this.wake();
    }
    return usage;
  }

  #sinceProbeMs(): number {
    return Math.abs(this.times.wallClockMs() - (this.#probedAtMs ?? Number.NEGATIVE_INFINITY));
  }

  #isProbeDue(): boolean {
    if (this.#views > 0) return true;
    if (this.#unused.failures > 0) return this.#unused.leftMs === 0;
    if (this.#attention.isUsed) return true;
    return this.#probedAtMs !== null && this.#sinceProbeMs() >= LISTED_POLL_MS;
  }

  async #probe(): Promise<void> {
    if (!this.#isProbeDue()) return;
    this.#probedAtMs = this.times.wallClockMs();
    const opener = this.#opener;
    const health = await this.#logins
      .run(() => probe(opener))
      .then(
        () => 'healthy' as const,
        () => 'unreachable' as const,
      );
    if (opener !== this.#opener) return;
    const isStillUnreachable = health === 'unreachable' && this.#health === health;
    if (isStillUnreachable && this.#views === 0) this.#unused.fail();
    else this.#unused.reset();
    this.#health = health;
  }
}

async function probe(opener: StoreOpener): Promise<string | null> {
  return (await (await opener.open()).probe(new AbortController().signal)).version;
}

/** Tests a ZooKeeper or Consul address, and reports the step that fails. */
export async function testStore(url: string, settings: AccessSettings): Promise<EndpointTest> {
  const address = parseStoreAddress(url);
  using opener = scoped(new StoreOpener(address, settings));
  const blank = { endpoint: url, version: null, latencyMs: null, problem: null };
  try {
    await probe(opener);
    // The first probe included connection setup, so this one measures the round trip.
    const startedAtMs = systemClock.nowMs();
    const version = await probe(opener);
    const latencyMs = systemClock.nowMs() - startedAtMs;
    return { ...blank, ok: true, version, latencyMs, error: null, hint: null };
  } catch (error) {
    const coded = error instanceof CodedError ? error : null;
    const failed = { ...blank, ok: false, error: errorMessage(error), hint: coded?.hint ?? null };
    if (coded?.code === 'Unauthenticated' || coded?.code === 'PermissionDenied') {
      return { ...failed, problem: settings.user === undefined ? 'authRequired' : 'authFailed' };
    }
    const endpoint = parseEndpoint(
      `${address.isSecure ? 'https' : 'http'}://${address.servers[0]}`,
    );
    const found =
      coded?.code === 'NotFound'
        ? null
        : await checkPath(endpoint, opener.access).catch((cause: unknown) => cause);
    return { ...failed, problem: found instanceof EndpointFailure ? found.problem : 'other' };
  }
}
