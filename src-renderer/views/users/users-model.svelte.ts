import type { CallInput } from '../../../src-main/contract/calls.ts';
import type { ClusterSummary } from '../../../src-main/contract/clusters/summary.ts';
import type { UserTable } from '../../../src-main/contract/users/users.ts';
import { asCallError, type ContractClient } from '../../api/client.ts';
import { whenSeen } from '../../lib/seen.ts';

/** etcd has no watch for users and roles, so the table is polled. */
export const POLL_MS = 5_000;
/** Each user and role costs etcd one Raft entry per read, so large tables are polled less often. */
const POLL_MS_PER_ROW = 250;

export type UserChange =
  | 'users.logIn'
  | 'users.goOnAsRoot'
  | 'users.add'
  | 'users.setPassword'
  | 'users.setRoles'
  | 'users.remove'
  | 'users.setRole'
  | 'users.removeRole'
  | 'users.enable'
  | 'users.disable';

/** Whose rights are shown. */
export interface Chosen {
  kind: 'user' | 'role';
  name: string;
}

/** In a cluster with certificates of its own, which name root, the app has logged in as another, or tried to. */
export function isAnother({ certificates, user, refusedUser }: ClusterSummary): boolean {
  return certificates !== undefined && (user ?? refusedUser) !== undefined;
}

/** Users and roles of one cluster: the newest reading, and the changes. */
export class UsersModel {
  table = $state.raw<UserTable | null>(null);
  /** Why there is none. */
  problem = $state.raw<unknown>(null);
  isStopped = $state(false);
  /** Access control is on, and the app is nobody there, not anybody any more, or a certificate's user without rights. */
  readonly wantsLogin = $derived(
    this.problem !== null &&
      ['Unauthenticated', 'PermissionDenied'].includes(asCallError(this.problem).code),
  );
  readonly #client: ContractClient;
  readonly #clusterId: string;
  /** Of the cluster, when it was read last. */
  #state = '';
  #newest = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isDisposed = false;

  constructor(client: ContractClient, clusterId: string) {
    this.#client = client;
    this.#clusterId = clusterId;
  }

  /** Reads again if the users, or what the app may see of them, may be others now. True: it does. */
  follow({ health, certificates, securing, user, refusedUser }: ClusterSummary): boolean {
    const state = JSON.stringify([health, certificates, securing, user, refusedUser]);
    if (state === this.#state) return false;
    this.#state = state;
    this.isStopped = health === 'stopped';
    // Another program may have its ports by now.
    if (this.isStopped) this.#show(++this.#newest, null, null);
    else void this.read();
    return !this.isStopped;
  }

  async read(): Promise<void> {
    const reading = ++this.#newest;
    clearTimeout(this.#timer);
    try {
      const table = await this.#client.call('users.table', { clusterId: this.#clusterId });
      this.#show(reading, table, null);
    } catch (error) {
      this.#show(reading, null, error);
    }
  }

  /** Reads again, unless the cluster is stopped or has refused the login. */
  refresh(): void {
    if (!this.isStopped && !this.wantsLogin && !this.#isDisposed) void this.read();
  }

  dispose(): void {
    this.#isDisposed = true;
    clearTimeout(this.#timer);
  }

  /** An answer may come after that to a later question. */
  #show(reading: number, table: UserTable | null, problem: unknown): void {
    if (reading !== this.#newest) return;
    this.table = table;
    this.problem = problem;
    const rows = table === null ? 0 : table.users.length + table.roles.length;
    const poll = () => whenSeen().then(() => reading === this.#newest && this.refresh());
    clearTimeout(this.#timer);
    this.#timer = setTimeout(poll, Math.max(POLL_MS, rows * POLL_MS_PER_ROW));
  }

  /** The error is the caller's to show. Some of a change may be done before it fails. */
  async change<N extends UserChange>(
    name: N,
    input: Omit<CallInput<N>, 'clusterId'>,
  ): Promise<void> {
    try {
      await this.#client.call(name, { clusterId: this.#clusterId, ...input } as CallInput<N>);
    } finally {
      await this.read();
    }
  }
}
