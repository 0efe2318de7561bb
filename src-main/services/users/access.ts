/** Determines who the user of a connection is and what that user may do, for passwords and certificates alike. */
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { hasCode } from '#base/errors.ts';
import { orElse } from '#base/or-else.ts';
import { KeyAccess } from '#common/users/key-access.ts';
import type { CurrentUser } from '#contract/users/users.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import {
  DEFAULT_PROBE_KEY,
  type Denial,
  type ProbePermissions,
} from '#remote/probe-permissions.ts';
import { isEnabled, isRoot, readPermissions } from './users.ts';

/**
 * etcd cannot watch a role, and commits a Raft entry for every read of one. A role is therefore read again when the
 * metrics show a new auth revision and, on a cluster without metrics, after this time.
 */
export const ROLE_MAX_AGE_MS = 600_000;
/** The metrics count as available for this long after they have shown the auth revision. */
const REVISION_MAX_AGE_MS = 60_000;
/** An active denial repeats a failed read of the role at this interval. */
const RETRY_MS = 10_000;
/** A denied request is repeated after this time even if the role is unchanged, because some denials depend on other clients' keys. */
export const DENIED_FOR_MS = 300_000;

export interface KnownPrincipal {
  /**
   * - `unrestricted`: root, or authentication is disabled.
   * - `restricted`: a user without the root role.
   * - `unknownName`: authentication is enabled, and etcd has no user with the name of the certificate or login.
   */
  kind: 'unrestricted' | 'restricted' | 'unknownName';
  /** Set for root and for a restricted user. */
  user: CurrentUser | null;
  /** Allows everything unless the user is restricted. etcd itself explains why it rejects an unknown name. */
  keys: KeyAccess;
}

/** Has no permissions to consult, so each caller must decide what is safe without them. */
interface UnknownPrincipal {
  kind: 'unknown';
  /** Why the permissions cannot be read. Absent if the connection names no user. */
  error?: unknown;
}

export type Principal = KnownPrincipal | UnknownPrincipal;

export interface AccessSources {
  etcd: EtcdConnection;
  clock: Clock;
  /** Returns the logged-in user or, without a login, the one that the client certificate names. May throw. */
  name(): string | null;
  /** Returns whether that name comes from a certificate. */
  isCertificate?(): boolean;
}

/** Has no timer, and sends no request unless a caller needs the result and the connection names a user. */
export class ClusterAccess implements ProbePermissions {
  readonly #sources: AccessSources;
  readonly #changes = new Emitter<void>();
  #generation = 0;
  #last: { name: string; principal: KnownPrincipal; atMs: number } | null = null;
  #pending: Promise<Principal> | null = null;
  #startedAtMs = Number.NEGATIVE_INFINITY;
  /** Numbers the reads, so that a slow one cannot replace a newer result or that of another login. */
  #newestRead = 0;
  readonly #probeDenial: Denial;
  /** The last auth revision of each member, by its ID. */
  readonly #revisions = new Map<string, number>();
  #revisionAtMs = Number.NEGATIVE_INFINITY;
  #editedAtMs = Number.NEGATIVE_INFINITY;

  constructor(sources: AccessSources) {
    this.#sources = sources;
    this.#probeDenial = this.denial();
  }

