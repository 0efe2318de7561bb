/**
 * A node of a temporary cluster. Its owner controls it over IPC. The system closes that channel however the owner
 * exits, and the node then deletes the cluster's folder and exits too.
 */
import { mkdirSync } from 'node:fs';
import type { Server } from 'node:net';
import { join } from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { cleanUpSync } from '../../base/fs/clean-up.ts';
import { killTree, processStat, startedWith } from '../../base/fs/process-stat.ts';
import { inheritListener } from '../../base/inherited-listeners.ts';
import type {
  Guarded,
  TemporaryCalls,
  TemporaryRequest,
  TemporaryResponse,
} from '../../base/temporary-node.ts';
import type { StepRequest } from '../../proto/raftdeck/inspect.ts';
import type { NodeServer } from '../server/node-server.ts';
import { Baseline } from './baseline.ts';

type Handlers = {
  [Name in keyof TemporaryCalls]: (
    ...args: Parameters<TemporaryCalls[Name]>
  ) => ReturnType<TemporaryCalls[Name]> | Promise<ReturnType<TemporaryCalls[Name]>>;
};

type RunNode = (flags: string[], onServing: (node: NodeServer) => void) => Promise<number>;

/** Resolves with the node's exit code. */
export function runTemporary(folder: string, runNode: RunNode): Promise<number> {
  if (process.send === undefined) throw new Error('a temporary node requires an IPC channel');
  const owner = process.ppid;
  const ownerGroup = processStat(owner)?.group;
  let guarded: Guarded = null;
  // The node may also exit because the owner's end of stderr has closed.
  process.once('exit', () => {
    if (process.connected && process.ppid === owner) return;
    if (typeof guarded === 'number') killTree(guarded);
    if (typeof guarded === 'string') startedWith(guarded, ownerGroup).forEach(killTree);
    cleanUpSync(folder);
  });
  process.once('disconnect', () => process.exit(0));
  // Created here and not by the owner, so that the folder never exists without a process that would delete it.
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  } catch (error) {
    process.stderr.write(`${errorMessage(error)}; set TMPDIR to a writable folder\n`);
    return Promise.resolve(1);
  }
  return new Promise((exit) => {
    let node: NodeServer;
    let baseline: Baseline;
    const handlers: Handlers = {
      inherit: () => {},
      start: async (flags) => {
        node = await new Promise((serving) => void runNode(flags, serving).then(exit));
        baseline = new Baseline(node, join(folder, 'baseline'));
        await node.whenReady();
      },
      seed: (pairs) => baseline.seed(pairs),
      saveBaseline: () => baseline.save(),
      reset: (matchedAt) => baseline.restore(matchedAt),
      catchUp: () => node.linearizableRead(),
      step: (request) => node.failures.step(request as StepRequest),
      heal: () => {
        node.faults?.heal();
        return node.failures.heal();
      },
      guard: (command) => {
        guarded = command;
      },
    };
    process.on('message', async ({ id, name, args }: TemporaryRequest, listener) => {
      if (listener !== undefined) inheritListener(listener as Server);
      const response: TemporaryResponse = { id };
      try {
        response.result = await (handlers[name] as (...args: unknown[]) => unknown)(...args);
      } catch (error) {
        response.error = errorMessage(error);
      }
      // The callback takes the error if the owner has exited.
      process.send?.(response, () => {});
    });
  });
}
