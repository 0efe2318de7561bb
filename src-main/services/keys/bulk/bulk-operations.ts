/** Runs the bulk operations of one cluster, one at a time. Each operation can be resumed and undone. */

import { nameOf } from '#base/bytes.ts';
import { type Clock, sleep, systemClock } from '#base/clock.ts';
import { type Disposable, DisposableStore } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import { CodedError } from '#base/errors.ts';
import { withholdsLeased } from '#common/plans/verdict.ts';
import type { CallParsed } from '#contract/calls.ts';
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation, SkippedKey } from '#contract/keys/operations.ts';
import type { PlanPreview, PlanRules } from '#contract/keys/plan.ts';
import type { ImportCheck } from '#contract/keys/transfer.ts';
import type { StreamName, StreamParsed } from '#contract/streams.ts';
import { compareMessage } from '#messages/compare.ts';
import { keysMessage } from '#messages/keys.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { pausable } from '../../session/pausable.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { failure } from '../../shared/errors.ts';
import type { ClusterAccess } from '../../users/access.ts';
import { RoleCheck } from '../../users/role-check.ts';
import type { BulkChange } from '../bulk-change.ts';
import type { AppliedEdit } from '../key-edit.ts';
import type { ReplayPolicy } from '../revisions/replay-policy.ts';
import { bulkSteps, checkBulk, type PlanEtcd, withGrantedLease } from './bulk-plan.ts';
import type { RunProgress } from './bulk-progress.ts';
import { runBulk } from './bulk-runner.ts';
import {
  checkCreateOnly,
  checkMatch,
  checkReading,
  firstStagedKey,
  readAndCheck,
} from './import-check.ts';
import { ImportStaging, type ReadingChoice } from './import-staging.ts';
import { findUnsettled, JournalRecovery, type OpenJournal } from './journal-recovery.ts';
import { type ImportRequest, importSteps } from './key-import.ts';
import { leaseAdapterOf } from './lease-check.ts';
import type { OperationFile } from './operation-file.ts';
import { OperationFolder } from './operation-folder.ts';
import {
  type ApplyWork,
  editOf,
  type ImportWork,
  isRevert,
  type Work,
  writesPerKey,
} from './operation-header.ts';
import type { Operation } from './operation-state.ts';
import { targetsOf, toProgress, toView, unreadableView } from './operation-view.ts';
import {
  planEditUndo,
  remainingWork,
  stepsToCheck,
  undoStepsToCheck,
  unsentUndo,
} from './operation-work.ts';
import { type RetryOptions, retryingReader, withRetries } from './retry.ts';
import { recheckAfterOutage } from './same-cluster.ts';
import { firstChangedKey, stageChanges } from './staged-changes.ts';
import { guardedKeyReplay, type OutcomeSource } from './txn-outcome.ts';
import { checkUndo, countDeleted } from './undo-check.ts';
import { UndoDownloads } from './undo-downloads.ts';
import { namedKeysTest, rulesOf, toBulkAction, toImportRules } from './work-rules.ts';

/** A short retry deadline, so that the user soon learns whether an operation can start. */
const START_RETRY_FOR_MS = 5_000;
const STOP_POLL_MS = 20;

type RunInput<N extends StreamName> = Omit<StreamParsed<N>, 'clusterId' | 'stays' | 'skipErrors'> &
  Detachable;

/** With `stays`, the operation continues after its caller disconnects. */
interface Detachable {
  stays?: boolean;
}

interface Options extends Omit<RetryOptions, 'signal'> {
  access?: ClusterAccess;
}

export class BulkOperations implements Disposable {
  readonly imports: ImportStaging;
  readonly downloads = new UndoDownloads();
  readonly #etcd: EtcdConnection;
  readonly #access: ClusterAccess | undefined;
  readonly #folder: OperationFolder;
  readonly #retry: { retryForMs?: number; clock: Clock };
  readonly #changes = new Emitter<void>();
  #running: { id: string; controller: AbortController } | null = null;
  #isDisposed = false;

  /** With `access`, every plan is checked against the user's role before its first write. */
  constructor(etcd: EtcdConnection, folder: string, { access, ...retry }: Options = {}) {
    this.#access = access;
    this.#etcd = etcd;
    this.imports = new ImportStaging(folder);
    this.#folder = new OperationFolder(folder);
    this.#retry = { clock: systemClock, ...retry };
  }

