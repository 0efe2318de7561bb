/** Runs one random chain of commands, with faults, and checks everything after each step. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Random, seededRandom } from '#base/prng.ts';
import { type KeyOperation, MAX_OPERATIONS_KEPT } from '#contract/keys/operations.ts';
import { deleteKeys, renameKeys } from '#hosts/cli/keys/bulk/bulk-commands.ts';
import {
  cancelOperation,
  forgetOperation,
  listOperations,
  resumeOperation,
  undoOperation,
} from '#hosts/cli/keys/bulk/operations.ts';
import { importKeys } from '#hosts/cli/keys/files.ts';
import { RemoteError } from '#remote/errors.ts';
import { MAX_BULK_OPS } from '#services/keys/bulk-change.ts';
import { remoteError } from '#services/testing/remote-error.ts';
import { checkOffers, checkReport, checkRow, isInDoubt, sumOf } from './checks.ts';
import { Cluster } from './cluster.ts';
import { type Change, Model, type Operation } from './model.ts';
import { type Command, type Result, Terminal } from './terminal.ts';

const FOLDERS = ['a/', 'b/', 'c/'];
const LEASES = [1n, 2n, 3n];
const FAULTS = [
  'cancel',
  'NoSpace',
  'PermissionDenied',
  'lost',
  'kill',
  'lateKill',
  'lease',
] as const;
const LOST = { code: 'Unavailable', outcome: 'unknown', elsewhere: true, endpoint: '' } as const;
const RETRY_DELAY_MS = 5_000;

export class Chain {
  /** The steps so far and their output, for the report of a failure. */
  readonly transcript: string[] = [];
  readonly #random: Random;
  readonly #cluster: Cluster;
  readonly #terminal: Terminal;
  readonly #model = new Model();
  readonly #names: string[];
  #list: KeyOperation[] = [];
  #commitsSeen = 0;

  /** Most chains have a few keys and a low limit per transaction, which is quick. Some fill transactions of full size. */
  constructor(seed: number) {
    this.#random = seededRandom(seed);
    const isLarge = this.#random.below(20) === 0;
    this.#names = Array.from({ length: isLarge ? 200 : 6 }, (_, i) => `${100 + i}`);
    this.#cluster = new Cluster(isLarge ? MAX_BULK_OPS : this.#pick([2, 4]), LEASES);
    this.#terminal = new Terminal(this.#cluster.connect(this.#pick([0, 100])));
  }

  async run(): Promise<void> {
    try {
      for (const name of this.#names) {
        this.#put(`a/${name}`);
        if (this.#random.below(2) === 0) this.#put(`b/${name}`);
      }
      // A long chain outgrows the number of operations that are kept.
      for (let steps = this.#random.below(10) === 0 ? 30 : 8; steps > 0; steps--) {
        this.#absorb(null);
        this.#model.beginStep();
        await this.#step();
      }
    } finally {
      this.#terminal.dispose();
    }
  }

  async #step(): Promise<void> {
    const listed = this.#model.operations.filter(({ isListed }) => isListed);
    const unfinished = listed.filter(({ isFinished }) => !isFinished);
    const roll = this.#random.below(20);
    if (listed.length === 0 || roll < 3) return this.#start();
    if (roll < 7) return this.#undo(listed.at(-1) as Operation);
    if (roll < 12) return this.#undo(this.#pick(listed));
    if (roll < 15) return this.#resume(this.#pick([...unfinished, this.#pick(listed)]));
    if (roll < 17) return this.#forget(this.#pick(listed));
    const key = this.#pick(FOLDERS) + this.#pick(this.#names);
    if (roll === 17 || this.#hasUnsettled) this.#put(key);
    else if (roll === 18) this.#cluster.write(key, null);
    else this.#cluster.endLease(this.#pick(LEASES));
  }

  /** While this holds, no other client deletes keys, because nothing could distinguish that from the lost deletion. */
  get #hasUnsettled(): boolean {
    return this.#model.operations.some(({ isUnsettled }) => isUnsettled);
  }

  async #start(): Promise<void> {
    const kind = this.#pick(['delete', 'copy', 'move', 'import'] as const);
    const from = this.#pick(['a/', ...FOLDERS]);
    const to = this.#pick(FOLDERS.filter((folder) => folder !== from));
    const overwrite = this.#random.below(3) > 0;
    const flags = { prefix: [from], yes: true as const, ...(overwrite && { overwrite }) };
    const values = Object.fromEntries(this.#names.map((name) => [from + name, this.#value()]));
    const change: Change = { kind, from, to, overwrite, values };
    const command: Command = (output) => {
      if (kind === 'delete') return deleteKeys([], flags, output);
      if (kind !== 'import') return renameKeys(kind, [], { ...flags, to }, output);
      const file = join(this.#terminal.scratch, 'file');
      const lines = Object.entries(values).map(([key, value]) => JSON.stringify({ key, value }));
      writeFileSync(file, lines.join('\n'));
      return importKeys(file, { ...flags, format: 'jsonl' }, output);
    };
    const planned = this.#model.plan(change);
    this.transcript.push(`$ ${kind} ${from} ${to} ${overwrite ? '--overwrite' : ''}`);
    await this.#operate(command, { planned, existing: planned, isOffered: true });
  }

  async #undo(target: Operation): Promise<void> {
    const { id } = target;
    this.transcript.push(`$ undo ${id}`);
    const isKnown = !isInDoubt(this.#model, target) && target.written.size > 0;
    const isOffered = isKnown ? this.#shown(target).progress.canUndo : null;
    const planned = target.planUndo();
    if (isOffered && this.#random.below(4) === 0) {
      const { out } = await this.#run((output) => undoOperation(id, { dryRun: true }, output));
      assert.equal(sumOf(out), this.#model.due(planned).length, 'the dry run is wrong');
    }
    const existing = target.undos.findLast(({ isListed }) => isListed) ?? null;
    // An undo that was killed after its last transaction has nothing left to write, but can be completed.
    const isCompletion = existing?.isFinished === false && target.inEffect.length === 0;
    await this.#operate((output) => undoOperation(id, {}, output), {
      planned,
      existing,
      isOffered: isCompletion ? null : isOffered,
    });
  }

  async #resume(existing: Operation): Promise<void> {
    this.transcript.push(`$ resume ${existing.id}`);
    const isOffered = isInDoubt(this.#model, existing) ? null : this.#shown(existing).canGoOn;
    const command: Command = (output) => resumeOperation(existing.id, {}, output);
    await this.#operate(command, { planned: null, existing, isOffered });
  }

  async #forget(target: Operation): Promise<void> {
    this.transcript.push(`$ forget ${target.id}`);
    const result = await this.#run((output) => forgetOperation(target.id, {}, output));
    // A finished undo is forgotten together with the operation that it undid.
    const along = [target];
    for (let one = target; one.isFinished && one.parent; one = one.parent) along.push(one.parent);
    await this.#checkList((gone) => result.code === 0 && along.includes(gone));
    assert.equal(target.isListed, result.code !== 0, 'the exit code of forget is wrong');
    checkOffers(result, null, this.#list);
  }

  /** Runs a command that either creates the operation `planned`, or continues `existing`, or is refused. */
  async #operate(
    command: Command,
    step: { planned: Operation | null; existing: Operation | null; isOffered: boolean | null },
  ): Promise<void> {
    const { result, isStruck, isKilled } = await this.#runWithFault(command);
    const { operations } = this.#model;
    const list = await this.#terminal.list();
    const added = list.find(({ id }) => !operations.some((one) => one.id === id));
    if (added && step.planned) this.#model.add(step.planned, added.id);
    const running = added ? step.planned : result.out === '' ? null : step.existing;
    this.#absorb(running);
    if (running !== null && isKilled) {
      Object.assign(running, { isUnsettled: true, wasKilled: true });
    } else if (running !== null) {
      running.isFinished = !result.err.includes('To resume');
      assert(running.isFinished || isStruck, 'it stopped without a fault');
      const listing: Command = (output) => listOperations(running.id, {}, output);
      const reasons = result.err.includes('For the reasons') ? (await this.#run(listing)).out : '';
      checkReport(this.#model, running, result, {
        reasons: reasons.split('\n').slice(0, -1),
        excluded: running === step.planned ? running.occupied : 0,
      });
    }
    await this.#checkList(
      (gone) =>
        operations.length - operations.indexOf(gone) > MAX_OPERATIONS_KEPT &&
        (gone.isFinished || gone.reverted > 0 || gone.parent?.isListed === false),
    );
    if (!isKilled) checkOffers(result, step.isOffered, this.#list);
  }

  async #runWithFault(command: Command) {
    const faults = this.#hasUnsettled ? FAULTS.slice(0, FAULTS.indexOf('kill')) : FAULTS;
    const fault = this.#random.below(5) < 2 ? null : this.#pick([...faults, 'cancel' as const]);
    const state = { isStruck: false, isKilled: false };
    let remaining = this.#random.below(1 + this.#random.below(6));
    let cancelled: Promise<Result> | undefined;
    this.#cluster.onWrite = async (apply) => {
      if (state.isKilled) throw remoteError('PermissionDenied');
      if (fault === null || remaining-- !== 0) return apply();
      state.isStruck = true;
      this.transcript.push(`(${fault})`);
      if (fault === 'NoSpace' || fault === 'PermissionDenied') throw remoteError(fault);
      if (fault === 'kill' || fault === 'lateKill') {
        state.isKilled = true;
        this.#terminal.freezeFiles();
        if (fault === 'lateKill') apply();
        throw remoteError('PermissionDenied');
      }
      if (fault === 'lease') this.#cluster.endLease(this.#pick(LEASES));
      if (fault === 'cancel') {
        await new Promise<void>((resolve) => {
          cancelled = this.#terminal.run((out) => cancelOperation(undefined, {}, out), resolve);
        });
      }
      const response = apply();
      if (fault !== 'lost') return response;
      setImmediate(() => this.#terminal.clock.advance(RETRY_DELAY_MS));
      throw new RemoteError(LOST, 'the response was lost');
    };
    const result = await this.#run(command);
    if (cancelled) assert.match((await cancelled).out, new RegExp(` ${sumOf(result.out)} key`));
    if (state.isKilled || this.#random.below(6) === 0) this.#terminal.restart();
    return { result, ...state };
  }

  async #checkList(mayVanish: (operation: Operation) => boolean): Promise<void> {
    this.#list = await this.#terminal.list();
    const { out } = await this.#terminal.run((output) => listOperations(undefined, {}, output));
    for (const one of this.#model.operations) {
      const shown = this.#list.find(({ id }) => id === one.id);
      if (shown?.progress.uncertain === 0) one.isUnsettled = false;
      if (shown !== undefined) assert(one.isListed, `it has reappeared: ${one.id}`);
      if (shown !== undefined || !one.isListed) continue;
      const isUseless = one.isSuperseded || (one.parent !== null && one.written.size === 0);
      const isExcused = isUseless || mayVanish(one) || isInDoubt(this.#model, one);
      assert(isExcused, `it has disappeared: ${one.id}`);
      one.isListed = false;
    }
    for (const one of this.#model.operations.filter(({ isListed }) => isListed)) {
      const row = out.split('\n').find((line) => line.startsWith(`${one.id} `));
      checkRow(this.#model, one, this.#shown(one), row ?? '');
    }
  }

  async #run(command: Command): Promise<Result> {
    const result = await this.#terminal.run(command);
    this.transcript.push(`${result.out}${result.err}${result.error ?? ''}`.trimEnd());
    return result;
  }

  /** Passes the cluster's new commits to the model. */
  #absorb(running: Operation | null): void {
    for (const commit of this.#cluster.log.slice(this.#commitsSeen)) {
      const author = commit.endedLease ? `the end of lease ${commit.endedLease}` : 'another client';
      if (!commit.isByApp && this.#commitsSeen > 0) {
        this.transcript.push(`(${author} changed ${[...commit.rows.keys()]})`);
      }
      this.#model.apply(commit, running);
    }
    this.#commitsSeen = this.#cluster.log.length;
  }

  #put(key: string): void {
    const leases = LEASES.filter((id) => this.#cluster.hasLease(id));
    this.#cluster.write(key, { value: this.#value(), lease: this.#pick([0n, 0n, ...leases]) });
  }

  #value(): string {
    return `v${this.#random.below(1_000_000)}`;
  }

  #shown({ id }: Operation): KeyOperation {
    return this.#list.find((one) => one.id === id) as KeyOperation;
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)] as T;
  }
}
