/** A team's user on a shared store, and what that user gets from a request in comparison with root. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { prefixEnd } from '#base/bytes.ts';
import type { CallInput, CallName } from '#contract/calls.ts';
import type { ContractError } from '#contract/errors.ts';
import type { StreamInput, StreamName } from '#contract/streams.ts';
import type { Permission } from '#contract/users/users.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { Access } from '#remote/access.ts';
import type { App } from '#services/app/app.ts';
import { hasLeader, openApp, TestClient } from '#services/testing/client.ts';
import { setRole } from '#services/users/role-changes.ts';
import { addUser } from '#services/users/user-changes.ts';
import type { ClusterOptions } from '../support/cluster.ts';
import type { Scene } from './reads.ts';
import { type Store, startStore } from './store.ts';

export const WRITABLE = ['/app/', '/scratch/'];
export const READ_ONLY = '/registry/';
export const READABLE = [...WRITABLE, READ_ONLY].sort();
const PASSWORD = 'word';
/** Matches the keys of the store, and the IDs of the team's leases. */
const NAMES = /\/(app|scratch|registry|many|large|leased|expired)\/[\w/]*|694d0000000000a\d/g;

export async function startSharedStore(server: ClusterOptions): Promise<Store> {
  const root = { name: 'root', password: PASSWORD };
  const flags = ['--bcrypt-cost', '4'];
  const store = await startStore({ ...server, flags }, 0.02, 10, new Access({ user: root }));
  await setTeamRole(store);
  await addUser(store.etcd, { name: 'team', password: PASSWORD, roles: ['team'] });
  await addUser(store.etcd, { ...root, roles: ['root'] });
  await store.etcd.write(AuthService.authEnable, {});
  // Nothing is measured here, so no read waits for etcd's counters.
  return { ...store, settled: async () => {} };
}

export function setTeamRole({ etcd }: Store, writable = WRITABLE): Promise<void> {
  const permissions = READABLE.map((prefix): Permission => {
    const key = Buffer.from(prefix);
    return { right: writable.includes(prefix) ? 'both' : 'read', key, rangeEnd: prefixEnd(key) };
  });
  return setRole(etcd, { name: 'team', permissions });
}

/** Keeps the outputs of one call or stream. */
class RecordingClient extends TestClient {
  recordedName = '';
  readonly outputs: unknown[] = [];
  readonly streams: { close(): void }[] = [];

  override async call<N extends CallName>(name: N, input: CallInput<N>) {
    const output = await super.call(name, input);
    if (name === this.recordedName) this.outputs.push(output);
    return output;
  }

  override open<N extends StreamName>(name: N, input: StreamInput<N>) {
    const opened = super.open(name, input);
    this.streams.push(opened);
    if (name === this.recordedName) this.outputs.push(opened.items);
    return opened;
  }
}

export interface Result {
  /** The keys and leases that the outputs mention. */
  names: string[];
  error: Pick<ContractError, 'code' | 'message'> | null;
}

/** An app that is logged in as one user, and whose monitor is running as in a window. */
export class UserApp {
  readonly #app: App;
  readonly #place: Omit<Scene, 'client' | 'restart'>;

  private constructor(app: App, place: Omit<Scene, 'client' | 'restart'>) {
    this.#app = app;
    this.#place = place;
  }

  static async open(name: 'root' | 'team', store: Store): Promise<UserApp> {
    const folder = await mkdtemp(join(tmpdir(), 'raftdeck-team-'));
    const app = await openApp(join(folder, 'app'));
    const client = new TestClient(app);
    const profile = { name, endpoints: [store.url], timeoutSeconds: 60 };
    const { id: clusterId } = await client.call('clusters.addRemote', profile);
    await client.call('users.logIn', { clusterId, name, password: PASSWORD });
    client.open('cluster.overview', { clusterId });
    await client.overviewWhere(clusterId, hasLeader, 'a leader');
    return new UserApp(app, { store, clusterId, folder });
  }

  /** Runs `work`, and records the outputs of the call or stream `recordedName`. */
  async run(recordedName: string, work: (scene: Scene) => Promise<unknown>): Promise<Result> {
    const client = new RecordingClient(this.#app);
    client.recordedName = recordedName;
    const error = await work({ ...this.#place, client, restart: async () => {} }).then(
      () => failedWatch(client.outputs),
      (thrown: ContractError) => thrown,
    );
    for (const stream of client.streams) stream.close();
    const names = textsIn(client.outputs).flatMap((text) => text.match(NAMES) ?? []);
    // A restricted user's outputs may also state which prefixes they cover.
    return { names: [...new Set(names)].filter((name) => !READABLE.includes(name)).sort(), error };
  }

  async close(): Promise<void> {
    await this.#app.close();
    await rm(this.#place.folder, { recursive: true, force: true });
  }
}

/** A watch reports its failure as an item. */
function failedWatch(outputs: unknown[]): Result['error'] {
  const items = outputs.flat() as ({ kind?: string; error?: string } | null)[];
  const message = items.find((item) => item?.kind === 'failed')?.error;
  return message === undefined ? null : { code: 'PermissionDenied', message };
}

function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (value instanceof Uint8Array) return [Buffer.from(value).toString()];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}

export function isReadable(name: string): boolean {
  return !name.startsWith('/') || READABLE.some((prefix) => name.startsWith(prefix));
}
