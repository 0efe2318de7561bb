/** Implements `raftdeck keys watch`. */

import { prefixEnd } from '#base/bytes.ts';
import { settlesWithin, sleep, systemClock } from '#base/clock.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import { WatchCursor } from '#common/watch/watch-cursor.ts';
import type { ContractErrorCode } from '#contract/errors.ts';
import type {
  HistoryEvidence,
  WatchCheckpoint,
  WatchEventView,
  WatchItem,
} from '#contract/watch/watch.ts';
import { CallError } from '#hosts/control/client.ts';
import { remoteMessage } from '#messages/remote.ts';
import { failure } from '#remote/failure.ts';
import { Backoff } from '#remote/retry-policy.ts';
import type { WitnessQuery } from '#remote/watch/watch-evidence.ts';
import { userShell } from '../environment.ts';
import { EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { checkCommand } from '../run/child-command.ts';
import { Shutdown } from '../shutdown.ts';
import { type ClusterFlags, type Target, withCluster } from '../target/cluster.ts';
import { lookUpLeases } from './deleted-leases.ts';
import { warnIfExpensive } from './expensive-replay.ts';
import { type ScopeFlags, scopeOf } from './scope.ts';
import { type EventFlags, eventPrinter } from './watch-events.ts';
import { WatchLeases } from './watch-leases.ts';
import { PositionFile, type WatchedRange } from './watch-position.ts';
import { type Program, runForChange } from './watch-program.ts';

/** After a signal, the watch waits this long for a last progress notification. */
const LAST_PROGRESS_MS = 2_000;
const PROGRESS_POLL_MS = 50;
const TRANSIENT = ['Unavailable', 'NoLeader', 'Timeout'];

export interface WatchFlags extends ClusterFlags, ScopeFlags, EventFlags {
  rev?: number;
  /** A file that holds the next revision to print. */
  resume?: string;
  /** Runs for each change. */
  program?: Program;
}

interface Watch {
  target: Target;
  range: WatchedRange;
  position: PositionFile;
  flags: WatchFlags;
  output: Output;
  shutdown: Shutdown;
}

type Print = (events: readonly WatchEventView[]) => Promise<boolean>;

/** Runs until a signal arrives or the reader closes the pipe. */
export async function watchKeys(
  args: readonly string[],
  flags: WatchFlags,
  output: Output,
): Promise<number> {
  const range = rangeOf(args, flags);
  if (flags.program !== undefined) await checkCommand(flags.program[0]);
  else if (flags.resume !== undefined && output.isPipe?.()) {
    const message = '--resume cannot write to a pipe, which loses its changes if the reader fails';
    // PowerShell gives a program a pipe even for `>> FILE`.
    const where = userShell() === 'powershell' ? ' in cmd' : '';
    const hint = `append to a file with >> FILE${where}, or add -- PROGRAM to run it for each change`;
    throw new UsageError(message, hint);
  }
  const position = await PositionFile.load(flags, range, output);
  const connection = { ...flags, runsUntilStopped: true };
  await withCluster(connection, output, async (target) => {
    const shutdown = new Shutdown();
    const watch = { target, range, position, flags, output, shutdown };
    void shutdown.requested.then(() => stop(watch));
    try {
      await follow(watch);
    } finally {
      shutdown.dispose();
      target.client.warnOfSilence = undefined;
    }
    if (shutdown.isRequested && position.next > 0 && flags.resume === undefined) {
      output.err(`To continue from here, add --rev ${position.next}\n`);
    }
  });
  return EXIT_OK;
}

function rangeOf(args: readonly string[], flags: WatchFlags): WatchedRange {
  const scope = scopeOf(args, flags);
  if (scope?.kind === 'prefix') {
    return { key: scope.prefix, rangeEnd: scope.rangeEnd ?? prefixEnd(scope.prefix) };
  }
  if (scope?.kind === 'keys' && scope.keys.length === 1)
    return { key: scope.keys[0] as Uint8Array };
  const hint =
    'give one key, --prefix PREFIX, --start KEY with --end KEY, or --all; to run a program for each change, add -- PROGRAM';
  throw new UsageError('a watch needs exactly one key, prefix or range', hint);
}

/** Closes the client, after the position has caught up with the changes to other keys. */
async function stop({ target, range, position, flags }: Watch): Promise<void> {
  const { client, clusterId } = target;
  const catchUp = async (): Promise<void> => {
    const request = () => client.call('watch.requestProgress', { clusterId, ...range });
    const { revision } = await request();
    while (position.next <= revision) {
      await sleep(PROGRESS_POLL_MS, systemClock);
      await request();
    }
  };
  if (flags.resume !== undefined && position.isOpen) {
    await settlesWithin(LAST_PROGRESS_MS, catchUp());
  }
  client.close();
}

async function follow(watch: Watch): Promise<void> {
  const { target, range, position, flags, output, shutdown } = watch;
  const { client, clusterId } = target;
  const leases =
    flags.json && flags.prevKv !== false ? new WatchLeases(lookUpLeases(target)) : null;
  const onArrival = (item: WatchItem): void => {
    if (item.kind === 'events') leases?.start(item.events);
  };
  const input = {
    clusterId,
    ...range,
    // Only the previous version has the lease of a deleted key, which JSON includes.
    prevValue: flags.diff === true || flags.prevKv === true || leases !== null,
    progress: true,
    skipsBacklog: true,
  };
  // A skipped backlog is read by a new watch, so that its warning is current and comes before the replay.
  const starts: { checkpoint?: WatchCheckpoint | undefined }[] = [{}];
  const cursor = new WatchCursor(position.next);
  let isInterrupted = false;
  let handling: Promise<unknown> = Promise.resolve();
  const take = async (item: WatchItem, print: Print): Promise<boolean> => {
    if (item.kind === 'opened') {
      const isFirst = !position.isOpen;
      if (isFirst) await open(watch, item.revision);
      client.warnOfSilence = (problem) => output.err(`Warning: ${problem}. Waiting for it.\n`);
      if (item.isUnchecked) position.warnUnchecked();
      // A stream that only renewed its token was not interrupted.
      if (isInterrupted || isFirst) output.err(`Watching from revision ${position.next}.\n`);
      isInterrupted = false;
    } else if (item.kind === 'reconnecting') {
      if (position.next === 0) throw failure('Unavailable', item.error);
      if (!isInterrupted) output.err(`Warning: ${item.error}. Reconnecting.\n`);
      isInterrupted = true;
    } else if (item.kind === 'events') {
      const isFragment = item.isFragment === true;
      const events = cursor.acceptEvents(item.events, (event) => event.modRevision, isFragment);
      return !(await handle(watch, events, isFragment, print));
    } else if (item.kind === 'progress') await position.passQuiet(item.revision);
    else if (item.kind === 'skipped') {
      if (item.checkpoint === undefined) position.warnUnchecked();
      starts.push({ checkpoint: item.checkpoint });
      return true;
    } else if (item.kind === 'replaced') {
      throw position.isOpen ? position.replaced() : position.aheadOf(item.revision);
    } else if (item.kind === 'failed') throw failureOf(item.error, clusterId);
    else if (item.kind === 'compacted') throw errorOf(item, flags);
    return false;
  };
  // A signal closes the client and may end the program. Any other failure counts even after it.
  const ignoreIfStopped = (error: unknown): void => {
    const code = error instanceof CodedError ? error.code : '';
    if (!shutdown.isRequested || !['Unavailable', 'ProgramFailed'].includes(code)) throw error;
  };
  try {
    const print = await eventPrinter(target, flags, output, leases);
    for (let start = starts.pop(); start; start = starts.pop()) {
      cursor.advance(position.next);
      cursor.endStream();
      const request = { ...input, ...start, startRevision: position.next };
      const isStopped = await warnIfExpensive(output, (ifExpensive) =>
        client.follow(
          'watch.open',
          { ...request, ifExpensive },
          (item) => {
            const taken = take(item, print);
            handling = taken;
            return taken;
          },
          onArrival,
        ),
      );
      if (!isStopped) throw failure('Unavailable', 'the watch was closed');
    }
  } catch (error) {
    ignoreIfStopped(error);
    await handling.catch(ignoreIfStopped);
  }
}

async function open(watch: Watch, current: number): Promise<void> {
  const { target, position } = watch;
  const clusters = await target.client.call('clusters.list', {});
  const cluster = clusters.find(({ id }) => id === target.clusterId);
  await position.open(current, cluster?.etcdClusterId, (revision, witness) =>
    readEvidence(watch, revision, witness),
  );
}

/** Waits out a lost connection or an election, as the watch itself does. */
async function readEvidence(
  { target: { client, clusterId }, range, output, shutdown }: Watch,
  revision: number,
  witness: WitnessQuery,
): Promise<HistoryEvidence> {
  const backoff = new Backoff('stream', systemClock);
  for (;;) {
    try {
      return await client.call('watch.evidence', { clusterId, ...range, revision, ...witness });
    } catch (error) {
      const isTransient = error instanceof CodedError && TRANSIENT.includes(error.code);
      if (!isTransient || shutdown.isRequested) throw error;
      // This call fails if the app has exited, which has the same code but is permanent.
      await client.call('app.info', {});
      if (backoff.failures === 0) output.err(`Warning: ${errorMessage(error)}. Retrying.\n`);
    }
    await sleep(backoff.fail(), systemClock);
  }
}

/** Prints the events, and runs the program for each. Resolves with whether the watch continues. */
async function handle(
  { position, flags: { program }, output, shutdown }: Watch,
  events: readonly WatchEventView[],
  isFragment: boolean,
  print: Print,
): Promise<boolean> {
  const parts = program === undefined ? [events] : events.map((event) => [event]);
  for (const [i, part] of parts.entries()) {
    const [first] = part;
    if (first === undefined) continue;
    if (shutdown.isRequested) {
      await position.passQuiet(first.modRevision - 1);
      return false;
    }
    if (!(await print(part))) return false;
    if (program !== undefined) await runForChange(program, first, output);
    const following = parts[i + 1]?.[0];
    await position.passEvents(
      part,
      following === undefined ? isFragment : following.modRevision === first.modRevision,
    );
  }
  return true;
}

/** A watch reports only the text of its failure. */
function failureOf(message: string, clusterId: string): Error {
  const { text, ref: messageRef } = remoteMessage('permissionDenied');
  if (message !== text) return failure('FailedPrecondition', message);
  return new CallError({ code: 'PermissionDenied', message, messageRef }, 'watch.open', {
    clusterId,
  });
}

function errorOf(
  item: Extract<WatchItem, { kind: 'compacted' }>,
  { resume }: WatchFlags,
): CodedError<ContractErrorCode> {
  const restart = resume === undefined ? '' : `delete ${resume}, and `;
  const deletions = item.mayLackDeletions ? ', and possibly the deletions in that revision' : '';
  const message = `the changes before revision ${item.compactRevision} have been compacted${deletions}`;
  const hint = `to continue without them, ${restart}use --rev ${item.compactRevision}`;
  return failure('Compacted', message, hint);
}
