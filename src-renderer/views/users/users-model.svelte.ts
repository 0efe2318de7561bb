import { Call } from '#api/call.svelte.ts';
import type { ContractCallError } from '#api/client.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { CallInput } from '#contract/calls.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { UserTable } from '#contract/users/users.ts';
import { poll } from '#lib/poll.ts';

/** etcd has no watch for users and roles, so the table is polled. The main process reads it only after a change. */
export const POLL_MS = 5_000;
/** Each user and role costs etcd one Raft entry per read, so large tables are polled less often. */
const POLL_MS_PER_ROW = 250;

export type UserChange =
  | 'users.switchToRoot'
  | 'users.add'
  | 'users.setPassword'
  | 'users.setRoles'
  | 'users.remove'
  | 'users.setRole'
  | 'users.removeRole'
  | 'users.enable'
  | 'users.disable';

/** The user or role whose permissions are shown. */
export interface Chosen {
  kind: 'user' | 'role';
  name: string;
}

/** Returns whether the app has a root certificate for this cluster but has logged in, or tried to, as another user. */
export function canSwitchToRoot({ certificates, user, refusedUser }: ClusterSummary): boolean {
  return certificates !== undefined && (user ?? refusedUser) !== undefined;
}

/** Polls the users and roles of a cluster and applies changes to them. */
export class UsersModel extends ClusterModel {
  table = $state.raw<UserTable | null>(null);
  /** The error of the last read, if it failed. */
  problem = $state.raw<ContractCallError | null>(null);
  isStopped = $state(false);
  /** False until the first read has succeeded or failed. */
  hasResponded = $state(false);
  /** Authentication is enabled, and the app's credentials are missing, no longer valid, or lack permission. */
  readonly needsLogin = $derived(
    this.problem?.code === 'Unauthenticated' || this.problem?.code === 'PermissionDenied',
  );
  readonly #reading = new Call();
  /** A fingerprint of the cluster state at the last read. */
  #state = '';
  #runningChanges = 0;
  #stopPolling = (): void => {};
  #isDisposed = false;

  /** Reloads if the cluster's health or the app's credentials have changed. Returns whether a reload started. */
  reloadIfChanged({
    health,
    certificates,
    securing,
    user,
    refusedUser,
    needsLogin,
  }: ClusterSummary): boolean {
    const state = JSON.stringify([health, certificates, securing, user, refusedUser, needsLogin]);
    if (state === this.#state) return false;
    this.#state = state;
    this.isStopped = health === 'stopped';
    // A stopped cluster is not queried, because another process may be using its ports.
    if (this.isStopped) {
      this.#reading.reset();
      this.#show(null, null);
    } else void this.read();
    return !this.isStopped;
  }

  async read(options: { isPoll?: true } = {}): Promise<void> {
    this.#stopPolling();
    // During a change, the app's own login may be rejected for a moment.
    if (this.#runningChanges > 0) return;
    const { clusterId } = this;
    const result = await this.#reading.read(() =>
      this.client.call('users.table', { clusterId, ...options }),
    );
    if (result.ok) this.#show(result.value, null);
    else if (result.error !== null) this.#show(null, result.error);
  }

  /** Reads again, unless the cluster is stopped or has refused the login. */
  refresh(): void {
    if (this.#canRefresh) void this.read();
  }

  dispose(): void {
    this.#isDisposed = true;
    this.#stopPolling();
  }

  get #canRefresh(): boolean {
    return !this.isStopped && !this.needsLogin && !this.#isDisposed;
  }

  #show(table: UserTable | null, problem: ContractCallError | null): void {
    this.table = table;
    this.problem = problem;
    this.hasResponded = true;
    this.#stopPolling();
    if (!this.#canRefresh) return;
    const rows = table === null ? 0 : table.users.length + table.roles.length;
    const pauseMs = Math.max(POLL_MS, rows * POLL_MS_PER_ROW);
    this.#stopPolling = poll(() => this.read({ isPoll: true }), pauseMs, pauseMs);
  }

  /** Applies a change and reloads even if it fails, because it may be partly applied. The caller displays any error. */
  async change<N extends UserChange>(
    name: N,
    input: Omit<CallInput<N>, 'clusterId'>,
  ): Promise<void> {
    this.#runningChanges++;
    this.#reading.reset();
    try {
      await this.client.call(name, { clusterId: this.clusterId, ...input } as CallInput<N>);
    } finally {
      this.#runningChanges--;
      await this.read();
    }
  }
}
