/**
 * A node of a temporary cluster. Its owner controls it over IPC. The system closes that channel however the owner
 * exits, and the node then deletes the cluster's folder and exits too.
 */
import { mkdirSync } from 'node:fs';
import type { Server } from 'node:net';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import { cleanUpSync } from '#base/fs/clean-up.ts';
import { isAlive, killTree, processStat, startedWith } from '#base/fs/process-stat.ts';
import { inheritListener } from '#base/inherited-listeners.ts';
import type { ControlRequest, ControlResponse } from '#base/node-control.ts';
import type { Guarded, LossNotice, TemporaryCalls } from '#base/temporary-node.ts';
import type { StepRequest } from '#proto/raftdeck/inspect.ts';
import { parseNodeFlags, parseUrl } from '../config.ts';
import { CONTROL_HANDLERS, type Handlers, respond } from '../control/calls.ts';
import { withdrawLongTtls } from '../pause/withdrawal.ts';
import type { NodeServer } from '../server/node-server.ts';
import { Baseline } from './baseline.ts';
import { killNodes } from './kill-nodes.ts';
import { recordRequests } from './request-file.ts';
import { RunningNode } from './running-node.ts';

const CLOSE_WITHIN_MS = 2_500;

type RunNode = (flags: string[], onServing: (node: NodeServer) => void) => Promise<number>;

/** Resolves with the node's exit code. */
export function runTemporary(folder: string, runNode: RunNode): Promise<number> {
  if (process.send === undefined) throw new Error('a temporary node requires an IPC channel');
  const owner = process.ppid;
  const ownerGroup = processStat(owner)?.group;
  let guarded: Guarded = null;
  let guardedNodes: number[] | undefined;
  // The node may also exit because the owner's end of stderr has closed.
  process.once('exit', () => {
    if (process.connected && process.ppid === owner) return;
    if (typeof guarded === 'number') killTree(guarded);
    if (typeof guarded === 'string') startedWith(guarded, ownerGroup).forEach(killTree);
    if (guardedNodes !== undefined) killNodes(folder, guardedNodes);
    cleanUpSync(folder);
  });
  process.once('disconnect', async () => {
    await withdrawLongTtls();
    if (process.platform !== 'win32' || !process.emit('SIGTERM', 'SIGTERM')) process.exit(0);
    // Windows cannot delete the files until the shutdown has closed them.
    setTimeout(() => process.exit(0), CLOSE_WITHIN_MS);
  });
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
    let flushRequests = async (): Promise<void> => {};
    const handlers: Handlers<TemporaryCalls> = {
      ...CONTROL_HANDLERS,
      inherit: () => {},
      start: async (flags, losses, requestFile) => {
        node = new RunningNode(
          await new Promise((serving) => void runNode(flags, serving).then(exit)),
        );
        node.select(losses);
        const config = parseNodeFlags(flags);
        if (requestFile !== null) {
          const ports = config?.listenClientUrls.map((url) => parseUrl(url).port) ?? [];
          flushRequests = recordRequests(node.server.requests, requestFile, ports[0] ?? 0);
        }
        node.server.failures.onLost = (lost) => {
          send({ lost });
          // Some clients close their connection on this error, and their process could then not be found.
          return flushRequests();
        };
        baseline = new Baseline(node.server, join(folder, 'baseline'));
        return config?.idleFlags ?? {};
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
      pause: () => flushRequests(),
      rejoin: (losses) => node.rejoin(losses),
      disarm: () => node.server.failures.heal(),
      withdraw: withdrawLongTtls,
      guard: (command) => {
        guarded = command;
      },
      guardNodes: (pids) => {
        guardedNodes = pids;
      },
    };
    const hasOwner = () => process.ppid === owner && isAlive(owner);
    process.on('message', (request: ControlRequest<TemporaryCalls>, listener) => {
      if (listener !== undefined) inheritListener(listener as Server);
      void respond(handlers, request, { send, hasOwner });
    });
  });
}

/** The callback takes the error if the owner has exited. */
function send(message: ControlResponse | LossNotice, onSent: () => void = () => {}): void {
  process.send?.(message, onSent);
}
