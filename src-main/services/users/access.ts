/** Determines who the user of a connection is and what that user may do, for passwords and certificates alike. */
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { KeyAccess } from '#common/users/key-access.ts';
import { contains, intersect, type Span, toSpan } from '#common/users/spans.ts';
import type { CurrentUser } from '#contract/users/users.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import {
  DEFAULT_PROBE_KEY,
  type Denial,
  type ProbePermissions,
} from '#remote/probe-permissions.ts';
import { isEnabled, isRoot, readPermissions } from './users.ts';

/** An administrator can change a role at any time, and etcd has no way to watch that. */
export const RESTRICTED_FOR_MS = 10_000;
/** The other results rarely change, and etcd logs every request for a name that it does not know. */
export const SETTLED_FOR_MS = 60_000;
/**
 * A denied request is repeated after this time even if the role is unchanged, because some denials depend on other
 * clients' keys. Before etcd 3.7, this includes the check that authentication is still enabled.
 */
export const DENIED_FOR_MS = 300_000;

export interface Principal {
  /**
   * - `unrestricted`: root, or authentication is disabled.
   * - `restricted`: a user without the root role.
   * - `unknownName`: authentication is enabled, and etcd has no user with the name of the certificate or login.
   * - `unknown`: the connection names no user, or the permissions cannot be read.
   */
  kind: 'unrestricted' | 'restricted' | 'unknownName' | 'unknown';
  /** Set for root and for a restricted user. */
  user: CurrentUser | null;
  /** Allows everything unless the user is restricted, so that etcd decides. */
  keys: KeyAccess;
}

/** A range in etcd's notation: an empty end means one key, and a zero byte means no end. */
export interface EtcdRange {
  key: Uint8Array;
  rangeEnd: Uint8Array;
}

export interface PermittedParts {
  /** Sorted and disjoint. Empty if nothing is permitted. */
  ranges: { key: Buffer; rangeEnd: Buffer }[];
  /** `ranges` holds only the requested range, because all of it is permitted or the permissions are unknown. */
  isComplete: boolean;
}

export interface AccessSources {
  etcd: EtcdConnection;
  clock: Clock;
  /** Returns the logged-in user or, without a login, the one that the client certificate names. May throw. */
  name(): string | null;
  /** Returns whether that name comes from a certificate. */
  isCertificate?(): boolean;
}

const UNKNOWN = principal('unknown', null);

/** Has no timer, and sends no request unless a caller needs the result and the connection names a user. */
export class ClusterAccess implements ProbePermissions {
  readonly #sources: AccessSources;
  readonly #changes = new Emitter<void>();
  #generation = 0;
  #last: { name: string; principal: Principal; atMs: number; enabledAtMs: number } | null = null;
  #pending: Promise<Principal> | null = null;
  #startedAtMs = Number.NEGATIVE_INFINITY;
  /** Numbers the reads, so that a slow one cannot replace a newer result or that of another login. */
  #newestRead = 0;
  readonly #probeDenial: Denial;

  constructor(sources: AccessSources) {
    this.#sources = sources;
    this.#probeDenial = this.denial();
  }

  /** Null if the connection names no user, or its certificate cannot be read. */
  get name(): string | null {
    try {
      return this.#sources.name();
    } catch {
      return null;
    }
  }

  /** The last result, however old. Sends no request. */
  get known(): Principal {
    return this.#last?.principal ?? UNKNOWN;
  }

  /** Increases whenever the user or the role may have changed. Only a read of the permissions notices a changed role. */
  get generation(): number {
    return this.#generation;
  }

