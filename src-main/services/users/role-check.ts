import { displayBytes, displayText } from '#common/escapes.ts';
import { KeyAccess } from '#common/users/key-access.ts';
import type { ForbiddenKeys, RoleVerdict } from '#contract/users/users.ts';
import { usersMessage } from '#messages/users.ts';
import { failure, toContractError } from '../shared/errors.ts';
import type { ClusterAccess } from './access.ts';

/** The error names this many keys, each with at most this many characters. */
const MAX_NAMED_KEYS = 5;
const MAX_NAME_CHARS = 200;
/** As many keys as an import can except. */
const MAX_KEPT_KEYS = 200;

/** A change with `stays` only compares its key. */
interface Change {
  key: Uint8Array;
  put: unknown;
}

type Steps = () => AsyncIterable<{ changes: readonly Change[] }>;

/** Collects the keys of one plan that the user may not change, so that the plan is refused before its first write. */
export class RoleCheck {
  readonly keys: KeyAccess;
  readonly #user: string;
  readonly #forbidden: ForbiddenKeys = { count: 0, keys: [] };
  #hasUnreadable = false;
  #onForbiddenLease: Uint8Array | undefined;

  /** Without arguments, everything is allowed. */
  constructor(user = '', keys = new KeyAccess(null)) {
    this.#user = user;
    this.keys = keys;
  }

  /** Reads the permissions now, because the role may just have changed. If they are unknown, etcd decides. */
  static async begin(access: Pick<ClusterAccess, 'fresh'> | undefined): Promise<RoleCheck> {
    const principal = await access?.fresh();
    if (principal === undefined || principal.kind === 'unknown') return new RoleCheck();
    return new RoleCheck(principal.user?.name, principal.keys);
  }

  /** For the final result of a preview. Empty if no key is forbidden. */
  verdict(): RoleVerdict {
    if (this.#forbidden.count === 0) {
      if (this.#onForbiddenLease === undefined) return {};
      const key = shorten(displayBytes(this.#onForbiddenLease));
      const message = usersMessage('forbiddenLease', { user: displayText(this.#user), key });
      const error = failure('PermissionDenied', message, usersMessage('forbiddenLeaseHint'));
      return { denial: { error: toContractError(error), isReviewer: false } };
    }
    const isReviewer = this.keys.isReadOnly && !this.#hasUnreadable;
    return {
      forbidden: this.#forbidden,
      denial: { error: toContractError(this.#error()), isReviewer },
    };
  }

  noteWrite(key: Uint8Array): void {
    if (this.keys.canWrite(key)) return;
    const forbidden = this.#forbidden;
    forbidden.count += 1;
    this.#hasUnreadable ||= !this.keys.canRead(key);
    // The key is copied, because it may be a view into an entire response.
    if (forbidden.keys.length < MAX_KEPT_KEYS) forbidden.keys.push(Uint8Array.from(key));
  }

  /** Notes a key of a preview whose lease the user may not give to another key. */
  noteForbiddenLease(key: Uint8Array): void {
    this.#onForbiddenLease ??= Uint8Array.from(key);
  }

  /** Throws PermissionDenied if a forbidden key was noted. */
  finish(): void {
    if (this.#forbidden.count > 0) throw this.#error();
  }

  /** Like `finish`, but only if a forbidden key cannot be read either. */
  requireReadable(): void {
    if (this.#hasUnreadable) throw this.#error();
  }

  #error(): Error {
    const { count, keys } = this.#forbidden;
    const names = keys.slice(0, MAX_NAMED_KEYS).map((key) => shorten(displayBytes(key)));
    if (count > names.length) names.push('…');
    const params = { user: displayText(this.#user), n: count, keys: names.join(', ') };
    const hint = usersMessage('forbiddenKeysHint');
    return failure('PermissionDenied', usersMessage('forbiddenKeys', params), hint);
  }

  /** Notes the writes of a plan's steps, which are read only if the user is restricted. */
  async noteSteps(steps: Steps): Promise<void> {
    if (!this.keys.isRestricted) return;
    for await (const { changes } of steps()) {
      for (const { key, put } of changes) if (put !== 'stays') this.noteWrite(key);
    }
  }

  /** Like `noteSteps`, followed by `finish`. */
  async checkSteps(steps: Steps): Promise<void> {
    await this.noteSteps(steps);
    this.finish();
  }

  /** Passes the changes on, and throws like `finish` after the last one. */
  async *checked<T extends Change>(changes: AsyncIterable<T>): AsyncGenerator<T> {
    for await (const change of changes) {
      this.noteWrite(change.key);
      yield change;
    }
    this.finish();
  }
}

function shorten(name: string): string {
  return name.length > MAX_NAME_CHARS ? `${name.slice(0, MAX_NAME_CHARS)}…` : name;
}
