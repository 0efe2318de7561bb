import type { Principal } from '#proto/raftdeck/internal.ts';
import { nodeError, permissionDenied } from '../errors.ts';
import type { AccessTable } from './access-table.ts';

const NO_KEY = new Uint8Array();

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
  requireUser(principal: Principal | undefined): void {
    if (!this.#isExempt(principal) && isAnonymous(principal)) throw nodeError('UserEmpty');
  }

  requireRoot(principal: Principal | undefined): void {
    if (this.#isExempt(principal)) return;
    if (isAnonymous(principal) || principal.user === '') throw nodeError('UserEmpty');
    if (this.#table.user(principal.user) === undefined) throw nodeError('UserNotFound');
    if (!this.#table.isRoot(principal.user)) {
      throw permissionDenied({ type: 'root', key: NO_KEY, rangeEnd: NO_KEY });
    }
  }

  isRoot(principal: Principal | undefined): boolean {
    return (
      this.#isExempt(principal) || (!isAnonymous(principal) && this.#table.isRoot(principal.user))
    );
  }

  requireRead(principal: Principal | undefined, key: Uint8Array, rangeEnd: Uint8Array): void {
    this.#requireKeys('read', principal, key, rangeEnd);
  }

  requireWrite(principal: Principal | undefined, key: Uint8Array, rangeEnd: Uint8Array): void {
    this.#requireKeys('write', principal, key, rangeEnd);
  }

  #requireKeys(
    wanted: 'read' | 'write',
    principal: Principal | undefined,
    key: Uint8Array,
    rangeEnd: Uint8Array,
  ): void {
    if (this.#isExempt(principal)) return;
    if (isAnonymous(principal)) throw nodeError('UserEmpty');
    // The principal was authenticated before the last change, which may have invalidated it.
    if (principal.authRevision < this.#table.revision) throw nodeError('AuthOldRevision');
    if (this.#table.isRoot(principal.user)) return;
    if (!this.#table.permissionsOf(principal.user)[wanted].cover(key, rangeEnd)) {
      throw permissionDenied({ type: wanted, key, rangeEnd });
    }
  }

  #isExempt(principal: Principal | undefined): boolean {
    return !this.#table.enabled || principal?.isMember === true;
  }
}

/** A token without an auth revision counts as anonymous. */
function isAnonymous(principal: Principal | undefined): principal is undefined {
  return principal === undefined || principal.authRevision === 0;
}
