import type { IncomingMessage } from 'node:http';
import type { HalfRequests } from '../rpc/h2/half-requests.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';

/**
 * Reads the complete body. Rejects with RpcError if it is too large, or is evicted because incomplete requests use too
 * much memory. Never settles if the client disconnects.
 */
export function readBody(
  request: IncomingMessage,
  maxBytes: number,
  half: HalfRequests,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const held = {
      peer: `${request.socket.remoteAddress}:${request.socket.remotePort}`,
      end: (error: RpcError) => {
        half.hold(held, 0);
        chunks.length = 0;
        request.removeAllListeners('data');
        reject(error);
      },
    };
    const tooLarge = (size: number) =>
      held.end(
        new RpcError(
          RpcStatus.RESOURCE_EXHAUSTED,
          `received message larger than max (${size} vs. ${maxBytes})`,
        ),
      );
    const announced = Number(request.headers['content-length'] ?? 0);
    if (announced > maxBytes) return tooLarge(announced);
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > maxBytes) return tooLarge(bytes);
      chunks.push(chunk);
      half.hold(held, bytes);
    });
    request.once('end', () => {
      half.hold(held, 0);
      resolve(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks, bytes));
    });
    request.once('close', () => half.hold(held, 0));
  });
}
