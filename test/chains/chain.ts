/** Runs one random chain of commands, with faults, and checks everything after each step. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type KeyOperation, MAX_OPERATIONS_KEPT } from '#contract/keys/operations.ts';
import { deleteKeys, leaseKeys, renameKeys } from '#hosts/cli/keys/bulk/bulk-commands.ts';
import {
  forgetOperation,
  listOperations,
  resumeOperation,
  undoOperation,
} from '#hosts/cli/keys/bulk/operations.ts';
import { importKeys } from '#hosts/cli/keys/files.ts';
import { MAX_BULK_OPS } from '#services/keys/bulk-change.ts';
import { CHEAP_REVISIONS } from '#services/keys/revisions/replay-cost.ts';
import { remoteError } from '#services/testing/remote-error.ts';
import { reach } from './branches.ts';
import {
  checkOffers,
  checkReport,
  checkRow,
  isInDoubt,
  isMisjudged,
  sumOf,
  wasRefused,
} from './checks.ts';
import type { Commit, Row } from './cluster.ts';
import { runWithFault } from './faults.ts';
import type { Change, Operation } from './model.ts';
import { planRevert, revertCommand } from './revert.ts';
import { changesOf, checkSave } from './save.ts';
import type { Command } from './terminal.ts';
import { FOLDERS, LEASES, type World } from './world.ts';

/** Ends a chain early, because the app cannot know what the model knows. */
class Undecidable extends Error {}

