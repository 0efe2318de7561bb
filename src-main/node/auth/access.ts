import type { Asker } from '../../proto/raftdeck/internal.ts';
import { nodeError } from '../errors.ts';
import type { AccessTable } from './access-table.ts';

/**
 * Checks a principal's permissions, with etcd's errors (server/auth/store.go). Each `require…` method throws a
 * NodeError if permission is denied, and allows everything while authentication is disabled.
 */
export class Access {
  readonly #table: AccessTable;

  constructor(table: AccessTable) {
    this.#table = table;
  }

  /** Requires any authenticated user. */
  requireUser(asker: Asker | undefined): void {
    if (!this.#isFree(asker) && isNobody(asker)) throw nodeError('UserEmpty');
  }

  requireRoot(asker: Asker | undefined): void {
    if (this.#isFree(asker)) return;
    if (isNobody(asker) || asker.user === '') throw nodeError('UserEmpty');
    if (this.#table.user(asker.user) === undefined) throw nodeError('UserNotFound');
    if (!this.#table.isRoot(asker.user)) throw nodeError('PermissionDenied');
  }

  isRoot(asker: Asker | undefined): boolean {
    return this.#isFree(asker) || (!isNobody(asker) && this.#table.isRoot(asker.user));
  }

  requireRead(asker: Asker | undefined, key: Uint8Array, rangeEnd: Uint8Array): void {
    this.#requireKeys('read', asker, key, rangeEnd);
  }

  requireWrite(asker: Asker | undefined, key: Uint8Array, rangeEnd: Uint8Array): void {
    this.#requireKeys('write', asker, key, rangeEnd);
  }

  #requireKeys(
    wanted: 'read' | 'write',
    asker: Asker | undefined,
    key: Uint8Array,
    rangeEnd: Uint8Array,
  ): void {
    if (this.#isFree(asker)) return;
    if (isNobody(asker)) throw nodeError('UserEmpty');
    // The principal was authenticated before the last change, which may have invalidated it.
    if (asker.authRevision < this.#table.revision) throw nodeError('AuthOldRevision');
    if (this.#table.isRoot(asker.user)) return;
    if (!this.#table.rightsOf(asker.user)[wanted].cover(key, rangeEnd)) {
      throw nodeError('PermissionDenied');
    }
  }

  #isFree(asker: Asker | undefined): boolean {
    return !this.#table.enabled || asker?.isMember === true;
  }
}

/** A token without an auth revision counts as anonymous. */
function isNobody(asker: Asker | undefined): asker is undefined {
  return asker === undefined || asker.authRevision === 0;
}
