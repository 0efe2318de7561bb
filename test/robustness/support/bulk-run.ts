/**
 * Runs a seeded bulk operation and its undo while other clients write to the same keys and a fault occurs at a random
 * moment, then checks that each key is in an allowed state.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, seededRandom } from '#base/prng.ts';
import type { BulkAction, BulkProgress } from '#contract/keys/bulk.ts';
import type { RangeResponse } from '#proto/etcd/rpc.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { BulkOperations } from '#services/keys/bulk/bulk-operations.ts';
import { runBulk } from '#services/keys/bulk/bulk-runner.ts';
import type { StreamSink, StreamSource } from '#services/session/stream.ts';
import { creations, DistantConnection, newFolder } from '#services/testing/bulk.ts';

export type Trouble = 'none' | 'app' | 'connection' | 'compaction' | 'leader';
const TROUBLES: readonly Trouble[] = [
  ...(['none', 'app', 'app', 'app', 'connection', 'connection', 'compaction', 'leader'] as const),
];
/** The delay from a response to the fault. A transaction takes about this long, so its response may be lost. */
const MAX_DELAY_MS = 8;
/** With about 200 keys, this is enough for most transactions to conflict. */
const MAX_OTHER_WRITES = 60;
const KINDS = ['delete', 'move', 'copy', 'lease', 'import'] as const;

/** The cluster and the faults that can be injected into it. */
export interface TrialTarget {
  etcd: EtcdConnection;
  /** The endpoints that the app connects to. */
  endpoints: readonly string[];
  /** Makes the app send several transactions at a time. */
  isDistant: boolean;
  cutConnections(): void;
  /** Absent for a single-member cluster, where no other member can take over. */
  changeLeader?: () => Promise<void>;
}

/** A key's value and lease, or null if the key does not exist. */
type State = string | null;
/** Keys that change atomically, with their new states. */
type Step = ReadonlyMap<string, State>;

interface Plan {
  before: ReadonlyMap<string, State>;
  steps: readonly Step[];
  /** Steps whose destination already exists, unless another client deletes it. */
  blocked?: readonly Step[];
  begin(bulk: BulkOperations, sink: StreamSink<BulkProgress>): Promise<StreamSource>;
}

export class BulkTrial {
  readonly seed: number;
  readonly #random: Random;
  readonly #trialTarget: TrialTarget;
  readonly #prefix: string;
  readonly #folder = newFolder();
  /** The last state that other clients wrote to each key. */
  readonly #others = new Map<string, State>();
  /** Keys that other clients deleted at some point, which may have unblocked a step. */
  readonly #freed = new Set<string>();
  #bulk: BulkOperations;
  #connection: EtcdConnection;
  #problems: string[] = [];

  constructor(trialTarget: TrialTarget, seed: number) {
    this.seed = seed;
    this.#random = seededRandom(seed);
    this.#trialTarget = trialTarget;
    this.#prefix = `run-${seed}/`;
    this.#connection = this.#connect();
    this.#bulk = new BulkOperations(this.#connection, this.#folder);
  }

  /** Runs the trial and returns the violations found. */
  async run(): Promise<string[]> {
    const plan = await this.#plan();
    const stop = this.#writeMeanwhile([...plan.before.keys()]);
    try {
      const { id } = await this.#finish((sink) => plan.begin(this.#bulk, sink));
      await stop();
      await this.#checkKeys(plan, 'done');
      await this.#checkWords(plan, id);
      const stopAgain = this.#writeMeanwhile([...plan.before.keys()]);
      const back = await this.#finish((sink) => this.#bulk.undo({ id }, sink));
      await stopAgain();
      if (back.left !== 0) this.#wrong(`the undo left ${back.left} keys unrestored`);
      await this.#checkKeys(plan, 'undone');
    } finally {
      await stop();
      this.#connection.dispose();
    }
    return this.#problems;
  }

