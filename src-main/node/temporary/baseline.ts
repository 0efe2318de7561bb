/** Saves the state of a temporary cluster, and restores it with ordinary writes that watches see as events. */
import { readFileSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { batches } from '#base/batches.ts';
import { equalBytes, successor } from '#base/bytes.ts';
import { fallbackOn } from '#base/errors.ts';
import type { Role, User } from '#proto/etcd/authpb.ts';
import {
  AlarmRequest_AlarmAction,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  type RequestOp,
} from '#proto/etcd/rpc.ts';
import type { InternalRequestBody } from '../apply/types.ts';
import { MEMBER } from '../auth/types.ts';
import type { NodeServer } from '../server/node-server.ts';

const PAGE_KEYS = 1_000;
const MAX_CONCURRENT_PROPOSALS = 1_000;
const TXN_BYTES = 512 * 1024;
const ALL_KEYS = Buffer.of(0);

interface Access {
  enabled: boolean;
  users: User[];
  roles: Role[];
}

interface Saved {
  /** By key, as latin1. */
  keys: Map<string, { value: Buffer; lease: bigint }>;
  /** The TTL by ID. */
  leases: Map<bigint, number>;
  access: Access;
}

export class Baseline {
  readonly #node: NodeServer;
  /** All nodes share the file, so the baseline outlives the node that saved it. */
  readonly #file: string;
  #saved: Saved | undefined;

  constructor(node: NodeServer, file: string) {
    this.#node = node;
    this.#file = file;
  }

  seed(pairs: { key: Buffer; value: Buffer }[]): Promise<void> {
    return this.#write(pairs.map(putOp));
  }

  /** Returns the revision of the saved state. */
  save(): number {
    const { state } = this.#node;
    const leases = new Map(state.leases().map(({ id, ttl }) => [id, ttl]));
    const saved: Saved = { keys: new Map(this.#allKeys()), leases, access: this.#access() };
    writeFileSync(this.#file, serialize(saved));
    return state.revision;
  }

  /** Returns a revision after which the next call must look for changes. */
  async restore(matchedAt: number | null): Promise<number> {
    const { keys, leases, access } = this.#load();
    const { state } = this.#node;
    await this.#clearAlarms();
    await this.#restoreLeases(leases);
    if (!isDeepStrictEqual(this.#access(), access)) await this.#restoreAccess(access);
    // A client may write during the reset, so the next one checks everything after this revision.
    const { revision } = state;
    const changed = (await this.#changedSince(matchedAt)) ?? this.#everyKey(keys);
    await this.#write([...changed].flatMap((name) => this.#correction(name, keys)));
    return revision;
  }

  /** Frees the space that the tests have used. It only deletes, because a full quota would reject a put. */
  async shrink(): Promise<void> {
    const { keys } = this.#load();
    const { state } = this.#node;
    await this.#clearAlarms();
    const grown: RequestOp[] = [];
    for (const [name, { value }] of this.#allKeys()) {
      if (value.length > (keys.get(name)?.value.length ?? -1)) grown.push(deleteOp(name));
    }
    await this.#write(grown);
    const { revision, compactRevision } = state;
    if (revision === compactRevision) return;
    await this.#propose({ $case: 'compaction', value: { revision, physical: false } });
  }

  #load(): Saved {
    this.#saved ??= deserialize(readFileSync(this.#file)) as Saved;
    return this.#saved;
  }

  /** An alarm would reject writes. */
  async #clearAlarms(): Promise<void> {
    await this.#node.linearizableRead();
    for (const alarm of this.#node.state.alarms()) {
      const action = AlarmRequest_AlarmAction.DEACTIVATE;
      await this.#propose({ $case: 'alarm', value: { ...alarm, action } });
    }
  }

  #correction(name: string, keys: Saved['keys']): RequestOp[] {
    const key = Buffer.from(name, 'latin1');
    const [now] = this.#node.state.range(RangeRequest.create({ key })).kvs;
    const wanted = keys.get(name);
    if (wanted === undefined) return now === undefined ? [] : [deleteOp(name)];
    const isSame = now?.lease === wanted.lease && equalBytes(now.value, wanted.value);
    return isSame ? [] : [putOp({ key, ...wanted })];
  }

  /**
   * Lists the changed keys from the history, so that the cost does not depend on the size of the seed. Returns
   * undefined if the history does not cover the revision.
   */
  async #changedSince(revision: number | null): Promise<Set<string> | undefined> {
    const { state } = this.#node;
    const upTo = state.revision;
    if (revision === null || revision > upTo) return undefined;
    const names = new Set<string>();
    let isCompacted = false;
    const watcher = state.hub.watch(
      {
        key: ALL_KEYS,
        end: ALL_KEYS,
        startRevision: revision + 1,
        noPut: false,
        noDelete: false,
        prevKv: false,
      },
      {
        deliver: ({ events }) => {
          for (const { kv } of events) if (kv !== undefined) names.add(kv.key.toString('latin1'));
          return true;
        },
        compacted: () => {
          isCompacted = true;
        },
      },
    );
    while (!isCompacted && watcher.progressRevision < upTo) await new Promise(setImmediate);
    watcher.cancel();
    // A compaction may drop deletions at its own revision.
    return state.compactRevision > revision ? undefined : names;
  }

  #everyKey(saved: Saved['keys']): Set<string> {
    const names = new Set(saved.keys());
    for (const [name] of this.#allKeys()) names.add(name);
    return names;
  }

  *#allKeys(): Generator<[string, { value: Buffer; lease: bigint }]> {
    for (let key: Buffer = ALL_KEYS; ;) {
      const request = RangeRequest.create({ key, rangeEnd: ALL_KEYS, limit: PAGE_KEYS });
      const { kvs, more } = this.#node.state.range(request);
      for (const kv of kvs) yield [kv.key.toString('latin1'), { value: kv.value, lease: kv.lease }];
      const last = kvs.at(-1);
      if (!more || last === undefined) return;
      key = successor(last.key);
    }
  }

  /** Revokes every lease, and grants those of the seed again so that they have their full TTL. */
  async #restoreLeases(saved: Saved['leases']): Promise<void> {
    const revoke = (ID: bigint) =>
      this.#propose({ $case: 'leaseRevoke', value: { ID } }).catch(
        fallbackOn('LeaseNotFound', undefined),
      );
    await inBatches(this.#node.state.leases(), ({ id }) => revoke(id));
    await inBatches([...saved], ([ID, TTL]) =>
      this.#propose({ $case: 'leaseGrant', value: { ID, TTL } }),
    );
  }

  #access(): Access {
    const { users } = this.#node.state;
    return { enabled: users.enabled, users: users.users(), roles: users.roles() };
  }

  async #restoreAccess({ enabled, users, roles }: Access): Promise<void> {
    const now = this.#access();
    const requests: InternalRequestBody[] = [{ $case: 'authDisable', value: {} }];
    for (const { name } of now.users) {
      requests.push({ $case: 'userDelete', value: { name: `${name}` } });
    }
    for (const { name } of now.roles) {
      requests.push({ $case: 'roleDelete', value: { role: `${name}` } });
    }
    for (const role of roles) {
      const name = `${role.name}`;
      requests.push({ $case: 'roleAdd', value: { name } });
      for (const perm of role.keyPermission) {
        requests.push({ $case: 'roleGrantPermission', value: { name, perm } });
      }
    }
    for (const user of users) {
      const name = `${user.name}`;
      const hashedPassword = user.password.toString('base64');
      const value = { name, password: '', hashedPassword, options: user.options };
      requests.push({ $case: 'userAdd', value });
      for (const role of user.roles) {
        requests.push({ $case: 'userGrantRole', value: { user: name, role } });
      }
    }
    if (enabled) requests.push({ $case: 'authEnable', value: {} });
    for (const request of requests) await this.#propose(request);
  }

  /** Each operation must have its own key. */
  async #write(ops: RequestOp[]): Promise<void> {
    for (const success of batches(ops, sizeOf, TXN_BYTES)) {
      await this.#propose({ $case: 'txn', value: { compare: [], success, failure: [] } });
    }
  }

  #propose(request: InternalRequestBody): Promise<unknown> {
    return this.#node.propose(request, undefined, MEMBER);
  }
}

function putOp(put: Partial<PutRequest>): RequestOp {
  return { request: { $case: 'requestPut', value: { ...PutRequest.create(), ...put } } };
}

function deleteOp(name: string): RequestOp {
  const value = DeleteRangeRequest.create({ key: Buffer.from(name, 'latin1') });
  return { request: { $case: 'requestDeleteRange', value } };
}

/** Runs the actions concurrently, but stays below the limit on pending proposals. */
async function inBatches<T>(items: T[], action: (item: T) => Promise<unknown>): Promise<void> {
  for (const batch of batches(items, () => 1, MAX_CONCURRENT_PROPOSALS)) {
    await Promise.all(batch.map(action));
  }
}

function sizeOf({ request }: RequestOp): number {
  const { key, value } = (request?.value ?? {}) as Partial<PutRequest>;
  return (key?.length ?? 0) + (value?.length ?? 0);
}