  get probeKey(): Buffer | null {
    if (this.#probeDenial.isActive) return null;
    const [first] = this.known.keys.readSpans;
    return first === undefined ? DEFAULT_PROBE_KEY : Buffer.from(first.start);
  }

  get isUnknownName(): boolean {
    return this.known.kind === 'unknownName';
  }

  noteProbeDenied(): void {
    this.#probeDenial.note();
    void this.current();
  }

  /** Calls the listener whenever `generation` has increased. */
  onChange(listener: () => void): Disposable {
    return this.#changes.on(listener);
  }

  /** Returns a recent result, and never throws. Use `fresh` before refusing anything. */
  async current(): Promise<Principal> {
    if (this.#isRecent()) return this.known;
    const isUnrestricted = this.#last?.name === this.name && this.known.kind === 'unrestricted';
    const reading = (this.#pending ?? this.#read(false)).catch(() => UNKNOWN);
    // etcd still rejects what is no longer allowed, so such a caller need not wait.
    return isUnrestricted ? this.known : reading;
  }

  /** Reads the permissions now, and never throws. */
  fresh(): Promise<Principal> {
    return this.read().catch(() => UNKNOWN);
  }

  /** Like `fresh`, but throws if the permissions cannot be read. A poll repeats no request that was denied. */
  async read({ isPoll = false } = {}): Promise<Principal> {
    return isPoll && this.isUnknownName && this.#isRecent() ? this.known : this.#read(!isPoll);
  }

  /** Returns the parts of a range that the user may read. */
  async readable(range: EtcdRange): Promise<PermittedParts> {
    return permittedParts(range, (await this.current()).keys.readSpans);
  }

  /** Returns the parts of a range that the user may both read and write. */
  async writable(range: EtcdRange): Promise<PermittedParts> {
    return permittedParts(range, (await this.current()).keys.writeSpans);
  }

  /** While a denial is active, checking it keeps the permissions up to date. */
  denial(): Denial {
    const { clock } = this.#sources;
    let noted: { generation: number; atMs: number } | null = null;
    const isActive = (): boolean => {
      if (noted?.generation !== this.#generation) return false;
      if (clock.nowMs() - this.#startedAtMs >= RESTRICTED_FOR_MS) void this.current();
      return clock.nowMs() - noted.atMs < DENIED_FOR_MS;
    };
    return {
      note: () => {
        noted = { generation: this.#generation, atMs: clock.nowMs() };
        if (this.known.kind === 'unrestricted') this.expire();
      },
      get isActive() {
        return isActive();
      },
    };
  }

  /** Makes the next caller wait for a new read. Call it after a user or role was edited. */
  expire(): void {
    if (this.#last !== null) this.#last = { ...this.#last, name: '' };
    this.#pending = null;
    this.#startedAtMs = Number.NEGATIVE_INFINITY;
    this.#newestRead += 1;
  }

  /** Forgets the user. Call it after the credentials or the cluster were replaced. */
  reset(): void {
    this.expire();
    this.#last = null;
    this.#noteChange();
  }

  #isRecent(): boolean {
    const last = this.#last;
    if (last === null || last.name !== this.name) return false;
    const maxAgeMs = last.principal.kind === 'restricted' ? RESTRICTED_FOR_MS : SETTLED_FOR_MS;
    return this.#sources.clock.nowMs() - last.atMs < maxAgeMs;
  }

  async #read(isFull: boolean): Promise<Principal> {
    this.#startedAtMs = this.#sources.clock.nowMs();
    const name = this.#sources.name();
    if (name === null) return UNKNOWN;
    const pending = this.#query(name, isFull);
    this.#pending = pending;
    try {
      return await pending;
    } finally {
      if (this.#pending === pending) this.#pending = null;
    }
  }

  async #query(name: string, isFull: boolean): Promise<Principal> {
    const { etcd, clock } = this.#sources;
    const number = ++this.#newestRead;
    const atMs = clock.nowMs();
    const last = this.#last;
    const isStillEnabled =
      !isFull &&
      last?.name === name &&
      last.principal.kind !== 'unrestricted' &&
      atMs - last.enabledAtMs < DENIED_FOR_MS;
    let found = principal('unrestricted', null);
    if (isStillEnabled || (await isEnabled(etcd))) {
      const user = await readPermissions(etcd, name);
      found = principal(!user ? 'unknownName' : user.isRoot ? 'unrestricted' : 'restricted', user);
    }
    const isNew = () =>
      found.kind !== this.known.kind || !isDeepStrictEqual(found.user, this.known.user);
    // A gRPC proxy replaces the client's certificate with its own, which may be root's.
    const mayBeProxied = found.kind !== 'unrestricted' && this.#sources.isCertificate?.();
    if (mayBeProxied && isNew() && (await isRoot(etcd))) found = principal('unrestricted', null);
    if (number !== this.#newestRead) return found;
    const hasChanged = isNew();
    const enabledAtMs = isStillEnabled ? last.enabledAtMs : atMs;
    this.#last = { name, principal: found, atMs, enabledAtMs };
    if (hasChanged) this.#noteChange();
    return found;
  }

  #noteChange(): void {
    this.#generation += 1;
    this.#changes.emit();
  }
}

function principal(kind: Principal['kind'], user: CurrentUser | null): Principal {
  return { kind, user, keys: new KeyAccess(user) };
}

function permittedParts({ key, rangeEnd }: EtcdRange, spans: readonly Span[]): PermittedParts {
  const wanted = toSpan(key, rangeEnd);
  if (contains(spans, wanted)) {
    const range = { key: Buffer.from(wanted.start), rangeEnd: Buffer.from(rangeEnd) };
    return { ranges: [range], isComplete: true };
  }
  const ranges = intersect(spans, [wanted]).map(({ start, end }) => ({
    key: Buffer.from(start),
    rangeEnd: Buffer.from(end ?? [0]),
  }));
  return { ranges, isComplete: false };
}
