/** The supervisor's end of a node's control channel (base/node-control.ts). */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import {
  type ControlAddress,
  type ControlCalls,
  type ControlRequest,
  type ControlResponse,
  controlFiles,
} from '#base/node-control.ts';

const RESPONSE_TIMEOUT_MS = 5_000;

/**
 * - unsent: the node does not listen yet, has no channel, or has rejected the request.
 * - silent: the node has not responded in time, but may still act on the request.
 */
export type Outcome<Result> = { result: Result } | 'unsent' | 'silent';

export async function callNode<Name extends keyof ControlCalls>(
  dir: string,
  name: Name,
  ...args: Parameters<ControlCalls[Name]>
): Promise<Outcome<ReturnType<ControlCalls[Name]>>> {
  const deadline = AbortSignal.timeout(RESPONSE_TIMEOUT_MS);
  const opened = await open(dir, deadline).catch(() => null);
  if (opened === null) return 'unsent';
  const { socket, token } = opened;
  const request: ControlRequest = { id: 0, name, args };
  try {
    socket.write(`${JSON.stringify({ ...request, token })}\n`);
    const { result, error } = JSON.parse(await firstLine(socket)) as ControlResponse;
    return error === undefined ? { result: result as ReturnType<ControlCalls[Name]> } : 'unsent';
  } catch {
    // A node closes the connection if the token is that of its predecessor, whose address it has not yet replaced.
    return deadline.aborted ? 'silent' : 'unsent';
  } finally {
    socket.destroy();
  }
}

async function open(dir: string, signal: AbortSignal): Promise<{ socket: Socket; token: string }> {
  const address = await readFile(controlFiles(dir).address, 'utf8');
  const { path, token } = JSON.parse(address) as ControlAddress;
  const socket = connect({ path, signal });
  await once(socket, 'connect');
  return { socket, token };
}

/** Does not wait for the end of the stream, because a node that pauses itself may not send it. */
async function firstLine(socket: Socket): Promise<string> {
  let received = '';
  for await (const chunk of socket.setEncoding('utf8')) {
    received += chunk;
    if (received.endsWith('\n')) break;
  }
  return received;
}
