import { join } from 'node:path';
import type { Clock } from '#base/clock.ts';
import { CodedError, errorMessage, hasCode } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import { EventKind } from '#proto/raftdeck/inspect.ts';
import { type Message, MessageType, type SnapshotHeader } from '#proto/raftdeck/raft.ts';
import type { StateMachine } from '../../apply/types.ts';
import type { NodeDisk } from '../../io.ts';
import { SnapshotTimes } from '../../metrics/snapshot-times.ts';
import type { RaftNode } from '../../raft/index.ts';
import type { SnapshotMeta } from '../../raft/types.ts';
import type { StateStore } from '../../storage/types.ts';
import type { RaftEvents } from '../inspect/raft-events.ts';
import { GROUP } from '../start/bootstrap.ts';
import { IncomingSnapshot } from './incoming-snapshot.ts';

/** The maximum number of concurrent outgoing snapshots. Each holds a read transaction open. */
const MAX_SENDING = 2;
/** How long a received snapshot may wait for Raft to accept or reject it. */
const ACCEPT_TIMEOUT_MS = 30_000;

/** Sends a snapshot to a member. Rejects if the member did not receive or accept it. */
export type SnapshotSender = (
  to: bigint,
  header: SnapshotHeader,
  chunks: AsyncIterable<Buffer>,
) => Promise<void>;

interface Spooled {
  path: string;
  index: number;
  /** Cancels the timeout for Raft's decision, because a large installation can take longer. */
  cancelTimer(): void;
  settle(error?: Error): void;
}

interface SnapshotsDeps {
  dir: string;
  disk: NodeDisk;
  clock: Clock;
  store: Pick<StateStore, 'exportSnapshot' | 'importSnapshot'>;
  state: Pick<StateMachine, 'appliedIndex'>;
  raft: Pick<RaftNode, 'snapshotMeta' | 'pendingSnapshot'>;
  step(messages: Message[]): void;
  logger: Logger;
  events: Pick<RaftEvents, 'add'>;
}

/** Sends the complete state to a lagging member, and receives it from the leader. */
export class Snapshots {
  readonly times: SnapshotTimes = new SnapshotTimes();
  readonly #deps: SnapshotsDeps;
  readonly #sending = new Set<bigint>();
  #spooled: Spooled | undefined;
  #incoming: IncomingSnapshot | undefined;

  constructor(deps: SnapshotsDeps) {
    this.#deps = deps;
  }

