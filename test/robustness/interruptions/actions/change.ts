/** Takes any change through its life: start, resume, undo. It judges every report on the way, and the writes. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Change, State } from '../oracles/history.ts';
import { doubt, fail, findWorst, type Verdict, YES } from '../oracles/verdict.ts';
import {
  type Claim,
  judgeCount,
  judgeFinished,
  judgeLastingError,
  judgeUncertainty,
  judgeUndone,
  judgeWrites,
  type Step,
  selectWrites,
  type Trace,
} from '../oracles/writes.ts';
import type { Scene } from '../scene.ts';
import type { Write } from '../system/witness.ts';
import {
  createOperator,
  type Listed,
  listThroughContract,
  type Operator,
  type Outcome,
} from './operators.ts';

const MAX_CONTESTED_KEYS = 3;
const LIST_POLL_MS = 100;
/** A resume or undo may fail once without a fault, because the connection may still be recovering. */
const MAX_CALM_FAILURES = 2;

export interface ChangePlan {
  steps: readonly Step[];
  /** A bulk operation must be listed once it has written. An edit is listed only if its response arrived. */
  isBulk: boolean;
  start(): Promise<Outcome>;
}

/** What the second client does to the keys, at each fault and before the undo. */
const RIVALS = ['idle', 'idle', 'editor', 'worker'] as const;

export async function checkChange(scene: Scene, plan: ChangePlan): Promise<void> {
  const known = scene.episode.driver === 'standalone' ? [] : await listThroughContract(scene);
  await new ChangeCheck(scene, plan, new Set(known?.map(({ id }) => id))).run();
}

class ChangeCheck {
  readonly #scene: Scene;
  readonly #plan: ChangePlan;
  readonly #operator: Operator;
  readonly #knownIds: ReadonlySet<string>;
  readonly #before: ReadonlyMap<string, State>;
  readonly #logStart: number;
  readonly #clusterId: bigint;
  readonly #rival: (typeof RIVALS)[number];
  #undoAt = Number.POSITIVE_INFINITY;
  #rivalWrites = 0;

