import type { CurrentUser } from '#contract/users/users.ts';
import {
  contains,
  intersect,
  overlaps,
  type ReadableRange,
  readableRanges,
  type Span,
  spanOf,
  spansWith,
} from './spans.ts';

const NO_PREFIX = new Uint8Array();
const ALL_KEYS = spanOf({ key: NO_PREFIX, isPrefix: true });

/**
 * Decides which keys a user may read and write. Everything is allowed for root, and if the user is null because
 * authentication is disabled or the permissions are unknown.
 */
export class KeyAccess {
  /** The user lacks the root role. */
  readonly isRestricted: boolean;
  /** The prefixes, then the single keys, that the user can read. Empty if the user can read all keys, or none. */
  readonly readable: readonly ReadableRange[];
  /** Sorted and disjoint. */
  readonly readSpans: readonly Span[];
  /** Sorted and disjoint. Every write of the app compares the key first, which needs read permission too. */
  readonly writeSpans: readonly Span[];
  /** The role grants no write permission at all. */
  readonly isReadOnly: boolean;

  constructor(user: CurrentUser | null) {
    const permissions = user === null || user.isRoot ? null : user.permissions;
    this.isRestricted = permissions !== null;
    this.isReadOnly = permissions !== null && spansWith(permissions, 'write').length === 0;
    this.readable = readableRanges(permissions ?? []);
    this.readSpans = permissions ? spansWith(permissions, 'read') : [ALL_KEYS];
    this.writeSpans = permissions
      ? intersect(this.readSpans, spansWith(permissions, 'write'))
      : [ALL_KEYS];
  }

  canRead(key: Uint8Array): boolean {
    return !this.isRestricted || contains(this.readSpans, spanOf({ key, isPrefix: false }));
  }

  canWrite(key: Uint8Array): boolean {
    return !this.isRestricted || contains(this.writeSpans, spanOf({ key, isPrefix: false }));
  }

  /** Every key with this prefix can be read. */
  canReadPrefix(key: Uint8Array): boolean {
    return contains(this.readSpans, spanOf({ key, isPrefix: true }));
  }

  /** At least one key with this prefix can be written; without a prefix, at least one key anywhere. */
  canWriteSome(key: Uint8Array = NO_PREFIX): boolean {
    return overlaps(this.writeSpans, spanOf({ key, isPrefix: true }));
  }
}
