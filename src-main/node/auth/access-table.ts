import { compareBytes } from '#base/bytes.ts';
import type { Role, User } from '#proto/etcd/authpb.ts';
import {
  type AccessMeta,
  decodeAccess,
  decodeRole,
  decodeUser,
  encodeAccess,
  encodeRole,
  encodeUser,
  META_ACCESS,
  ROLE_BOUNDS,
  roleKey,
  USER_BOUNDS,
  userKey,
} from '../storage/schema/access.ts';
import type { StateStore } from '../storage/types.ts';
import { KeyPermissions } from './key-permissions.ts';
import { type LoginListener, ROOT } from './types.ts';

/** As in etcd, the auth revision starts at 1. */
const UNTOUCHED: AccessMeta = { enabled: false, revision: 1 };

/** The replicated users and roles, and whether authentication is enabled. */
export class AccessTable {
  readonly #store: StateStore;
  #meta = UNTOUCHED;
  #users = new Map<string, User>();
  #roles = new Map<string, Role>();
  /** A cache of merged permissions by user, cleared on every change. */
  readonly #permissions = new Map<string, KeyPermissions>();
  readonly #listeners: LoginListener[] = [];
  #changes = 0;

  constructor(store: StateStore) {
    this.#store = store;
  }

  load(): void {
    const meta = this.#store.get('meta', META_ACCESS);
    this.#meta = meta === undefined ? UNTOUCHED : decodeAccess(meta);
    const users = Array.from(this.#store.range('meta', USER_BOUNDS), (row) =>
      decodeUser(row.value),
    );
    const roles = Array.from(this.#store.range('meta', ROLE_BOUNDS), (row) =>
      decodeRole(row.value),
    );
    this.#users = new Map(users.map((user) => [user.name.toString(), user]));
    this.#roles = new Map(roles.map((role) => [role.name.toString(), role]));
    this.#forget();
    // A snapshot may have replaced entries that invalidated tokens, so all tokens are dropped.
    this.logOut();
  }

  get enabled(): boolean {
    return this.#meta.enabled;
  }

  get revision(): number {
    return this.#meta.revision;
  }

  /** True if a user or role has ever been created. */
  get isUsed(): boolean {
    return this.#meta !== UNTOUCHED;
  }

  /** A local counter that increases whenever a permission may have been revoked. */
  get changes(): number {
    return this.#changes;
  }

  user(name: string): User | undefined {
    return this.#users.get(name);
  }

  role(name: string): Role | undefined {
    return this.#roles.get(name);
  }

  users(): User[] {
    return [...this.#users.values()].sort(byName);
  }

  roles(): Role[] {
    return [...this.#roles.values()].sort(byName);
  }

  isRoot(name: string): boolean {
    return this.user(name)?.roles.includes(ROOT) === true;
  }

  permissionsOf(name: string): KeyPermissions {
    return this.#permissions.getOrInsertComputed(name, () => {
      const roles = this.user(name)?.roles.map((role) => this.#roles.get(role)) ?? [];
      return new KeyPermissions(roles.filter((role) => role !== undefined));
    });
  }

  /**
   * Enables or disables authentication, keeping users and roles. As in etcd, only disabling increments the revision.
   */
  setEnabled(enabled: boolean): void {
    this.#save(enabled, enabled ? this.revision : this.revision + 1);
    if (!enabled) this.logOut();
  }

  putUser(user: User): void {
    this.#users.set(user.name.toString(), user);
    this.#store.put('meta', userKey(user.name), encodeUser(user));
  }

  deleteUser({ name }: User): void {
    this.#users.delete(name.toString());
    this.#store.delete('meta', userKey(name));
  }

  putRole(role: Role): void {
    this.#roles.set(role.name.toString(), role);
    this.#store.put('meta', roleKey(role.name), encodeRole(role));
  }

  deleteRole({ name }: Role): void {
    this.#roles.delete(name.toString());
    this.#store.delete('meta', roleKey(name));
  }

  /** Completes a change to users or roles. */
  raiseRevision(): void {
    this.#save(this.enabled, this.revision + 1);
  }

  onLogins(listener: LoginListener): void {
    this.#listeners.push(listener);
  }

  logIn(user: string, token: string): void {
    for (const listener of this.#listeners) listener.loggedIn(user, token);
  }

  logOut(user?: string): void {
    for (const listener of this.#listeners) listener.loggedOut(user);
  }

  #save(enabled: boolean, revision: number): void {
    this.#meta = { enabled, revision };
    this.#store.put('meta', META_ACCESS, encodeAccess(this.#meta));
    this.#forget();
  }

  #forget(): void {
    this.#permissions.clear();
    this.#changes++;
  }
}

function byName(a: User | Role, b: User | Role): number {
  return compareBytes(a.name, b.name);
}
