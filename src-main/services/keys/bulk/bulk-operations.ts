/** Operations on many keys of one cluster: one at a time; each can be gone on with, and undone. */
import type { Disposable } from '../../../base/disposable.ts';
import type {
  BulkAction,
  BulkCheck,
  BulkProgress,
  BulkScope,
} from '../../../contract/keys/bulk.ts';
import type { KeyOperation, LeftKey } from '../../../contract/keys/operations.ts';
import type { ImportCheck } from '../../../contract/keys/transfer.ts';
import type { EtcdConnection } from '../../../remote/connection.ts';
import { pausable } from '../../session/pausable.ts';
import type { StreamSink, StreamSource } from '../../session/stream.ts';
import { failure } from '../../shared/errors.ts';
import { Signal } from '../../shared/signal.ts';
import { checkBulk, type PlanEtcd } from './bulk-plan.ts';
import { runBulk, type Standing } from './bulk-runner.ts';
import { checkReading, firstKey, readAndCheck } from './import-check.ts';
import { ImportStaging, type ReadingChoice } from './import-staging.ts';
import type { ImportChoice } from './key-import.ts';
import type { OperationFile, Work } from './operation-file.ts';
import { type KeptOperation, OperationFolder } from './operation-folder.ts';
import {
  canGoOn,
  placesOf,
  toProgress,
  toView,
  undoneOf,
  unreadableView,
  writesPerKey,
} from './operation-view.ts';
import { settle, stepsOf } from './operation-work.ts';
import { type Patience, patientReader } from './patience.ts';
import { checkSameCluster } from './same-cluster.ts';

/** Whether it can begin is to be known soon. */
const BEGIN_PATIENCE_MS = 5_000;

interface ImportRunInput extends ImportChoice {
  id: string;
  /** Writes the rest of a file with faults. */
  skipFaults?: boolean;
}

/** Whoever asked for it goes, and it goes on. */
interface Stays {
  stays?: boolean;
}

export class BulkOperations implements Disposable {
  readonly imports: ImportStaging;
  readonly #etcd: EtcdConnection;
  readonly #folder: OperationFolder;
  readonly #limits: Pick<Patience, 'patienceMs'>;
  readonly #changes = new Signal<void>();
  #running: { id: string; controller: AbortController } | null = null;
  #isDisposed = false;

  constructor(etcd: EtcdConnection, folder: string, limits: Pick<Patience, 'patienceMs'> = {}) {
    this.#etcd = etcd;
    this.imports = new ImportStaging(folder);
    this.#folder = new OperationFolder(folder);
    this.#limits = limits;
  }

  /** Opens a check: each item is the whole of it so far. */
  check(
    input: { scope: BulkScope; action: BulkAction },
    sink: StreamSink<BulkCheck>,
  ): StreamSource {
    const { scope, action } = input;
    return pausable(sink, (signal) => checkBulk(this.#etcd, scope, action, signal));
  }

  /** What a staged file would change: each item is the whole of it so far. Throws NotFound. */
  checkImport(
    { id, overwrite, ...choice }: { id: string; overwrite: boolean } & ReadingChoice,
    sink: StreamSink<ImportCheck>,
  ): StreamSource {
    const read = this.imports.read.bind(this.imports, id, choice);
    return pausable(sink, (signal) => readAndCheck(this.#etcd, read, overwrite, signal));
  }

  /** Begins an operation. Throws FailedPrecondition while another runs. */
  run(
    { stays, ...asked }: { scope: BulkScope; action: BulkAction; revision: number } & Stays,
    sink: StreamSink<BulkProgress>,
  ): Promise<StreamSource> {
    return this.#start(sink, stays, () => {
      const [place = { key: new Uint8Array() }] = placesOf(asked.scope);
      return this.#create({ kind: 'bulk', ...asked }, place.key);
    });
  }

  /** Begins to write a staged file. Throws FailedPrecondition while another operation runs. */
  runImport(
    { id, stays, skipFaults = false, ...choice }: ImportRunInput & Stays,
    sink: StreamSink<BulkProgress>,
  ): Promise<StreamSource> {
    return this.#start(sink, stays, () =>
      this.imports.beginOperation(id, async (file) => {
        checkReading(file, skipFaults);
        const { path, count, isNew } = file;
        const work: Work = { kind: 'import', format: 'jsonl', count, isNew, ...choice };
        return this.#create(work, await firstKey(path), path);
      }),
    );
  }

  /**
   * Begins to put back what an operation changed, or goes on with what is left of it. Throws NotFound,
   * FailedPrecondition.
   */
  undo({ id, stays }: { id: string } & Stays, sink: StreamSink<BulkProgress>) {
    return this.#start(sink, stays, async () => {
      const undone = await this.#folder.get(id);
      const before = (await this.#folder.all()).find((one) => undoneOf(one) === id);
      if (before?.now.ended === 'done') {
        throw failure('NotFound', 'this operation has been undone already');
      }
      if (before !== undefined) return this.#resume(before);
      await this.#settle(id);
      const { place, work } = undone.begun;
      return this.#create({ kind: 'undo', of: id, writesPerKey: writesPerKey(work) }, place);
    });
  }

