/** Determines who the user of a connection is and what that user may do, for passwords and certificates alike. */
import { isDeepStrictEqual } from 'node:util';
import type { Clock } from '#base/clock.ts';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { KeyAccess } from '#common/users/key-access.ts';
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
  #last: { name: string; principal: KnownPrincipal; atMs: number; enabledAtMs: number } | null =
    null;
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
    this.#probeDenial.note();
    void this.current();
  }

  /** Calls the listener whenever `generation` has increased. */
  onChange(listener: () => void): Disposable {
    return this.#changes.on(listener);
  }

  /** Returns a recent result, and never throws. Use `fresh` before refusing anything. */
  async current(): Promise<Principal> {
    const known = this.#last?.name === this.name ? this.#known : undefined;
    if (known !== undefined && this.#isRecent()) return known;
    const reading = this.#pending ?? this.#read(false);
    // etcd still rejects what is no longer allowed, so such a caller need not wait.
    return known?.kind === 'unrestricted' ? known : reading;
  }

  /** Reads the permissions now, and never throws. */
  fresh(): Promise<Principal> {
    return this.#read(true);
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
        if (this.#known?.kind === 'unrestricted') this.expire();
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

  /** The last result, however old. */
  get #known(): KnownPrincipal | undefined {
    return this.#last?.principal;
  }

  #isRecent(): boolean {
    const last = this.#last;
    if (last === null || last.name !== this.name) return false;
    const maxAgeMs = last.principal.kind === 'restricted' ? RESTRICTED_FOR_MS : SETTLED_FOR_MS;
    return this.#sources.clock.nowMs() - last.atMs < maxAgeMs;
  }

  async #read(isFull: boolean): Promise<Principal> {
    this.#startedAtMs = this.#sources.clock.nowMs();
    const pending = this.#query(isFull).catch((error): Principal => ({ kind: 'unknown', error }));
    this.#pending = pending;
    const found = await pending;
    if (this.#pending === pending) this.#pending = null;
    return found;
  }

  async #query(isFull: boolean): Promise<Principal> {
    const name = this.#sources.name();
    if (name === null) return { kind: 'unknown' };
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
      found.kind !== this.#known?.kind || !isDeepStrictEqual(found.user, this.#known?.user);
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

function principal(kind: KnownPrincipal['kind'], user: CurrentUser | null): KnownPrincipal {
  return { kind, user, keys: new KeyAccess(user) };
}

/** Throws if the permissions could not be read. Returns null if the connection names no user. */
export function knownOrThrow(found: Principal): KnownPrincipal | null {
  if (found.kind !== 'unknown') return found;
  if (found.error !== undefined) throw found.error;
  return null;
}