  #connect(): EtcdConnection {
    const { endpoints, isDistant } = this.#trialTarget;
    return isDistant ? new DistantConnection(endpoints) : new EtcdConnection(endpoints);
  }

  #wrong(what: string): void {
    this.#problems.push(`seed ${this.seed}: ${what}`);
  }

  /** Runs an operation to completion, resuming it after each interruption. */
  async #finish(
    begin: (sink: StreamSink<BulkProgress>) => Promise<StreamSource>,
  ): Promise<BulkProgress> {
    const trouble = TROUBLES[this.#random.below(TROUBLES.length)] as Trouble;
    const at = 1 + this.#random.below(this.#trialTarget.isDistant ? 12 : 4);
    const delayMs = this.#random.below(MAX_DELAY_MS);
    let failing: Promise<void> | undefined;
    let last = await this.#follow(begin, (progress) => {
      if (failing !== undefined || progress.ended !== null || progress.transactions < at) return;
      failing = sleep(delayMs).then(() => this.#fail(trouble));
    });
    await failing;
    if (failing !== undefined && trouble === 'app') this.#openAgain();
    for (let tries = 0; last.ended !== 'done'; tries++) {
      if (tries === 5)
        throw new Error(`seed ${this.seed}: the operation does not finish after ${trouble}`);
      const { id } = last;
      last = await this.#follow((sink) => this.#bulk.resume({ id }, sink));
    }
    return last;
  }

  #follow(
    begin: (sink: StreamSink<BulkProgress>) => Promise<StreamSource>,
    onProgress: (progress: BulkProgress) => void = () => {},
  ): Promise<BulkProgress> {
    return new Promise((resolve, reject) => {
      let last: BulkProgress | undefined;
      const push = (progress: BulkProgress) => {
        last = progress;
        onProgress(progress);
      };
      const end = (error?: unknown) => (last === undefined ? reject(error) : resolve(last));
      begin({ push, end }).catch(reject);
    });
  }

  #fail(trouble: Trouble): void {
    if (trouble === 'connection') this.#trialTarget.cutConnections();
    if (trouble === 'leader') void this.#trialTarget.changeLeader?.();
    if (trouble === 'compaction') void this.#compact();
    if (trouble !== 'app') return;
    // Simulate an app crash: no further requests get through.
    this.#connection.dispose();
    this.#bulk.dispose();
  }

  /** Simulates an app restart on the same files. */
  #openAgain(): void {
    this.#connection = this.#connect();
    this.#bulk = new BulkOperations(this.#connection, this.#folder);
  }

  async #compact(): Promise<void> {
    const { etcd } = this.#trialTarget;
    const { header } = await this.#range({ key: Buffer.from('x') });
    // Another trial may have compacted first.
    await etcd.compact({ revision: header?.revision ?? 1, physical: false }).catch(() => {});
  }

  /** Starts concurrent puts and deletes. The returned function stops them and waits for the last one. */
  #writeMeanwhile(keys: readonly string[]): () => Promise<void> {
    let isOver = false;
    const count = this.#random.below(3) === 0 ? 0 : this.#random.below(MAX_OTHER_WRITES);
    const write = async () => {
      for (let i = 0; i < count && !isOver; i++) {
        const key = keys[this.#random.below(keys.length)] as string;
        const value = this.#random.below(4) === 0 ? null : `of others ${i}`;
        await this.#writeOne(key, value);
      }
    };
    const writing = write();
    return async () => {
      isOver = true;
      await writing;
    };
  }

  /** Reads a range, retrying after a leader loss as any client would. */
  async #range(request: Parameters<EtcdConnection['range']>[0]): Promise<RangeResponse> {
    for (let tries = 0; ; tries++) {
      try {
        return await this.#trialTarget.etcd.range(request);
      } catch (error) {
        if (tries === 50) throw error;
        await sleep(100);
      }
    }
  }

  async #writeOne(key: string, value: string | null): Promise<void> {
    const { etcd } = this.#trialTarget;
    for (;;) {
      try {
        if (value !== null) await etcd.put({ key: Buffer.from(key), value: Buffer.from(value) });
        else await etcd.deleteRange({ key: Buffer.from(key) });
        this.#others.set(key, value === null ? null : `${value} @0`);
        if (value === null) this.#freed.add(key);
        return;
      } catch (error) {
        // The test has already failed and finished.
        if (/connection was closed/.test(String(error))) return;
        // Retry after a leader loss.
        await sleep(10);
      }
    }
  }

  async #plan(): Promise<Plan> {
    const { etcd } = this.#trialTarget;
    const random = this.#random;
    const size = 130 + random.below(130);
    const name = (folder: string, i: number) =>
      `${this.#prefix}${folder}/${String(i).padStart(3, '0')}`;
    const all = Array.from({ length: size }, (_, i) => i);
    const there = [
      ...all.map((i) => name('a', i)),
      ...all.filter(() => random.below(5) === 0).map((i) => name('b', i)),
    ];
    await runBulk(
      etcd,
      creations(there, (i) => `v${i}`),
    );
    const before = new Map<string, State>();
    for (const i of all) before.set(name('a', i), null).set(name('b', i), null);
    for (const [i, key] of there.entries()) before.set(key, `v${i} @0`);
    const kind = KINDS[random.below(KINDS.length)] as (typeof KINDS)[number];
    const { header } = await this.#range({ key: Buffer.from(there[0] as string) });
    const revision = header?.revision ?? 0;
    const a = Buffer.from(`${this.#prefix}a/`);
    const scope = { kind: 'prefix' as const, prefix: a };
    const bulk = (action: BulkAction, overwrite = false): Plan['begin'] => {
      return (operations, sink) =>
        operations.run({ scope, action, rules: { overwrite }, revision }, sink);
    };
    if (kind === 'import') {
      const keys = all.filter(() => random.below(2) === 0).map((i) => name('b', i));
      const steps = keys.map((key) => new Map([[key, 'of the file @0']]));
      const file = keys.map((key) => JSON.stringify({ key, value: 'of the file' })).join('\n');
      const begin: Plan['begin'] = async (operations, sink) => {
        const id = operations.imports.open({ format: 'jsonl' });
        await operations.imports.add(id, Buffer.from(file));
        return operations.runImport({ id, rules: { overwrite: true }, revision }, sink);
      };
      return { before, steps, begin };
    }
    if (kind === 'lease') {
      const { ID } = await etcd.leaseGrant({ ID: 0n, TTL: 3_600 });
      const steps = all.map((i) => new Map([[name('a', i), `v${i} @${ID}`]]));
      return { before, steps, begin: bulk({ kind, lease: ID.toString(16) }) };
    }
    if (kind === 'delete') {
      const steps = all.map((i) => new Map([[name('a', i), null]]));
      return { before, steps, begin: bulk({ kind }) };
    }
    const replace = random.below(2) === 0;
    const isFree = (i: number) => replace || before.get(name('b', i)) === null;
    const step = (i: number): Step => {
      const source: [string, State] = [name('a', i), kind === 'move' ? null : `v${i} @0`];
      return new Map([source, [name('b', i), `v${i} @0`]]);
    };
    const steps = all.filter(isFree).map(step);
    const blocked = all.filter((i) => !isFree(i)).map(step);
    const to = Buffer.from(`${this.#prefix}b/`);
    return { before, steps, blocked, begin: bulk({ kind, from: a, to }, replace) };
  }

  async #checkKeys({ before, steps, blocked = [] }: Plan, when: 'done' | 'undone'): Promise<void> {
    const key = Buffer.from(this.#prefix);
    const rangeEnd = Buffer.from(`${this.#prefix.slice(0, -1)}0`);
    const { kvs } = await this.#range({ key, rangeEnd });
    const now = new Map(kvs.map((kv) => [`${kv.key}`, `${kv.value} @${kv.lease}`]));
    const freed = blocked.filter((step) => [...step.keys()].some((k) => this.#freed.has(k)));
    const stepOf = new Map(
      [...steps, ...freed].flatMap((step) => [...step.keys()].map((name) => [name, step])),
    );
    for (const [name, old] of before) {
      const found = now.get(name) ?? null;
      const step = stepOf.get(name);
      const next = step?.get(name) ?? null;
      const allowed = this.#allowed(name, { old, next, step, when });
      if (allowed.includes(found)) continue;
      this.#wrong(`${when}: ${name} is ${found}, not ${allowed.join(' or ')}`);
    }
  }

  #allowed(
    name: string,
    key: { old: State; next: State; step: Step | undefined; when: 'done' | 'undone' },
  ): State[] {
    const { old, next, step, when } = key;
    const others = this.#others.get(name);
    if (typeof others === 'string') return [others];
    // A key that was created and deleted again is indistinguishable from one that never existed.
    if (others === null) return [null, old, ...(step === undefined ? [] : [next])];
    if (step === undefined) return [old];
    const isTouched = [...step.keys()].some((one) => this.#others.has(one));
    return isTouched ? [old, next] : [when === 'done' ? next : old];
  }

  /** Checks the operation's own report of skipped and changed keys. */
  async #checkWords({ before, steps }: Plan, id: string): Promise<void> {
    const left: string[] = [];
    await new Promise<void>((resolve, reject) => {
      this.#bulk.skippedKeys(id, {
        push: (keys) => left.push(...keys.map(({ key }) => Buffer.from(key).toString())),
        end: (error) => (error === undefined ? resolve() : reject(error)),
      });
    });
    for (const key of left) {
      if (!this.#others.has(key))
        this.#wrong(`${key} was skipped, although no other client changed it`);
    }
    const changes = steps.flatMap((step) =>
      [...step].filter(([key, next]) => next !== before.get(key)),
    );
    const [operation] = await new Promise<{ progress: BulkProgress }[]>((resolve, reject) => {
      const source = this.#bulk.follow({ push: resolve, end: reject });
      setImmediate(() => source.dispose());
    });
    const changed = operation?.progress.changed;
    if (this.#others.size === 0 && changed !== changes.length) {
      this.#wrong(`the operation reports that it changed ${changed} keys, not ${changes.length}`);
    }
  }
}