  /** Null if the connection names no user, or its certificate cannot be read. */
  get name(): string | null {
    return orElse(() => this.#sources.name(), null);
  }

  /** Increases whenever the user or the role may have changed. Only a read of the permissions notices a changed role. */
  get generation(): number {
    return this.#generation;
  }

  get probeKey(): Buffer | null {
    if (this.#probeDenial.isActive) return null;
    const [first] = this.#known?.keys.readSpans ?? [];
    return first === undefined ? DEFAULT_PROBE_KEY : Buffer.from(first.start);
  }

  get isUnknownName(): boolean {
    return this.#known?.kind === 'unknownName';
  }

  noteProbeDenied(): void {
    const { probeKey } = this;
    const known = this.#known;
    // The denial of a key that the role covers shows that the role has changed.
    if (probeKey !== null && known?.kind === 'restricted' && known.keys.canRead(probeKey))
      this.expire();
    this.#probeDenial.note();
    void this.current();
  }

  noteAuthRevision(memberId: string, revision: number): void {
    const seen = [...this.#revisions.values()];
    this.#revisions.set(memberId, revision);
    this.#revisionAtMs = this.#sources.clock.nowMs();
    if (seen.includes(revision)) return;
    this.#editedAtMs = this.#revisionAtMs;
    if (this.#last === null && this.#pending === null) return;
    // The first revision may be newer than the role, which matters only if that role forbids anything.
    if (seen.length === 0 && this.#known?.kind === 'unrestricted') return;
    this.expire();
    void this.current();
  }

  /** Calls the listener whenever `generation` has increased. */
  onChange(listener: () => void): Disposable {
    return this.#changes.on(listener);
  }

  /**
   * Returns the last result unless it may be outdated, and never throws. `maxAgeMs` applies to a role whose changes the
   * metrics do not show. Use `fresh` before refusing anything.
   */
  async current(maxAgeMs: number = ROLE_MAX_AGE_MS): Promise<Principal> {
    return this.#cached(maxAgeMs) ?? this.#pending ?? this.fresh();
  }

  /** Reads the permissions now, and never throws. */
  async fresh(): Promise<Principal> {
    this.#startedAtMs = this.#sources.clock.nowMs();
    const pending = this.#query().catch((error): Principal => ({ kind: 'unknown', error }));
    this.#pending = pending;
    const found = await pending;
    // A server without the Auth service would reject every poll, so that result stays.
    const isFinal = found.kind === 'unknown' && hasCode(found.error, 'Unsupported');
    if (this.#pending === pending && !isFinal) this.#pending = null;
    return found;
  }

  /** Returns a function that checks whether the users and roles that are read now are still recent enough for a poll. */
  markRead(): () => boolean {
    const atMs = this.#sources.clock.nowMs();
    return () => this.#editedAtMs < atMs && this.#isRecent(atMs, ROLE_MAX_AGE_MS);
  }

  /** While a denial is active, checking it keeps the permissions up to date. */
  denial({ dependsOnlyOnRole = false } = {}): Denial {
    const { clock } = this.#sources;
    let noted: { generation: number; atMs: number } | null = null;
    const isActive = (): boolean => {
      if (noted?.generation !== this.#generation) return false;
      if (clock.nowMs() - this.#startedAtMs >= RETRY_MS) void this.current();
      if (dependsOnlyOnRole && this.#known?.kind === 'restricted') return true;
      return clock.nowMs() - noted.atMs < DENIED_FOR_MS;
    };
    return {
      note: () => {
        noted = { generation: this.#generation, atMs: clock.nowMs() };
        if (this.#known?.kind === 'unrestricted') this.expire();
      },
      get isActive() {
        return isActive();
      },
    };
  }

  /** Makes the next caller wait for a new read. Call it after a user or role was edited. */
  expire(): void {
    this.#editedAtMs = this.#sources.clock.nowMs();
    if (this.#last !== null) this.#last = { ...this.#last, name: '' };
    this.#pending = null;
    this.#startedAtMs = Number.NEGATIVE_INFINITY;
    this.#newestRead += 1;
  }

  /** Forgets the user. Call it after the credentials or the cluster were replaced. */
  reset(): void {
    this.expire();
    this.#last = null;
    this.#revisions.clear();
    this.#noteChange();
  }

  /** The last result, however old. */
  get #known(): KnownPrincipal | undefined {
    return this.#last?.principal;
  }

  #cached(maxAgeMs: number): KnownPrincipal | null {
    if (this.#last === null || this.#last.name !== this.name) return null;
    const { principal: found, atMs } = this.#last;
    // etcd still rejects what is no longer allowed, and that denial expires this result.
    return found.kind === 'unrestricted' || this.#isRecent(atMs, maxAgeMs) ? found : null;
  }

  #isRecent(atMs: number, maxAgeMs: number): boolean {
    const nowMs = this.#sources.clock.nowMs();
    const showsChanges = nowMs - this.#revisionAtMs < REVISION_MAX_AGE_MS;
    return showsChanges || nowMs - atMs < maxAgeMs;
  }

  async #query(): Promise<Principal> {
    const name = this.#sources.name();
    if (name === null) return { kind: 'unknown' };
    const { etcd, clock } = this.#sources;
    const number = ++this.#newestRead;
    const atMs = clock.nowMs();
    let found = principal('unrestricted', null);
    if (await isEnabled(etcd)) {
      const user = await readPermissions(etcd, name);
      found = principal(!user ? 'unknownName' : user.isRoot ? 'unrestricted' : 'restricted', user);
    }
    const isNew = () =>
      found.kind !== this.#known?.kind || !isDeepStrictEqual(found.user, this.#known?.user);
    // A gRPC proxy replaces the client's certificate with its own, which may be root's.
    const mayBeProxied = found.kind !== 'unrestricted' && this.#sources.isCertificate?.();
    if (mayBeProxied && isNew() && (await isRoot(etcd))) found = principal('unrestricted', null);
    if (number !== this.#newestRead) return found;
    const hasChanged = isNew();
    this.#last = { name, principal: found, atMs };
    if (hasChanged) this.#noteChange();
    return found;
  }

  #noteChange(): void {
    this.#generation += 1;
    this.#changes.emit();
  }
}

function principal(kind: KnownPrincipal['kind'], user: CurrentUser | null): KnownPrincipal {
  return { kind, user, keys: new KeyAccess(user) };
}

/** Throws if the permissions could not be read. Returns null if the connection names no user. */
export function knownOrThrow(found: Principal): KnownPrincipal | null {
  if (found.kind !== 'unknown') return found;
  if (found.error !== undefined) throw found.error;
  return null;
}
