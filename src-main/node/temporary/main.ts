/**
 * A node of a temporary cluster. Its owner controls it over IPC. The system closes that channel however the owner
 * exits, and the node then deletes the cluster's folder and exits too.
 */
import { existsSync, mkdirSync } from 'node:fs';
import type { Server } from 'node:net';
import { join } from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { cleanUpSync } from '../../base/fs/clean-up.ts';
import { isAlive, killTree, processStat, startedWith } from '../../base/fs/process-stat.ts';
import { inheritListener } from '../../base/inherited-listeners.ts';
import type {
  Guarded,
  LossNotice,
  TemporaryCalls,
  TemporaryRequest,
  TemporaryResponse,
} from '../../base/temporary-node.ts';
import type { StepRequest } from '../../proto/raftdeck/inspect.ts';
import { parseNodeFlags } from '../config.ts';
import type { NodeServer } from '../server/node-server.ts';
import { Baseline } from './baseline.ts';
import { recordRequests } from './request-file.ts';
import { RunningNode } from './running-node.ts';

const PAUSE_POLL_MS = 20;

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
    let node: RunningNode;
    let baseline: Baseline;
    let flushRequests = (): void => {};
    const handlers: Handlers = {
      inherit: () => {},
      start: async (flags, losses, requestFile) => {
        node = new RunningNode(
          await new Promise((serving) => void runNode(flags, serving).then(exit)),
        );
        node.select(losses);
        if (requestFile !== null) flushRequests = recordRequests(node.server.requests, requestFile);
        node.server.failures.onLost = (lost) => send({ lost });
        baseline = new Baseline(node.server, join(folder, 'baseline'));
        return parseNodeFlags(flags)?.idleFlags ?? {};
      },
      flushRequests: () => flushRequests(),
      ready: async () => void (await node.server.whenReady()),
      report: () => node.report(),
      seed: (pairs) => baseline.seed(pairs),
      saveBaseline: () => baseline.save(),
      reset: (matchedAt) => baseline.restore(matchedAt),
      shrink: () => baseline.shrink(),
      defragment: () => node.defragment(),
      catchUp: () => node.server.linearizableRead(),
      snapshot: (file) => node.snapshot(file),
      step: (request) => node.server.failures.step(request as StepRequest),
      isolate: () => node.isolate(),
      // The pause begins once the response is sent.
      pause: () => flushRequests(),
      shutDown: () => void process.emit('SIGTERM', 'SIGTERM'),
      rejoin: (losses) => node.rejoin(losses),
      disarm: () => node.server.failures.heal(),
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
      send(response, name === 'pause' ? () => blockWhile(args[0] as string, owner) : undefined);
    });
  });
}

/** The callback takes the error if the owner has exited. */
function send(message: TemporaryResponse | LossNotice, onSent: () => void = () => {}): void {
  process.send?.(message, onSent);
}

/** Blocks the event loop while the file exists and the owner is alive. */
function blockWhile(file: string, owner: number): void {
  const never = new Int32Array(new SharedArrayBuffer(4));
  while (existsSync(file) && process.ppid === owner && isAlive(owner)) {
    Atomics.wait(never, 0, 0, PAUSE_POLL_MS);
  }
}