export class Chain {
  readonly #world: World;
  #list: KeyOperation[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  async run(): Promise<void> {
    const world = this.#world;
    try {
      this.#fill();
      // Only such a deletion gives a revert more keys than it reads at a time.
      if (!world.isPlain && world.names.length > MAX_BULK_OPS) await this.#revertDeletion('a/');
      for (let i = 0; world.isCrowded && i < 2 * MAX_OPERATIONS_KEPT; i++) {
        world.beginStep();
        await this.#start();
      }
      for (let steps = world.random.below(10) === 0 ? 30 : 8; steps > 0; steps--) {
        // After a kill, the app depends on the history.
        if (!world.isPlain) world.age(world.hasUnsettled ? 2 : 12);
        world.beginStep();
        await this.#step();
      }
    } catch (error) {
      if (!(error instanceof Undecidable)) throw error;
    } finally {
      world.terminal.dispose();
    }
  }

  /**
   * Takes as many steps as can be undone, and undoes them, newest first. In every third chain, another client writes the
   * current value of a key again in between, and the key must end with that value.
   */
  async runAndStepBack(): Promise<void> {
    const world = this.#world;
    const { model } = world;
    world.hasFaults = false;
    try {
      this.#fill();
      world.beginStep();
      const keys = FOLDERS.flatMap((folder) => world.names.map((name) => folder + name));
      const rows = () => new Map(keys.map((key) => [key, model.row(key)]));
      const start = rows();
      const steps = 1 + world.random.below(MAX_OPERATIONS_KEPT);
      const rewrittenAt = world.random.below(3 * steps);
      let kept: [key: string, row: Row] | undefined;
      for (let step = 0; step < steps; step++) {
        await this.#ownStep();
        const key = world.cluster.log
          .at(-1)
          ?.rows.keys()
          .find((one) => model.row(one));
        if (step === rewrittenAt && key !== undefined) {
          kept = [key, model.row(key)];
          world.cluster.write(...kept);
        }
        world.beginStep();
      }
      for (const operation of model.operations.toReversed()) {
        await this.#undo(operation);
        world.beginStep();
      }
      if (kept === undefined) assert.deepEqual(rows(), start, 'it has not returned to the start');
      else assert.deepEqual(model.row(kept[0]), kept[1], "another client's write is lost");
    } finally {
      world.terminal.dispose();
    }
  }

  #fill(): void {
    const world = this.#world;
    for (const name of world.names) {
      world.put(`a/${name}`);
      if (world.random.below(2) === 0) world.put(`b/${name}`);
    }
  }

  #ownStep(): Promise<void> {
    const roll = this.#world.random.below(8);
    if (roll < 2) return this.#save();
    if (roll < 4) return this.#changeOneKey();
    if (roll < 6) return this.#start();
    return roll < 7 ? this.#attach() : this.#revert();
  }

  /** Renames or duplicates a key. No name is the prefix of another. */
  async #changeOneKey(): Promise<void> {
    const world = this.#world;
    const keys = FOLDERS.flatMap((folder) => world.names.slice(0, 2).map((name) => folder + name));
    const existing = keys.filter((key) => world.model.row(key));
    if (existing.length === 0) return this.#save();
    const [kind, from] = [world.pick(['move', 'copy'] as const), world.pick(existing)];
    const to = world.pick(keys.filter((key) => key !== from));
    world.transcript.push(`$ ${kind} ${from} ${to} --overwrite`);
    await this.#begin({ kind, from, to, overwrite: true }, (output) =>
      renameKeys(kind, [from], { to, overwrite: true, yes: true }, output),
    );
  }

  async #step(): Promise<void> {
    const world = this.#world;
    const listed = world.model.operations.filter(({ isListed }) => isListed);
    const unfinished = listed.filter(({ isFinished }) => !isFinished);
    const roll = world.random.below(world.isPlain ? 20 : 28);
    if (roll >= 20) return this.#wideStep(roll - 20);
    if (listed.length === 0 || roll < 3) return this.#start();
    if (roll < 7) return this.#undo(listed.at(-1) as Operation);
    if (roll < 12) return this.#undo(world.pick(listed));
    if (roll < 15) return this.#resume(world.pick([...unfinished, world.pick(listed)]));
    if (roll < 17) return this.#forget(world.pick(listed));
    const key = world.pick(FOLDERS) + world.pick(world.names);
    if (roll === 17 || world.hasUnsettled) world.put(key);
    else if (roll === 18) world.cluster.write(key, null);
    else world.cluster.endLease(world.pick(LEASES));
  }

  async #wideStep(roll: number): Promise<void> {
    if (roll < 2) return this.#saveAndUndo();
    if (roll < 4) return this.#revert();
    if (roll < 5 || this.#world.hasUnsettled) return this.#attach();
    return roll < 6 ? this.#revertDeletion(this.#world.pick(FOLDERS)) : this.#undoAfterDeletion();
  }

  /** The undo of a save depends on the undos before it, so some steps go back and forth. */
  async #saveAndUndo(): Promise<void> {
    const world = this.#world;
    await this.#save();
    for (let undos = world.pick([0, 0, 1, 2]); undos > 0; undos--) {
      const edits = world.model.operations.filter(({ isEdit, isListed }) => isEdit && isListed);
      if (edits.length === 0) return;
      world.beginStep();
      await this.#undo(world.pick([...edits.slice(-1), ...edits.slice(-3)]));
    }
  }

  async #revertDeletion(folder: string): Promise<void> {
    const world = this.#world;
    world.cluster.deleteFolder(folder);
    world.beginStep();
    await this.#revert(world.cluster.log.at(-1));
  }

  /** Another client creates a key that an operation has deleted, and deletes it again. Only the history shows that. */
  async #undoAfterDeletion(): Promise<void> {
    const world = this.#world;
    const deletedBy = ({ inEffect }: Operation): string[] =>
      inEffect.flatMap(({ keys }) => keys).filter((key) => world.model.row(key) === null);
    const target = world.model.operations.findLast(
      (one) => one.isListed && deletedBy(one).length > 0,
    );
    if (target === undefined) return this.#start();
    const key = world.pick(deletedBy(target));
    world.put(key);
    world.cluster.write(key, null);
    if (world.random.below(4) > 0) world.growHistory();
    if (world.random.below(3) === 0) world.compact(world.cluster.revision);
    world.beginStep();
    await this.#undo(target);
  }

  async #start(): Promise<void> {
    const world = this.#world;
    const kind = world.pick(['delete', 'copy', 'move', 'import'] as const);
    const from = world.pick(['a/', ...FOLDERS]);
    const to = world.pick(FOLDERS.filter((folder) => folder !== from));
    const overwrite = world.random.below(3) > 0;
    const flags = { prefix: [from], yes: true as const, ...(overwrite && { overwrite }) };
    const values = Object.fromEntries(world.names.map((name) => [from + name, world.value()]));
    const change: Change = { kind, from, to, overwrite, values };
    const command: Command = (output) => {
      if (kind === 'delete') return deleteKeys([], flags, output);
      if (kind !== 'import') return renameKeys(kind, [], { ...flags, to }, output);
      const file = join(world.terminal.scratch, 'file');
      const lines = Object.entries(values).map(([key, value]) => JSON.stringify({ key, value }));
      writeFileSync(file, lines.join('\n'));
      return importKeys(file, { format: 'jsonl', ...(overwrite && { overwrite }) }, output);
    };
    world.transcript.push(`$ ${kind} ${from} ${to} ${overwrite ? '--overwrite' : ''}`);
    await this.#begin(change, command);
  }

  async #attach(): Promise<void> {
    const world = this.#world;
    const [from, lease] = [world.pick(FOLDERS), world.pickLease()];
    world.transcript.push(`$ lease ${from} ${lease}`);
    await this.#begin({ kind: 'lease', from, lease }, (output) =>
      leaseKeys(lease === 0n ? null : lease.toString(16), [], { prefix: [from] }, output),
    );
  }

  async #revert(chosen?: Commit): Promise<void> {
    const world = this.#world;
    const recent = world.cluster.log.filter(({ rows }) => rows.size > 0).slice(-6);
    const commit = chosen?.rows.size ? chosen : world.pick(recent);
    const keys = [...commit.rows.keys()];
    const prefix = world.pick(['', world.pick(keys).slice(0, 2)]);
    const request = { commit, prefix, includesLeased: world.random.below(3) > 0 };
    // Whether a long history is checked for later deletions depends on its cost, which the model does not know.
    const isOld = world.cluster.revision - commit.revision > CHEAP_REVISIONS;
    if (isOld && keys.some((key) => world.model.isDeletedAgain(key, commit.revision))) return;
    world.transcript.push(
      `$ revert ${commit.revision} (${keys}) ${prefix} ${request.includesLeased}`,
    );
    const expected = planRevert(world.model, request);
    const command = revertCommand(request, expected, { namesKeys: world.random.below(3) === 0 });
    const isReadable = commit.revision > world.cluster.compactedAt;
    if (!isReadable) reach('revert: compacted');
    await this.#begin({ kind: 'revert', rows: expected.rows }, command, isReadable);
  }

  async #begin(change: Change, command: Command, isOffered = true): Promise<void> {
    const planned = this.#world.model.plan(change);
    await this.#operate(command, { planned, existing: planned, isOffered });
  }

  async #save(): Promise<void> {
    const world = this.#world;
    const rows = new Map<string, Row>();
    for (let count = world.pick([1, 1, 2, 3, 6]); count > 0; count--) {
      const key = world.pick(['a/', ...FOLDERS]) + world.pick(world.names.slice(0, 4));
      const isDeleted = world.model.row(key) && !world.hasUnsettled && world.random.below(4) === 0;
      const lease = world.pick([world.model.row(key)?.lease ?? 0n, world.pickLease()]);
      rows.set(key, isDeleted ? null : { value: world.value(), lease });
    }
    const maySplit = world.random.below(4) > 0;
    const faults = [null, null, null, 'refusal', 'conflict'] as const;
    const fault = world.hasFaults ? world.pick(faults) : null;
    let remaining = world.random.below(2);
    world.cluster.onWrite = async (apply) => {
      if (fault === null || remaining-- !== 0) return apply();
      if (fault === 'refusal') throw remoteError('NoSpace');
      world.put([...rows.keys()].at(-1) as string);
      return apply();
    };
    const save = world.model.plan({ kind: 'save', rows });
    const result = await world.terminal.save(changesOf(rows, world.model), maySplit);
    world.transcript.push(
      `$ save ${[...rows.keys()]}: ${result.undoId} ${result.stop?.kind ?? ''}`,
    );
    if (result.undoId !== undefined) world.model.add(save, result.undoId);
    world.absorb(save);
    save.isFinished = true;
    checkSave(save, result, { maySplit, fault: remaining < 0 ? fault : null });
    await this.#checkList((gone) => this.#hasExpired(gone));
  }

  async #undo(target: Operation): Promise<void> {
    const world = this.#world;
    const { id } = target;
    world.transcript.push(`$ undo ${id}`);
    const isKnown = !isInDoubt(world.model, target) && target.written.size > 0;
    const planned = target.planUndo();
    // The list does not show that a later change blocks the undo of a save.
    const mayBeBlocked = target.isEdit && world.model.due(planned).length === 0;
    const isOffered = isKnown && !mayBeBlocked ? this.#shown(target).progress.canUndo : null;
    if (isOffered && world.random.below(4) === 0) {
      const { out } = await world.run((output) => undoOperation(id, { dryRun: true }, output));
      const due = world.model.due(planned).length;
      // It may also restore keys whose deletion is compacted, or whose later steps are no longer listed.
      const most = world.model.allowed(planned).length;
      assert(due <= sumOf(out) && sumOf(out) <= most, 'the dry run is wrong');
      reach('step: dry run');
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
    this.#world.transcript.push(`$ resume ${existing.id}`);
    const { model } = this.#world;
    const { canResume } = this.#shown(existing);
    // As for a new undo, the list does not show that a later change blocks the undo of a save.
    const mayBeBlocked = canResume && existing.isEdit && model.due(existing).length === 0;
    const isOffered = isInDoubt(model, existing) || mayBeBlocked ? null : canResume;
    const command: Command = (output) => resumeOperation(existing.id, {}, output);
    await this.#operate(command, { planned: null, existing, isOffered });
  }

  async #forget(target: Operation): Promise<void> {
    this.#world.transcript.push(`$ forget ${target.id}`);
    const result = await this.#world.run((output) => forgetOperation(target.id, {}, output));
    // A finished undo is forgotten together with the operation that it undid.
    const along = [target];
    for (let one = target; one.isFinished && one.parent; one = one.parent) along.push(one.parent);
    await this.#checkList((gone) => result.code === 0 && along.includes(gone));
    assert.equal(target.isListed, result.code !== 0, 'the exit code of forget is wrong');
    checkOffers(result, null, this.#list);
    if (result.code === 0) reach('step: forget');
  }

  /** Runs a command that either creates the operation `planned`, or continues `existing`, or is refused. */
  async #operate(
    command: Command,
    step: { planned: Operation | null; existing: Operation | null; isOffered: boolean | null },
  ): Promise<void> {
    const world = this.#world;
    const { result, isStruck, isKilled } = await runWithFault(world, command);
    const { operations } = world.model;
    const list = await world.terminal.list();
    const added = list.find(({ id }) => !operations.some((one) => one.id === id));
    if (added && step.planned) world.model.add(step.planned, added.id);
    const running = added ? step.planned : wasRefused(result) ? null : step.existing;
    const writtenBefore = running?.written.size ?? 0;
    world.absorb(running);
    if (running !== null && running.written.size > writtenBefore) {
      const verb = running.parent === null ? 'run' : 'undo';
      const isRedo = running.parent !== null && running.applies;
      reach(!added ? 'step: resume' : isRedo ? 'step: redo' : `${verb}: ${running.change.kind}`);
    }
    if (
      operations.some((one) => list.some((shown) => shown.id === one.id && isMisjudged(one, shown)))
    ) {
      reach('outcome: misjudged within its margin');
      throw new Undecidable();
    }
    if (result.error?.message.startsWith('cannot tell whether a lost write')) {
      assert(world.model.isCompacted, 'it doubts a write that the history shows');
      reach('outcome: unknown');
      throw new Undecidable();
    }
    if (running !== null && isKilled) {
      Object.assign(running, { isUnsettled: true, wasKilled: true });
    } else if (running !== null) {
      running.isFinished = !result.err.includes('To resume');
      const { change, parent } = running;
      const lacksLease = change.kind === 'lease' && !parent && world.model.hasEnded(change.lease);
      assert(running.isFinished || isStruck || lacksLease, 'it stopped without a fault');
      const listing: Command = (output) => listOperations(running.id, {}, output);
      const reasons = result.err.includes('For the reasons') ? (await world.run(listing)).out : '';
      checkReport(world.model, running, result, {
        reasons: reasons.split('\n').slice(0, -1),
        excluded: running === step.planned ? running.occupied : 0,
      });
    }
    await this.#checkList((gone) => this.#hasExpired(gone));
    // The end of a lease can block the undo of a save after it has started.
    const isBlocked = isStruck && result.error?.code === 'Conflict';
    if (!isKilled) checkOffers(result, isBlocked ? null : step.isOffered, this.#list);
  }

  /** Any new operation, including a save, deletes the old ones that are beyond their limit and no longer needed. */
  #hasExpired(gone: Operation): boolean {
    const isSpent = gone.isFinished || gone.reverted > 0 || gone.parent?.isListed === false;
    if (!isSpent || !this.#world.model.isBeyondLimit(gone)) return false;
    reach('size: more operations than are kept');
    return true;
  }

  async #checkList(mayVanish: (operation: Operation) => boolean): Promise<void> {
    const world = this.#world;
    this.#list = await world.terminal.list();
    const { out } = await world.terminal.run((output) =>
      listOperations(undefined, { edits: true }, output),
    );
    for (const one of world.model.operations) {
      const shown = this.#list.find(({ id }) => id === one.id);
      if (shown?.progress.uncertain === 0) one.isUnsettled = false;
      if (shown !== undefined) assert(one.isListed, `it has reappeared: ${one.id}`);
      if (shown !== undefined || !one.isListed) continue;
      const isUseless = one.isSuperseded || (one.parent !== null && one.written.size === 0);
      const isExcused = isUseless || mayVanish(one) || isInDoubt(world.model, one);
      assert(isExcused, `it has disappeared: ${one.id}`);
      one.isListed = false;
    }
    for (const one of world.model.operations.filter(({ isListed }) => isListed)) {
      const row = out.split('\n').find((line) => line.startsWith(`${one.id} `));
      checkRow(world.model, one, this.#shown(one), row ?? '');
    }
  }

  #shown({ id }: Operation): KeyOperation {
    return this.#list.find((one) => one.id === id) as KeyOperation;
  }
}