  /** Streams a preview of an operation. Each item holds the totals so far. */
  check(
    input: Omit<StreamParsed<'keys.bulkCheck'>, 'clusterId'>,
    sink: StreamSink<PlanPreview>,
  ): StreamSource {
    const [etcd, access] = [this.#etcd, this.#access];
    return pausable(sink, async function* (signal) {
      const role = await RoleCheck.begin(access);
      yield* checkBulk(etcd, { ...input, role }, signal);
    });
  }

  /** Streams a preview of a staged import. Each item holds the totals so far. Throws NotFound. */
  checkImport(
    { id, format, encoding, ...request }: { id: string } & ImportRequest & ReadingChoice,
    sink: StreamSink<ImportCheck>,
  ): StreamSource {
    const read = this.imports.read.bind(this.imports, id, {
      format,
      encoding,
      prefix: request.prefix,
    });
    const { clock } = this.#retry;
    return pausable(sink, (signal) =>
      readAndCheck(this.#etcd, read, request, signal, clock, RoleCheck.begin(this.#access)),
    );
  }

  /** Starts an operation. Throws FailedPrecondition while another one is running. */
  run(
    { stays, ...request }: RunInput<'keys.bulkRun'>,
    sink: StreamSink<BulkProgress>,
  ): Promise<StreamSource> {
    return this.#start(sink, stays, async (role, signal) => {
      await role.checkSteps(() => bulkSteps(this.#startupReader, request, signal, role.keys));
      const { scope, revision, rules = {} } = request;
      const [first = { key: new Uint8Array() }] = targetsOf(scope);
      const action = toBulkAction(await withGrantedLease(this.#etcd, request.action), rules);
      return this.#create({ kind: 'bulk', scope, action, revision }, first.key);
    });
  }

  /** Starts importing a staged file. Throws FailedPrecondition while another operation is running. */
  runImport(
    input: RunInput<'keys.importRun'> & { skipErrors?: boolean },
    sink: StreamSink<BulkProgress>,
  ): Promise<StreamSource> {
    const { id, rules = {}, folder, revision, fileName } = input;
    return this.#start(sink, input.stays, (role, signal) =>
      this.imports.beginOperation(id, async (file) => {
        checkReading(file, input.skipErrors ?? false);
        if (folder) await checkMatch(file, folder);
        const { path, count, isNew, liveLeases } = file;
        const staged = { format: 'jsonl', count, isNew, liveLeases, revision, fileName } as const;
        const work: ImportWork = { kind: 'import', ...staged, ...toImportRules(rules, folder) };
        const etcd = this.#startupReader;
        await role.checkSteps(() => importSteps(etcd, path, work, null, signal, role.keys));
        await checkCreateOnly(this.#etcd, file, work);
        return this.#create(work, folder ?? (await firstStagedKey(path)), path);
      }),
    );
  }

  /** Starts applying changes that were planned in advance. Throws FailedPrecondition if there are none. */
  runChanges(
    { work, stays }: { work: Omit<ApplyWork, 'kind' | 'count'> } & Detachable,
    changes: AsyncIterable<BulkChange>,
    sink: StreamSink<BulkProgress>,
  ): Promise<StreamSource> {
    return this.#start(sink, stays, (role) =>
      this.imports.withScratchFile(async (path) => {
        const count = await stageChanges(path, role.checked(changes));
        if (count === 0) throw failure('FailedPrecondition', compareMessage('nothingSelected'));
        return this.#create({ kind: 'apply', count, ...work }, await firstChangedKey(path), path);
      }),
    );
  }

  /** Starts undoing an operation, or resumes an unfinished undo. Throws NotFound or FailedPrecondition. */
  undo(
    { id, stays, rules = {} }: RunInput<'keys.bulkUndo'>,
    sink: StreamSink<BulkProgress>,
    policy: ReplayPolicy = {},
  ) {
    return this.#start(sink, stays, async (role, signal) => {
      const undone = await this.#recovery.settleTree(id, (one) =>
        one.undos.find(({ canResume }) => canResume),
      );
      const unfinished = undone.requireUndoable(rules);
      if (unfinished) return { ...(await this.#reopen(unfinished, role, signal)), policy, rules };
      await this.#recovery.settle(id);
      const planned = { target: undone, earlierUndos: undone.undos, journal: undefined };
      await role.checkSteps(() => undoStepsToCheck(this.#folder, planned));
      const { firstKey, work } = undone.header;
      const edit = await planEditUndo(this.#startupReader, this.#folder, undone, rules);
      const undo: Work = { kind: 'undo', of: id, writesPerKey: writesPerKey(work), ...edit };
      if (isRevert(work)) undo.isOfRevert = true;
      if (undone.isReversal) undo.isRedo = true;
      if (!withholdsLeased(rules)) undo.includesLeased = true;
      return { ...(await this.#create(undo, firstKey)), policy, isNewUndo: true };
    });
  }

  /** Previews an undo, and throws what starting it would throw. A missing write permission is reported instead. */
  async checkUndo(
    id: string,
    signal: AbortSignal,
    policy: ReplayPolicy = {},
    { listsAll, rules: wanted = {} }: Partial<CallParsed<'keys.undoCheck'>> = {},
  ): Promise<PlanPreview> {
    this.#requireIdle();
    await this.#folder.requireUnclaimed();
    const [etcd, folder] = [this.#startupReader, this.#folder];
    const undone = await folder.get(id);
    const before = undone.requireUndoable(wanted);
    const rules = before ? resumedRules(before.header.work, wanted) : wanted;
    const { journal } = await this.#recovery.open(id);
    await journal.close();
    const resumed = before && (await folder.open(before.id, { withPending: true }));
    await resumed?.close();
    const earlierUndos = before?.earlierUndos ?? undone.undos;
    const planned = { target: undone, earlierUndos, journal: resumed };
    const role = await RoleCheck.begin(this.#access);
    await role.noteSteps(() => undoStepsToCheck(folder, planned));
    role.requireReadable();
    const verdict = role.verdict();
    const { edit } = await planEditUndo(etcd, folder, undone, rules);
    const source = { connection: this.#etcd, folder, policy, retry: { ...this.#retry, signal } };
    const undo = unsentUndo(source, planned);
    const rejectsConflicts = edit?.keys !== undefined && before === undefined;
    const uncertain = undone.progress.uncertain + undone.undoneUncertain;
    const check = await checkUndo(etcd, undo.steps, { signal, rejectsConflicts, listsAll, rules });
    return {
      ...check,
      uncertain,
      ...(undo.mayRestoreDeleted() && { mayRestoreDeleted: true }),
      ...verdict,
    };
  }

  /** Records the edits of one save, even while an operation is running, and returns the id that undoes it. */
  async recordEdit(...edits: [AppliedEdit, ...AppliedEdit[]]): Promise<string> {
    const id = await this.#folder.addEdit(...edits);
    this.#changes.emit();
    return id;
  }

  /** Resumes an interrupted operation. Throws NotFound or FailedPrecondition. */
  resume(
    { id, stays }: { id: string } & Detachable,
    sink: StreamSink<BulkProgress>,
    policy: ReplayPolicy = {},
  ) {
    return this.#start(sink, stays, async (role, signal) => {
      const operation = await this.#recovery.settleTree(id, (one) => one);
      operation.requireResumable();
      return { ...(await this.#reopen(operation, role, signal)), policy };
    });
  }

  /** Stops an operation between two rounds of transactions. Its stream reports the final progress. */
  async cancel(id: string): Promise<void> {
    if (this.#running?.id === id) this.#running.controller.abort();
    else await this.#folder.cancelElsewhere(id);
  }

  /** Deletes the record of an operation; see operation-retention.ts. Throws FailedPrecondition. */
  async dismiss(id: string): Promise<void> {
    for (const dismissed of await this.#folder.dismiss(id)) await this.imports.closeFor(dismissed);
    this.#changes.emit();
  }

  /** Streams the list of operations, and sends it again whenever one makes progress. */
  follow(sink: StreamSink<KeyOperation[]>): StreamSource {
    const publish = async () => {
      const listed = await this.#folder.list();
      sink.push(
        listed.flatMap((one) => {
          if (!('header' in one)) return unreadableView(one);
          const pid = this.#folder.runnerOf(one.id);
          return one.isHidden ? [] : { ...toView(one), ...(pid !== undefined && { pid }) };
        }),
      );
    };
    const push = () => void publish().catch((error: unknown) => sink.end(error));
    const subscriptions = new DisposableStore();
    subscriptions.add(this.#folder.followOthers(push));
    subscriptions.add(this.#changes.on(push));
    push();
    return subscriptions;
  }

  /** Passes the journal of an operation to `read`, which must not write to it. Throws NotFound or DataDir. */
  readJournal<T>(id: string, read: (journal: OperationFile) => Promise<T>): Promise<T> {
    return this.#folder.withJournal(id, read);
  }

  /** Returns for each key's name the revisions in which undos and reverts have deleted it. A redo does not count. */
  async revertingDeletions(after: number): Promise<Map<string, number[]>> {
    const deletions = new Map<string, number[]>();
    for (const { id, header, isRedo, progress } of await this.#folder.all()) {
      const isReverting = header.work.kind === 'undo' ? !isRedo : isRevert(header.work);
      if (!isReverting || progress.revision <= after) continue;
      await this.readJournal(id, async (journal) => {
        for await (const { steps, revision } of journal.done()) {
          for (const { key, put } of steps.flatMap(({ changes }) => changes)) {
            if (put === null) deletions.getOrInsert(nameOf(key), []).push(revision);
          }
        }
      });
    }
    return deletions;
  }

  skippedKeys(id: string, sink: StreamSink<SkippedKey[]>): StreamSource {
    const folder = this.#folder;
    return pausable(sink, async function* () {
      await using journal = await folder.open(id);
      for await (const keys of journal.skippedKeys()) yield [...keys];
    });
  }

  dispose(): void {
    this.#isDisposed = true;
    this.imports.dispose();
    this.#running?.controller.abort();
  }

  #requireIdle(): void {
    if (this.#running === null) return;
    throw failure(
      'FailedPrecondition',
      keysMessage('operationRunning'),
      keysMessage('waitOrCancel', { clusterId: this.#folder.clusterId }),
    );
  }

  /** An operation that was cancelled as it started is not listed, so the user could not see why it blocks the next. */
  async #waitForAbandoned(): Promise<void> {
    const isPassing = () => this.#running?.id === '' || this.#running?.controller.signal.aborted;
    for (let ms = 0; isPassing() && ms < START_RETRY_FOR_MS; ms += STOP_POLL_MS) {
      await sleep(STOP_POLL_MS, systemClock);
    }
  }

  async #start(
    sink: StreamSink<BulkProgress>,
    stays: boolean | undefined,
    open: (role: RoleCheck, signal: AbortSignal) => Promise<Opened>,
  ): Promise<StreamSource> {
    if (this.#running !== null) await this.#waitForAbandoned();
    this.#requireIdle();
    const controller = new AbortController();
    const running = { id: '', controller };
    this.#running = running;
    try {
      await this.#folder.claim(() => controller.abort());
      const opened = await open(await RoleCheck.begin(this.#access), controller.signal);
      this.#folder.announce(opened.id);
      running.id = opened.id;
      const operation = await this.#folder.get(opened.id);
      this.#run(operation, opened, controller.signal, sink).catch((error: unknown) =>
        sink.end(error),
      );
    } catch (error) {
      this.#folder.release();
      this.#running = null;
      // A journal may have turned out to be unreadable.
      this.#changes.emit();
      throw error;
    }
    return { dispose: () => (stays === true ? undefined : controller.abort()) };
  }

  async #run(
    operation: Operation,
    { id, journal, startRevision, policy = {}, isNewUndo, rules: wanted = {} }: Opened,
    signal: AbortSignal,
    sink: StreamSink<BulkProgress>,
  ): Promise<void> {
    const folder = this.#folder;
    const publish = (progress: RunProgress) => {
      void folder.setProgress(id, progress);
      operation.progress = progress;
      sink.push(toProgress(operation));
      this.#changes.emit();
    };
    // Reporting the id now lets the caller cancel before the first transaction.
    publish({ ...journal.progress, ended: null, error: null });
    await this.#recovery.settleOthers(operation, signal);
    const retry = { ...this.#retry, signal };
    const pinned = recheckAfterOutage(this.#etcd.pinnedTo(journal.header.etcdId), journal);
    const etcd = retryingReader(pinned, retry);
    const source = { etcd, connection: this.#etcd, folder, id, journal, retry, policy };
    const { steps, ...undoOptions } = remainingWork(source, operation);
    const { progress: resumeFrom, pending } = journal;
    const options = { ...retry, journal, resumeFrom, startRevision, pending, onProgress: publish };
    const writer = Object.assign(pinned, { replayKey: guardedKeyReplay(this.#etcd, retry.clock) });
    const { work } = journal.header;
    const [edit, isUndo] = [editOf(work), work.kind === 'undo'];
    const rejectsConflicts = edit?.keys !== undefined;
    const rules = resumedRules(work, wanted);
    // An edit is undone entirely or not at all, so it leaves no key out.
    const adaptsLeases = isUndo && (edit === null || !withholdsLeased(rules));
    const { thrown, ...end } = await runBulk(writer, steps, {
      ...options,
      ...undoOptions,
      rejectsConflicts,
      isNamed: namedKeysTest(operation.root.header),
      adaptLeases: adaptsLeases ? leaseAdapterOf(rules) : undefined,
      // The journal may have the only copy of a value that an undo restores.
      holdsOversized: isUndo,
    });
    const code = thrown instanceof CodedError ? thrown.code : null;
    const isRejected =
      (rejectsConflicts && code === 'Conflict') || (isNewUndo && code === 'Expensive');
    // An operation that stops because the app exits counts as interrupted, not as cancelled.
    if (this.#isDisposed && end.ended === 'cancelled') end.ended = null;
    try {
      try {
        const isMixed = isUndo || (work.kind === 'import' && work.deletion !== undefined);
        const deleted = isMixed ? await countDeleted(journal) : 0;
        if (deleted > 0) end.deleted = deleted;
        // This write fails if the disk is full.
        await journal.recordStop(end);
      } finally {
        await journal.close();
      }
      if (end.ended === 'done') await folder.removeImport(id);
      // A rejected undo leaves no record, so the next attempt is planned again.
      if (isRejected) await folder.remove(id);
      await folder.prune();
    } finally {
      folder.release();
      this.#running = null;
      publish(end);
      sink.end(thrown ?? (end.ended === 'done' ? findUnsettled(operation) : undefined));
    }
  }

  get #startupReader(): PlanEtcd & OutcomeSource {
    const retry = { retryForMs: START_RETRY_FOR_MS, ...this.#retry };
    const replay = guardedKeyReplay(this.#etcd, retry.clock);
    const replayKey: typeof replay = (...request) => withRetries(() => replay(...request), retry);
    return Object.assign(retryingReader(this.#etcd, retry), { replayKey });
  }

  get #recovery(): JournalRecovery {
    return new JournalRecovery(this.#startupReader, this.#folder, this.#retry.clock);
  }

  async #create(work: Work, firstKey: Uint8Array, file?: string): Promise<Opened> {
    const key = Buffer.from(firstKey.length === 0 ? [0] : firstKey);
    const probe = await this.#startupReader.range({ key, countOnly: true }, {});
    const header = {
      startedAtMs: Date.now(),
      etcdId: probe.header?.clusterId ?? 0n,
      firstKey: key,
      work,
    };
    const startRevision = probe.header?.revision ?? 0;
    return { ...(await this.#folder.create(header, file)), startRevision };
  }

  /** An undo that has changed nothing yet cannot identify its cluster, but the operation that it undoes can. */
  async #reopen(operation: Operation, role: RoleCheck, signal: AbortSignal): Promise<Opened> {
    const { id, parent } = operation;
    if (parent !== undefined) await this.#recovery.settle(parent.id);
    const opened = await this.#recovery.open(id);
    const { journal } = opened;
    const [etcd, retry] = [this.#startupReader, { ...this.#retry, signal }];
    const source = { etcd, connection: this.#etcd, folder: this.#folder, id, journal, retry };
    try {
      await role.checkSteps(() => stepsToCheck(source, operation, role.keys));
    } catch (error) {
      await journal.close();
      throw error;
    }
    return opened;
  }
}

interface Opened extends OpenJournal {
  policy?: ReplayPolicy;
  isNewUndo?: true;
  /** The rules of the request that resumes an undo. */
  rules?: PlanRules;
}

/** An operation keeps its rules, but the user may add the consent to leases when repeating an unfinished undo. */
function resumedRules(work: Work, wanted: PlanRules): PlanRules {
  return withholdsLeased(wanted) ? rulesOf(work) : wanted;
}