  constructor(scene: Scene, plan: ChangePlan, knownIds: ReadonlySet<string>) {
    const { history, prefix, random } = scene;
    this.#scene = scene;
    this.#plan = plan;
    this.#operator = createOperator(scene, plan.isBulk ? (plan.steps[0]?.writes.size ?? 1) : 1);
    this.#knownIds = knownIds;
    this.#before = new Map(
      history.keysAt(prefix, history.revision).map((one) => [one.key, one.state]),
    );
    this.#logStart = history.log.length;
    this.#clusterId = scene.world.witness.clusterId;
    this.#rival = RIVALS[random.below(RIVALS.length)] ?? 'idle';
  }

  get #changes(): Change[] {
    const { history, prefix } = this.#scene;
    return history.log.slice(this.#logStart).filter(({ key }) => key.startsWith(prefix));
  }

  get #trace(): Trace {
    const [changes, undoAt, before] = [this.#changes, this.#undoAt, this.#before];
    const { wasCompacted } = this.#scene;
    const maySplitUndo =
      !this.#plan.isBulk && this.#scene.faults.some(({ name }) => name === 'http413');
    return { steps: this.#plan.steps, before, changes, undoAt, wasCompacted, maySplitUndo };
  }

  async run(): Promise<void> {
    const scene = this.#scene;
    const resumes = scene.random.below(2) === 0;
    scene.interfere = () => this.#interfere();
    await scene.begin();
    const outcome = await this.#plan.start();
    if (!outcome.isDone) scene.recordEnd(outcome.error);
    let operation = await this.#judge(outcome, null);
    const id = operation?.id;
    if (id !== undefined && operation?.canResume && resumes && !this.#isUndecidable(operation)) {
      operation = await this.#finish(() => this.#operator.resume(id), null);
    }
    if (id !== undefined) await this.#undo(id, operation);
    scene.interfere = async () => {};
    await scene.settle();
    scene.record('permitted writes', judgeWrites(this.#trace));
  }

  async #undo(id: string, operation: Listed | undefined): Promise<void> {
    const isOffered = operation?.canUndo === true;
    const hasWritten = selectWrites(this.#changes).some(({ isRolledBack }) => !isRolledBack);
    if (hasWritten && !isOffered) {
      // Without the history, the app may not recognize its own write. It must then report the count as unverified.
      const { uncertain = 0, unverified = 0 } = operation?.claim ?? {};
      const isAdmitted = this.#scene.wasCompacted && uncertain + unverified > 0;
      this.#scene.record(
        'listed count',
        (isAdmitted ? doubt : fail)(`${id} has written, but offers no undo`),
      );
    }
    if (!hasWritten && !isOffered) return;
    await this.#interfere();
    this.#undoAt = this.#changes.length;
    this.#scene.sentWrites.clear();
    await this.#finish(() => this.#operator.undo(id), id);
  }

  /** Repeats a resume or an undo until it is done, or has a lasting reason to fail. */
  async #finish(
    attempt: () => Promise<Outcome>,
    undoes: string | null,
  ): Promise<Listed | undefined> {
    const scene = this.#scene;
    for (let calmFailures = 0; ;) {
      const faultCount = scene.faults.length;
      const outcome = await attempt();
      const operation = await this.#judge(outcome, undoes);
      if (outcome.isDone || operation?.canResume === false || this.#isUndecidable(operation)) {
        scene.record('operation finishes', YES);
        return operation;
      }
      // An attempt that was cancelled as it started is not listed, but blocks the next one until it has stopped.
      const isBusy = /operation is running/.test(outcome.error ?? '');
      if (scene.faults.length === faultCount && !isBusy) calmFailures += 1;
      if (calmFailures === MAX_CALM_FAILURES) {
        scene.record(
          'operation finishes',
          this.#judgeLastingError(outcome.error ?? '', undoes !== null),
        );
        return operation;
      }
      if (calmFailures > 0) await scene.lane.waitForRecovery();
    }
  }

  /** After a compaction, nothing shows whether a key was created and deleted again. The app then leaves it to the user. */
  #isUndecidable(report: Pick<Outcome, 'error'> | undefined): boolean {
    return this.#scene.wasCompacted && /cannot tell whether/.test(report?.error ?? '');
  }

  #judgeLastingError(error: string, isUndo: boolean): Verdict {
    const { wasCompacted, wasRestored, world } = this.#scene;
    return judgeLastingError(error, {
      isUndo,
      isBulk: this.#plan.isBulk,
      wasCompacted,
      wasRestored,
      hasNewClusterId: world.witness.clusterId !== this.#clusterId,
      hasRivalWritten: this.#rivalWrites > 0,
    });
  }

  #judgeClaim(claim: Claim, changes: readonly Change[], isDone: boolean): Verdict {
    const { sentWrites, faults, world } = this.#scene;
    const planned = this.#plan.steps.reduce((sum, { writes }) => sum + writes.size, 0);
    // With TLS, the history shows the transactions, except for the last one that was sent.
    const applied = new Set(selectWrites(changes).map(({ revision }) => revision));
    const transactions = world.servers.tls ? applied.size + 1 : sentWrites.size;
    const flight = { planned, transactions, faults: faults.length, isDone };
    return findWorst([judgeCount(claim, changes), judgeUncertainty(claim, flight)]);
  }

  /** Judges an outcome and the row of its operation, which it returns. */
  async #judge(outcome: Outcome, undoes: string | null): Promise<Listed | undefined> {
    const scene = this.#scene;
    scene.notes.push(`${undoes === null ? 'change' : 'undo'}: ${JSON.stringify(outcome)}`);
    const operation = await this.#findOperation(undoes);
    const trace = this.#trace;
    const changes = undoes === null ? trace.changes : trace.changes.slice(trace.undoAt);
    if (outcome.claim !== null)
      scene.record('reported count', this.#judgeClaim(outcome.claim, changes, outcome.isDone));
    if (operation !== undefined || this.#plan.isBulk) {
      const claim = operation?.claim ?? { changed: 0, uncertain: 0 };
      scene.record('listed count', this.#judgeClaim(claim, changes, outcome.isDone));
    }
    if (!outcome.isDone && operation?.canResume !== false) return operation;
    if (undoes === null)
      scene.record('reported completion', judgeFinished(trace, !outcome.isComplete));
    else if (this.#isUndecidable(outcome))
      scene.record('undone state', doubt('the undo reports a write whose outcome is unknown'));
    else scene.record('undone state', judgeUndone(trace, !outcome.isComplete));
    return operation;
  }

  /** Waits until the operation has stopped, and the history has its writes. */
  async #findOperation(undoes: string | null): Promise<Listed | undefined> {
    const scene = this.#scene;
    for (; ; await sleep(LIST_POLL_MS)) {
      await scene.settle();
      const all = await this.#operator.list();
      if (all === null || all.some(({ isRunning }) => isRunning)) continue;
      await scene.settle();
      return all.find((one) => !this.#knownIds.has(one.id) && one.undoes === undoes);
    }
  }

  async #interfere(): Promise<void> {
    const { witness } = this.#scene.world;
    if (this.#rival === 'idle') return;
    await witness.sync();
    const writes = this.#rival === 'worker' ? this.#consumeKeys() : this.#editKeys();
    this.#rivalWrites += writes.length;
    this.#scene.notes.push(`the second client (${this.#rival}) writes ${writes.length} keys`);
    await witness.write(writes);
  }

  /** Deletes every key that the app has written, as the worker of a queue does. */
  #consumeKeys(): Write[] {
    const { history, prefix } = this.#scene;
    return selectWrites(history.keysAt(prefix, history.revision)).map(({ key }) => [key, null]);
  }

  #editKeys(): Write[] {
    const { random } = this.#scene;
    const keys = this.#plan.steps.flatMap(({ writes, reads = [] }) => [...writes.keys(), ...reads]);
    const chosen = Array.from(
      { length: MAX_CONTESTED_KEYS },
      () => keys[random.below(keys.length)],
    );
    return [...new Set(chosen as string[])].map((key) => [
      key,
      random.below(3) === 0 ? null : `rival ${this.#rivalWrites}`,
    ]);
  }
}
