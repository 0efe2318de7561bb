import type { Clock } from '#base/clock.ts';
import { keysMessage } from '#messages/keys.ts';
import { storageMessage } from '#messages/storage.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { RemoteError } from '#remote/errors.ts';
import { Backoff, pause } from '#remote/retry-policy.ts';
import { failure } from '../../shared/errors.ts';
import { DeletionWatch, type Plan, type ReplayEnd } from './deletion-watch.ts';
import { boundCost, readStoreSize } from './replay-cost.ts';

type ReplaySource = Pick<EtcdConnection, 'candidates' | 'report' | 'read'>;

/** The replay of one key stops after this time and is reported as incomplete. */
const KEY_REPLAY_TIMEOUT_MS = 15_000;
/** A search that must be complete has this much time, and more for each revision. */
const FULL_SEARCH_TIMEOUT_MS = 60_000;
const MAX_MS_PER_REVISION = 1;

/** Reports every retained deletion from a revision on, however long the history is. Throws Timeout. */
export async function replayAllDeletions(
  etcd: ReplaySource,
  plan: Omit<Plan, 'deadline'>,
): Promise<void> {
  const { clock, from, newest } = plan;
  const deadline = clock.nowMs() + FULL_SEARCH_TIMEOUT_MS + (newest - from) * MAX_MS_PER_REVISION;
  const end = await replayAnywhere(etcd, { ...plan, deadline });
  if (end.kind === 'late') throw failure('Timeout', keysMessage('deletionSearchTimeout'));
  if (end.kind === 'compacted') await replayAllDeletions(etcd, { ...plan, from: end.revision });
}

/** Returns the versions that a key had after one revision and up to another, oldest first. A deletion counts as one. */
export type KeyReplay = (
  key: Buffer,
  after: number,
  newest: number,
) => Promise<{ versions: Pick<KeyValue, 'createRevision' | 'modRevision'>[]; isComplete: boolean }>;

export function createKeyReplay(etcd: ReplaySource, clock: Clock): KeyReplay {
  return async (key, after, newest) => {
    const versions: Awaited<ReturnType<KeyReplay>>['versions'] = [];
    const add = ({ createRevision, modRevision }: KeyValue): void => {
      if (modRevision <= newest) versions.push({ createRevision, modRevision });
    };
    const end = await replayAnywhere(etcd, {
      range: { key },
      from: after + 1,
      newest,
      deadline: clock.nowMs() + KEY_REPLAY_TIMEOUT_MS,
      clock,
      onPut: add,
      onDeletion: add,
      stopsAtNewest: true,
      signal: undefined,
    });
    return { versions, isComplete: end.kind === 'done' };
  };
}

/**
 * Runs a replay on the first member that serves it, and again if a proxy cuts its stream. A reading job must pass
 * replay-guard.ts first.
 */
export async function replayAnywhere(etcd: ReplaySource, plan: Plan): Promise<ReplayEnd> {
  const backoff = new Backoff('stream', plan.clock);
  for (;;) {
    const result = await replayOnMembers(etcd, plan);
    if (!(result instanceof RemoteError)) return result;
    if (!isCut(result) || backoff.isExhausted || plan.signal?.aborted) throw result;
    await pause(backoff.fail(), plan.clock, plan.signal);
  }
}

/** Returns the last member's error if it allows another attempt, and throws all other errors. */
async function replayOnMembers(etcd: ReplaySource, plan: Plan): Promise<ReplayEnd | RemoteError> {
  const channels = etcd.candidates();
  for (const [i, channel] of channels.entries()) {
    try {
      return await new DeletionWatch(channel, plan).run();
    } catch (error) {
      if (!(error instanceof RemoteError)) throw error;
      if (error.code === 'TooLarge' && !plan.fragment) {
        return replayOnMembers(etcd, { ...plan, fragment: true });
      }
      if (isCut(error) && !plan.alwaysResumes && (await mayExhaustMemory(etcd, plan))) {
        throw new RemoteError(error, storageMessage('replayCut'), {
          cause: error,
          hint: storageMessage('checkMemory'),
        });
      }
      if (!error.elsewhere || i === channels.length - 1) return error;
      etcd.report(channel, false);
    }
  }
  throw failure('Unavailable', keysMessage('noEndpoint'));
}

function isCut({ code, outcome }: RemoteError): boolean {
  return code === 'Unavailable' && outcome === 'unknown';
}

/** An expensive replay may itself have killed the member, so repeating it could kill the others too. */
async function mayExhaustMemory(etcd: ReplaySource, plan: Plan): Promise<boolean> {
  const { from, newest, signal } = plan;
  // The server loads all revisions up to its current one, even if the plan ends earlier.
  const { revision = newest, databaseBytes } = await readStoreSize(etcd, signal ? { signal } : {});
  return boundCost(revision - from + 1, databaseBytes) !== null;
}
