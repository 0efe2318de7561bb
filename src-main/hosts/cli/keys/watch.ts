/** Implements `raftdeck keys watch`. */
import { readFile } from 'node:fs/promises';
import { prefixEnd } from '#base/bytes.ts';
import { CodedError, errorMessage, systemErrorCode } from '#base/errors.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type { WatchItem } from '#contract/watch/watch.ts';
import { writeFileAtomic } from '#supervisor/atomic-file.ts';
import { EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { Shutdown } from '../shutdown.ts';
import { type ScopeFlags, scopeOf } from './scope.ts';
import { type ClusterFlags, type Target, withCluster } from './target/cluster.ts';
import { type EventFlags, eventPrinter } from './watch-events.ts';

const OTHER_CLUSTER_HINT =
  'if the cluster was restored or is another one, delete the position file';

export interface WatchFlags extends ClusterFlags, ScopeFlags, EventFlags {
  rev?: number;
  /** A file that holds the next revision to print. */
  resume?: string;
}

interface KeyRange {
  key: Uint8Array;
  rangeEnd?: Uint8Array;
}

/** Runs until a signal arrives or the reader closes the pipe. */
export async function watchKeys(
  args: readonly string[],
  flags: WatchFlags,
  output: Output,
): Promise<number> {
  const range = rangeOf(args, flags);
  const saved = flags.resume === undefined ? undefined : await readPosition(flags.resume);
  const position = new Position(saved ?? { next: flags.rev ?? 0 }, flags.resume);
  const connection = { ...flags, isLong: true, runsUntilStopped: true };
  await withCluster(connection, output, async (target) => {
    const shutdown = new Shutdown();
    void shutdown.requested.then(() => target.client.close());
    try {
      await follow(target, range, position, flags, output);
    } catch (error) {
      if (!shutdown.isRequested) throw error;
      if (position.next > 0 && flags.resume === undefined) {
        output.err(`To continue from here, add --rev ${position.next}\n`);
      }
    } finally {
      shutdown.dispose();
      await position.saved;
    }
  });
  return EXIT_OK;
}

function rangeOf(args: readonly string[], flags: WatchFlags): KeyRange {
  const scope = scopeOf(args, flags);
  if (scope?.kind === 'prefix') {
    return { key: scope.prefix, rangeEnd: scope.rangeEnd ?? prefixEnd(scope.prefix) };
  }
  if (scope?.kind === 'keys' && scope.keys.length === 1)
    return { key: scope.keys[0] as Uint8Array };
  const hint =
    'give one key, --prefix PREFIX, --start KEY with --end KEY, or --all; to run a program for each change, pipe --json to it';
  throw new UsageError('a watch needs exactly one key, prefix or range', hint);
}

async function follow(
  target: Target,
  range: KeyRange,
  position: Position,
  flags: WatchFlags,
  output: Output,
): Promise<void> {
  const { client, clusterId } = target;
  const print = await eventPrinter(target, flags, output);
  const prevValue = flags.diff === true || flags.prevKv === true;
  const input = { clusterId, ...range, startRevision: position.next, prevValue };
  let isInterrupted = false;
  const isStopped = await client.follow('watch.open', input, async (item) => {
    if (item.kind === 'opened') {
      const cluster = (await client.call('clusters.list', {})).find(({ id }) => id === clusterId);
      await position.open(item.revision, cluster?.etcdClusterId);
      output.err(`Watching from revision ${position.next}.\n`);
      isInterrupted = false;
    } else if (item.kind === 'reconnecting') {
      if (position.next === 0) throw new CodedError<ContractErrorCode>('Unavailable', item.error);
      if (!isInterrupted) output.err(`Warning: ${item.error}. Reconnecting.\n`);
      isInterrupted = true;
    } else if (item.kind === 'events') {
      if (!(await print(item.events))) return true;
      await position.advance((item.events.at(-1)?.modRevision ?? 0) + (item.isFragment ? 0 : 1));
    } else if (item.kind === 'replaced' && !position.isOpen) throw position.aheadOf(item.revision);
    else if (item.kind !== 'batch') throw errorOf(item, flags);
    return false;
  });
  if (!isStopped) throw new CodedError<ContractErrorCode>('Unavailable', 'the watch was closed');
}

function errorOf(
  item: Extract<WatchItem, { kind: 'compacted' | 'replaced' | 'failed' }>,
  { resume }: WatchFlags,
): CodedError<ContractErrorCode> {
  if (item.kind === 'failed') return new CodedError('FailedPrecondition', item.error);
  const restart = resume === undefined ? '' : `delete ${resume}, and `;
  if (item.kind === 'replaced') {
    const hint = `${restart}read the keys again before you start a new watch`;
    return new CodedError('Conflict', 'the cluster was restored or replaced', { hint });
  }
  const message = `the changes before revision ${item.compactRevision} have been compacted`;
  const hint = `to continue without them, ${restart}use --rev ${item.compactRevision}`;
  return new CodedError('Compacted', message, { hint });
}

/** The content of a position file: the next revision to print, and then etcd's cluster ID if it is known. */
interface SavedPosition {
  next: number;
  clusterId?: string | undefined;
}

/** The next revision to print. The file is written after the output, so a crash repeats changes and loses none. */
class Position {
  /** 0 until the watch has opened at the current revision. */
  next: number;
  isOpen = false;
  /** Resolves when the file is not being written. */
  saved: Promise<void> = Promise.resolve();
  readonly #file: string | undefined;
  #clusterId: string | undefined;

  constructor({ next, clusterId }: SavedPosition, file: string | undefined) {
    this.next = next;
    this.#clusterId = clusterId;
    this.#file = file;
  }

  /** Throws if the file belongs to another cluster, where its revision would skip unrelated changes. */
  async open(current: number, clusterId: string | undefined): Promise<void> {
    if (this.#clusterId !== undefined && clusterId !== undefined && clusterId !== this.#clusterId) {
      const message = `${this.#file} belongs to the cluster ID ${this.#clusterId}, but this is ${clusterId}`;
      throw new CodedError<ContractErrorCode>('Conflict', message, { hint: OTHER_CLUSTER_HINT });
    }
    this.isOpen = true;
    this.#clusterId ??= clusterId;
    await this.advance(this.next || current + 1);
  }

  /** Returns the error for a start that the cluster has not reached, which would hide all changes until then. */
  aheadOf(current: number): CodedError<ContractErrorCode> {
    const message = `the watch would start at revision ${this.next}, but the cluster is at ${current}`;
    const hint = this.#file === undefined ? 'check --rev' : OTHER_CLUSTER_HINT;
    return new CodedError('Conflict', message, { hint });
  }

  advance(next: number): Promise<void> {
    this.next = next;
    const text = `${next} ${this.#clusterId ?? ''}`.trimEnd();
    if (this.#file !== undefined) this.saved = writeFileAtomic(this.#file, `${text}\n`);
    return this.saved;
  }
}

/** Returns undefined if the file does not exist yet. Any other content is rejected, so that it is never overwritten. */
async function readPosition(file: string): Promise<SavedPosition | undefined> {
  const text = await readFile(file, 'utf8').catch((error: unknown) => {
    if (systemErrorCode(error) === 'ENOENT') return '';
    throw new CodedError('FileUnreadable', errorMessage(error));
  });
  if (text === '') return undefined;
  const [, next, clusterId] = /^(\d{1,15})(?: ([0-9a-f]{1,16}))?$/.exec(text.trim()) ?? [];
  if (next !== undefined) return { next: Number(next), clusterId };
  throw new UsageError(`${file} does not hold a revision`, 'give --resume the name of a new file');
}
