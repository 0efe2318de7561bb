import { NEVER_PAUSED } from '#base/lease-pause.ts';
import type { TxnResponse } from '#proto/etcd/rpc.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { Backend } from '../../api/backend.ts';
import { checkTxnSize } from '../../api/checks.ts';
import type { LocalReads } from '../../api/local-reads.ts';
import type { StateMachine } from '../../apply/types.ts';
import { type Plan, planChange } from './change.ts';
import { V2Error } from './errors.ts';
import { replacedFile, type V2Event } from './layout.ts';
import type { V2Change, V2Read } from './request.ts';
import { largeNodeSteps, nodeSteps } from './tree.ts';

/** A node with local state, which is needed because planning a change reads several keys synchronously. */
export interface V2Backend extends Backend {
  readonly state: StateMachine;
  readonly reads: LocalReads;
}

/** Returns the last Unix time at which expiry was paused: now during a pause, or -Infinity if never. */
export type PausedAtMs = () => number;

/** An event and the store's index at that time. */
export interface V2Result {
  event: V2Event;
  index: number;
}

/** Fits the largest form and its keys. As in etcd, `--max-request-bytes` applies only to v3. */
const MAX_CHANGE_BYTES = 10.5 * 1024 * 1024;

const COUNTED = {
  set: 'sets',
  create: 'create',
  createInOrder: 'create',
  update: 'update',
  delete: 'delete',
  compareAndSwap: 'compareAndSwap',
  compareAndDelete: 'compareAndDelete',
} as const;
type Counted = (typeof COUNTED)[keyof typeof COUNTED] | 'gets';

/** The v2 keys of a cluster. Both methods throw V2Error and NodeError. */
export class V2Store {
  readonly pausedAtMs: PausedAtMs;
  readonly #backend: V2Backend;
  /** This member's request counters, by etcd's names. */
  readonly counts: Record<`${Counted}${'Success' | 'Fail'}`, number> & { expireCount: number } = {
    getsSuccess: 0,
    getsFail: 0,
    setsSuccess: 0,
    setsFail: 0,
    deleteSuccess: 0,
    deleteFail: 0,
    createSuccess: 0,
    createFail: 0,
    updateSuccess: 0,
    updateFail: 0,
    compareAndSwapSuccess: 0,
    compareAndSwapFail: 0,
    compareAndDeleteSuccess: 0,
    compareAndDeleteFail: 0,
    expireCount: 0,
  };
  readonly #names = { last: 0 };
  /** The last queued change of each path, which acts as a mutex. */
  readonly #busy = new Map<string, Promise<unknown>>();

  constructor(backend: V2Backend, pausedAtMs: PausedAtMs = NEVER_PAUSED) {
    this.pausedAtMs = pausedAtMs;
    this.#backend = backend;
  }

  read({ path, quorum, recursive, sorted }: V2Read): Promise<V2Result> {
    return this.#counted('gets', async () => {
      const { state, reads } = this.#backend;
      if (quorum) await this.#backend.linearizableRead();
      const listing = { recursive, sorted, pausedAtMs: this.pausedAtMs(), nowMs: Date.now() };
      const short = state.meter.ifShort(() => state.meter.run(nodeSteps(state, path, listing)));
      if (short !== undefined)
        return { event: { action: 'get', node: short }, index: state.revision };
      return reads.onView(function* (view) {
        const node = yield* largeNodeSteps(view, path, listing);
        return { event: { action: 'get', node }, index: view.head };
      });
    });
  }

  async change(change: V2Change, principal?: Principal): Promise<V2Result> {
    const { action } = change;
    const run = () =>
      isFree(change) ? this.#change(change, principal) : this.#serialized(change, principal);
    if (action !== 'expire') return this.#counted(COUNTED[action], run);
    const response = await run();
    this.counts.expireCount++;
    return response;
  }

  async #counted(what: Counted, run: () => Promise<V2Result>): Promise<V2Result> {
    try {
      const response = await run();
      this.counts[`${what}Success`]++;
      return response;
    } catch (error) {
      this.counts[`${what}Fail`]++;
      throw error;
    }
  }

  /** Serialises the changes of one path. If they ran concurrently, all but one would have to retry. */
  async #serialized(change: V2Change, principal?: Principal): Promise<V2Result> {
    const { path } = change;
    const before = this.#busy.get(path);
    const queued = (async () => {
      await before?.catch(() => {});
      return this.#change(change, principal);
    })();
    this.#busy.set(path, queued);
    try {
      return await queued;
    } finally {
      if (this.#busy.get(path) === queued) this.#busy.delete(path);
    }
  }

  async #change(change: V2Change, principal?: Principal): Promise<V2Result> {
    for (let isFresh = false; ; isFresh = true) {
      const plan = this.#plan(change, isFresh);
      if (plan === undefined) {
        await this.#backend.linearizableRead();
        continue;
      }
      checkTxnSize(plan.txn, MAX_CHANGE_BYTES);
      const { response, revision } = await this.#backend.propose<'txn'>(
        { $case: 'txn', value: plan.txn },
        undefined,
        principal,
      );
      if (!response.succeeded) continue;
      const event = atIndex(plan.event, revision);
      return { event: event.action === 'set' ? withOld(event, response) : event, index: revision };
    }
  }

  /** Returns undefined if planning fails on state that may be stale. */
  #plan(change: V2Change, isFresh: boolean): Plan | undefined {
    try {
      return planChange(this.#backend.state, change, Date.now(), this.#names);
    } catch (error) {
      if (isFresh || !(error instanceof V2Error)) throw error;
      return undefined;
    }
  }
}

/**
 * Returns true if the change does not depend on the existing node, and so need not wait for other changes of its path.
 */
function isFree(change: V2Change): boolean {
  if (change.action === 'set') return !change.dir && !change.refresh;
  return change.action === 'createInOrder';
}

/** Fills in prevNode from the transaction's response, because concurrent sets cannot know it in advance. */
function withOld(event: V2Event, { responses }: TxnResponse): V2Event {
  if (event.prevNode !== undefined) return event;
  const before = responses.flatMap(({ response }) => {
    if (response?.$case === 'responsePut') return response.value.prevKv ?? [];
    return response?.$case === 'responseDeleteRange' ? response.value.prevKvs : [];
  });
  const find = (key: string) => before.find((kv) => kv.key.toString() === key);
  return { ...event, prevNode: replacedFile(event.node.key ?? '', find, Date.now()) };
}

/** Fills in the index of a committed change. */
export function atIndex({ node, ...event }: V2Event, index: number): V2Event {
  const createdIndex = node.createdIndex ?? index;
  return { ...event, node: { ...node, modifiedIndex: index, createdIndex } };
}
