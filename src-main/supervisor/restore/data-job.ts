/** Runs the node in the mode that prepares data, because only the node reads and writes its formats. */
import { spawn } from 'node:child_process';
import {
  type DataJob,
  type DataJobReply,
  type DataJobResult,
  PREPARE_MODE,
} from '#base/data-jobs.ts';
import { CodedError, errorMessage } from '#base/errors.ts';
import type { Text } from '#base/message.ts';
import { supervisorMessage } from '#messages/supervisor.ts';
import type { SupervisorErrorCode } from '../errors.ts';
import { NODE_EXEC_ARGV, nodeRuntimeEnvironment } from '../node-runtime.ts';
import { NODE_ENTRY } from '../processes/node-entry.ts';

export interface NodeProgram {
  command: string;
  args: readonly string[];
}

const BUNDLED: NodeProgram = { command: process.execPath, args: [...NODE_EXEC_ARGV, NODE_ENTRY] };

/** Resolves once the process has exited, and so holds no file. Throws RestoreFailed, or AbortError. */
export async function runDataJob(
  job: DataJob,
  signal: AbortSignal,
  { command, args }: NodeProgram = BUNDLED,
): Promise<DataJobResult> {
  signal.throwIfAborted();
  const child = spawn(command, [...args, PREPARE_MODE], {
    env: nodeRuntimeEnvironment(process.env),
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    signal,
    killSignal: 'SIGKILL',
    windowsHide: true,
  });
  const reply = await new Promise<DataJobReply>((resolve) => {
    let first: DataJobReply | undefined;
    child.once('message', (message: DataJobReply) => {
      first = message;
      child.disconnect();
    });
    child.once('exit', (code, killedBy) =>
      resolve(first ?? { error: `the conversion exited with ${killedBy ?? `code ${code}`}` }),
    );
    child.on('error', (error) => {
      if (child.pid === undefined) resolve({ error: errorMessage(error) });
    });
    if (child.pid !== undefined) child.send(job, () => {});
  });
  signal.throwIfAborted();
  if ('error' in reply) throw restoreFailed(reply.error);
  return reply.result;
}

export function restoreFailed(cause: Text, hint?: Text): CodedError<SupervisorErrorCode> {
  const message = supervisorMessage('restoreFailed', { cause });
  return new CodedError('RestoreFailed', message, hint === undefined ? {} : { hint });
}
