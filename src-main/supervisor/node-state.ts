import type { Text } from '#base/message.ts';
import type { Cause } from '#contract/startup/verdict.ts';
import { supervisorMessage } from '#messages/supervisor.ts';

/**
 * - stopped: the node was stopped on request or never started.
 * - crashed: the node exited unexpectedly and will not be restarted.
 * - backoff: the node exited unexpectedly and will be restarted.
 * - orphaned: an earlier supervisor started the node, and it was neither adopted nor stopped.
 * - unknown: the node may be running, but the system does not identify its process.
 */
export type NodeState =
  'stopped' | 'starting' | 'running' | 'stopping' | 'crashed' | 'backoff' | 'orphaned' | 'unknown';

export interface NodeExit {
  /** The code and signal are null for an adopted process, because only its parent receives them. */
  code: number | null;
  signal: NodeJS.Signals | null;
  /** Any exit that was not requested counts as a crash. */
  cause: 'crash' | 'stop' | 'kill';
  atMs: number;
  /** The node's last output or the reason why it could not start. It may be empty. */
  reason: string;
  /** Set if the node's output shows one of the causes that `raftdeck doctor --log` names. */
  knownCause?: Cause;
}

/** One node at one moment. Times are Unix milliseconds. */
export interface NodeSnapshot {
  name: string;
  state: NodeState;
  /** When the node entered this state. */
  sinceMs: number;
  pid: number | null;
  startedAtMs: number | null;
  /** An earlier supervisor started the process, so its exit code will be unknown. */
  adopted: boolean;
  /** The process is paused and does not respond. */
  paused: boolean;
  /** The node is starting, and the server on its client port was not started with its arguments. */
  hasOtherServer?: true;
  /** The number of automatic restarts since the last requested start. */
  restarts: number;
  nextRestartAtMs: number | null;
  lastExit: NodeExit | null;
  clientUrl: string;
  peerUrl: string;
  dataDir: string;
}

/** Describes an exit for the user, such as "exited with code 1: …" or "killed by SIGKILL". */
export function describeExit({ signal, code, reason: cause }: NodeExit): string {
  if (signal !== null) {
    return String(
      cause === ''
        ? supervisorMessage('killedBy', { signal })
        : supervisorMessage('killedByWithCause', { signal, cause }),
    );
  }
  if (code === null) return cause === '' ? 'exited' : `exited: ${cause}`;
  return String(
    cause === ''
      ? supervisorMessage('exitedWithCode', { code })
      : supervisorMessage('exitedWithCodeAndCause', { code, cause }),
  );
}

/** Explains why the server on a node's client port is not used, and what the user can do. */
export function describeOtherServer({
  name: node,
  clientUrl: url,
}: Pick<NodeSnapshot, 'name' | 'clientUrl'>): { message: Text; hint: Text } {
  return {
    message: supervisorMessage('otherServer', { node, url }),
    hint: supervisorMessage('otherServerHint', { url }),
  };
}