  /** Streams the current state to the recipient of `message`, and reports the outcome to Raft. */
  send(message: Message, sendTo: SnapshotSender): void {
    if (this.#sending.has(message.to)) return;
    if (this.#sending.size >= MAX_SENDING) {
      this.#report(message, false);
      return;
    }
    const peer = message.to.toString(16);
    const chunks = this.#export(peer);
    if (chunks === undefined) {
      this.#report(message, false);
      return;
    }
    this.#sending.add(message.to);
    // The state may have changed since Raft requested the snapshot, so the message must carry the index that is
    // actually sent. The export has opened its view above, in the same event-loop tick in which this index is read.
    const snapshot = this.#deps.raft.snapshotMeta(this.#deps.state.appliedIndex);
    const header: SnapshotHeader = { group: GROUP, message: { ...message, snapshot } };
    this.#deps.logger.info('sending snapshot', { peer, index: snapshot.index });
    const startedMs = this.#deps.clock.nowMs();
    sendTo(message.to, header, chunks)
      .then(
        () => {
          this.times.observeTransfer('send', message.to, this.#deps.clock.nowMs() - startedMs);
          this.#deps.logger.info('snapshot sent', { peer, index: snapshot.index });
          this.#note(EventKind.SNAPSHOT_SENT, message.to, snapshot);
          this.#report(message, true);
        },
        (error: unknown) => {
          this.#deps.logger.warn('snapshot not sent', { peer, reason: errorMessage(error) });
          this.#note(EventKind.SNAPSHOT_FAILED, message.to, snapshot);
          this.#report(message, false);
        },
      )
      .finally(() => {
        this.#sending.delete(message.to);
        // If the connection failed, the export was not read to its end, and its view must be closed.
        void chunks[Symbol.asyncIterator]().return?.();
      });
  }

  /** Spools a snapshot from the leader to a file, offers it to Raft and resolves once it is installed. */
  async receive(
    from: bigint,
    header: SnapshotHeader,
    chunks: AsyncIterable<Buffer>,
  ): Promise<void> {
    const message = header.message;
    const meta = message?.snapshot;
    if (message === undefined || meta === undefined || header.group !== GROUP) {
      throw new CodedError('PeerProtocol', 'snapshot without a message');
    }
    if (message.from !== from) throw new CodedError('PeerProtocol', 'snapshot from a third party');
    const incoming = await this.#begin(message.term);
    const path = join(this.#deps.dir, `incoming-${meta.index}.snapshot`);
    try {
      const startedMs = this.#deps.clock.nowMs();
      await incoming.spool(this.#deps.disk.files, path, chunks);
      this.times.observeTransfer('receive', from, this.#deps.clock.nowMs() - startedMs);
      await new Promise<void>((resolve, reject) => {
        const cancelTimer = this.#deps.clock.setTimer(ACCEPT_TIMEOUT_MS, () =>
          reject(new CodedError('PeerBusy', 'the snapshot was not taken: state is newer')),
        );
        const settle = (error?: Error) => {
          cancelTimer();
          if (error === undefined) resolve();
          else reject(error);
        };
        this.#spooled = { path, index: meta.index, cancelTimer, settle };
        // If the local state is newer, Raft rejects the message and responds to the leader itself.
        if (meta.index <= this.#deps.state.appliedIndex) settle();
        this.#deps.step([message]);
        // An outdated snapshot must not block the next one.
        if (this.#deps.raft.pendingSnapshot !== meta.index) {
          settle(new CodedError('PeerBusy', 'the snapshot was not taken'));
        }
      });
    } finally {
      this.#spooled = undefined;
      await this.#deps.disk.files.remove(path).finally(() => {
        this.#incoming = undefined;
        incoming.end();
      });
    }
  }

  /** Starts receiving a snapshot. Only one is received at a time: a second one replaces the first or is rejected. */
  async #begin(term: number): Promise<IncomingSnapshot> {
    const current = this.#incoming;
    if (current?.yieldsTo(term) === true) {
      current.cancel(new CodedError('PeerBusy', 'another snapshot takes the place of this one'));
      await current.ended;
    }
    if (this.#incoming !== undefined) {
      throw new CodedError('PeerBusy', 'another snapshot is being received');
    }
    this.#incoming = new IncomingSnapshot(term);
    return this.#incoming;
  }

  /** Called by the driver once Raft has accepted the snapshot. For `replaced`, see StateStore. */
  async install(meta: SnapshotMeta, replaced: () => void): Promise<void> {
    const spooled = this.#spooled;
    if (spooled === undefined || spooled.index !== meta.index) {
      throw new CodedError('SnapshotLost', `no data for the snapshot at ${meta.index}`);
    }
    spooled.cancelTimer();
    try {
      const startedMs = this.#deps.clock.nowMs();
      await this.#deps.store.importSnapshot(this.#deps.disk.readInPieces(spooled.path), replaced);
      this.times.installed.observe(this.#deps.clock.nowMs() - startedMs);
      spooled.settle();
    } catch (error) {
      spooled.settle(error as Error);
      throw error;
    }
  }

  /**
   * Returns undefined if the store has no free view, for example because clients are saving snapshots. Raft retries
   * later.
   */
  #export(peer: string): AsyncIterable<Buffer> | undefined {
    try {
      return startNow(this.#deps.store.exportSnapshot());
    } catch (error) {
      if (!hasCode(error, 'StateBusy')) throw error;
      this.#deps.logger.warn('snapshot not sent', { peer, reason: error.message });
      return undefined;
    }
  }

  #note(kind: EventKind, member: bigint, { index, term }: SnapshotMeta): void {
    this.#deps.events.add(kind, { member, index, term });
  }

  #report(message: Message, ok: boolean): void {
    this.#deps.step([
      { ...message, type: MessageType.SNAPSHOT_STATUS, from: message.to, reject: !ok },
    ]);
  }
}

/** Runs an async generator up to its first item immediately instead of at the first read. */
function startNow(source: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
  const iterator = source[Symbol.asyncIterator]();
  let first: Promise<IteratorResult<Buffer>> | undefined = iterator.next();
  // A failure is reported when the item is read.
  first.catch(() => {});
  return {
    [Symbol.asyncIterator]: () => ({
      next() {
        const result = first ?? iterator.next();
        first = undefined;
        return result;
      },
      return: async () => {
        await iterator.return?.();
        return { done: true, value: undefined };
      },
    }),
  };
}
