import type { ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { lengthOf, type ResponseBytes } from '../rpc/response-bytes.ts';

/** The Unix time just before each response was written. By its `close` event, the client may already have sent more. */
export const respondedAtMs = new WeakMap<ServerResponse, number>();

export function respond(
  response: ServerResponse,
  status: number,
  body: string | ResponseBytes,
  type = 'text/plain; charset=utf-8',
): void {
  respondedAtMs.set(response, Date.now());
  response.writeHead(status, {
    'content-type': type,
    'content-length': typeof body === 'string' ? Buffer.byteLength(body) : lengthOf(body),
    'x-content-type-options': 'nosniff',
  });
  if (!Array.isArray(body)) return void response.end(body);
  // TLS would encrypt everything that is written in one event-loop tick.
  Readable.from(body).pipe(response);
}