  /** Does the rest of one that ended early. Throws NotFound, FailedPrecondition. */
  goOn({ id, stays }: { id: string } & Stays, sink: StreamSink<BulkProgress>) {
    return this.#start(sink, stays, async () => {
      const all = await this.#folder.all();
      const kept = await this.#folder.get(id);
      if (!canGoOn(kept, all)) {
        throw failure('FailedPrecondition', 'there is nothing left to do of this operation');
      }
      return this.#resume(kept);
    });
  }

  /** Ends an operation between two transactions; its stream tells how far it came. */
  cancel(id: string): void {
    if (this.#running?.id === id) this.#running.controller.abort();
  }

  /** With what it has undone: that cannot be undone again. Throws FailedPrecondition while it runs. */
  async putAway(id: string): Promise<void> {
    if (this.#running?.id === id) {
      throw failure(
        'FailedPrecondition',
        'this operation runs',
        'Cancel it first; in a terminal: raftdeck keys cancel',
      );
    }
    const all = await this.#folder.all();
    const kept = all.find((one) => one.id === id);
    const undoing = all.find((one) => undoneOf(one) === id);
    if (kept !== undefined && undoing !== undefined && undoing.now.ended !== 'done') {
      const hint = 'Let the undoing go on to its end first, or put that away.';
      throw failure('FailedPrecondition', 'this operation is undone in part', hint);
    }
    const undone = kept?.now.ended === 'done' ? undoneOf(kept) : null;
    await this.imports.closeFor(id);
    await this.#folder.remove(id);
    if (undone !== null) return this.putAway(undone);
    this.#changes.emit();
  }

  /** All operations, and again whenever one comes further. */
  follow(sink: StreamSink<KeyOperation[]>): StreamSource {
    const tell = async () => {
      const listed = await this.#folder.list();
      const all = listed.filter((one) => 'begun' in one);
      sink.push(
        listed.map((one) =>
          'begun' in one ? toView(one, all, this.#running?.id === one.id) : unreadableView(one),
        ),
      );
    };
    const push = () => void tell().catch((error: unknown) => sink.end(error));
    push();
    return this.#changes.on(push);
  }

  leftAlone(id: string, sink: StreamSink<LeftKey[]>): StreamSource {
    const folder = this.#folder;
    return pausable(sink, async function* () {
      const journal = await folder.open(id);
      try {
        for await (const keys of journal.left()) yield [...keys];
      } finally {
        await journal.close();
      }
    });
  }

  dispose(): void {
    this.#isDisposed = true;
    this.imports.dispose();
    this.#running?.controller.abort();
  }

  async #start(
    sink: StreamSink<BulkProgress>,
    stays: boolean | undefined,
    open: () => Promise<Opened>,
  ): Promise<StreamSource> {
    if (this.#running !== null) {
      throw failure(
        'FailedPrecondition',
        'another operation on many keys is running on this cluster',
        'Wait for its end, or cancel it; in a terminal: raftdeck keys cancel',
      );
    }
    const controller = new AbortController();
    const running = { id: '', controller };
    this.#running = running;
    try {
      const opened = await open();
      running.id = opened.id;
      this.#run(opened, controller.signal, sink).catch((error: unknown) => sink.end(error));
    } catch (error) {
      this.#running = null;
      // A journal may have turned out to be unreadable.
      this.#changes.emit();
      throw error;
    }
    return { dispose: () => (stays === true ? undefined : controller.abort()) };
  }

  async #run(
    { id, journal }: Opened,
    signal: AbortSignal,
    sink: StreamSink<BulkProgress>,
  ): Promise<void> {
    const folder = this.#folder;
    const all = await folder.all();
    const tell = (now: Standing) => {
      void folder.note(id, now);
      sink.push(toProgress({ id, begun: journal.begun, now }, all));
      this.#changes.emit();
    };
    // So that it can be cancelled before its first transaction.
    tell({ ...journal.now, ended: null, error: null });
    const patience = { ...this.#limits, signal };
    const pinned = this.#etcd.pinnedTo(journal.begun.etcdId);
    const etcd = patientReader(pinned, patience);
    const steps = stepsOf({ etcd, connection: this.#etcd, folder, id, journal, patience });
    const { now: standing, doubtful } = journal;
    const options = { ...patience, journal, standing, doubtful, onProgress: tell };
    const { thrown, ...end } = await runBulk(pinned, steps, options);
    // It is cut off with the app: nobody cancelled it.
    if (this.#isDisposed && end.ended === 'cancelled') end.ended = null;
    try {
      // The disk may be full.
      await journal.stands(end).finally(() => journal.close());
      if (end.ended === 'done') await folder.removeImport(id);
      await folder.tidy();
    } finally {
      this.#running = null;
      tell(end);
      sink.end(thrown);
    }
  }

  get #soon(): PlanEtcd {
    const { patienceMs = BEGIN_PATIENCE_MS } = this.#limits;
    return patientReader(this.#etcd, { patienceMs });
  }

  async #create(work: Work, place: Uint8Array, file?: string): Promise<Opened> {
    const key = Buffer.from(place.length === 0 ? [0] : place);
    const { header } = await this.#soon.range({ key, countOnly: true }, {});
    const begun = { startedAtMs: Date.now(), etcdId: header?.clusterId ?? 0n, place: key, work };
    return this.#folder.create(begun, file);
  }

  /** An undo that has changed nothing yet cannot identify its cluster, but the operation that it undoes can. */
  async #resume(kept: KeptOperation): Promise<Opened> {
    const undone = undoneOf(kept);
    if (undone !== null) await this.#settle(undone);
    return this.#open(kept.id);
  }

  /** Throws FailedPrecondition where the cluster is another one by now. */
  async #open(id: string): Promise<Opened> {
    const journal = await this.#folder.open(id);
    try {
      await checkSameCluster(this.#soon, journal);
      return { id, journal };
    } catch (error) {
      await journal.close();
      throw error;
    }
  }

  /** What was under way when it was cut off was done or not: afterwards that is known. */
  async #settle(id: string): Promise<void> {
    const { journal } = await this.#open(id);
    try {
      if (journal.doubtful !== null) {
        await this.#folder.note(id, await settle(this.#soon, journal, journal.doubtful));
      }
    } finally {
      await journal.close();
    }
  }
}

interface Opened {
  id: string;
  journal: OperationFile;
}
