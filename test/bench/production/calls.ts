/** The calls of the production-size benchmark. Large responses are only counted, so that the client stays responsive. */
import { connect } from 'node:http2';
import { type Address, authority, callOnce } from '../client/call.ts';
import { framed } from '../client/messages.ts';

const WINDOW_BYTES = 16 * 1024 * 1024;

interface Method<Request, Response> {
  path: string;
  requestSerialize(request: Request): Buffer;
  responseDeserialize(bytes: Buffer): Response;
}

export async function call<Request, Response>(
  address: Address,
  method: Method<Request, Response>,
  request: Request,
): Promise<Response> {
  const response = await callOnce(address, method.path, framed(method.requestSerialize(request)));
  return method.responseDeserialize(response);
}

/** Reads a response until `marker` occurs after at least `minBytes`. Rejects if it ends earlier. */
export async function readUntil<Request>(
  address: Address,
  method: Method<Request, unknown> & { requestStream: boolean },
  request: Request,
  { marker, minBytes }: { marker: Buffer; minBytes: number },
): Promise<void> {
  const session = connect(`http://${authority(address)}`, {
    settings: { initialWindowSize: WINDOW_BYTES },
    maxSessionMemory: 1_000,
  });
  session.once('connect', () => session.setLocalWindowSize(WINDOW_BYTES));
  const stream = session.request({
    ':method': 'POST',
    ':path': method.path,
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  stream.write(framed(method.requestSerialize(request)));
  if (!method.requestStream) stream.end();
  let bytes = 0;
  let tail = Buffer.alloc(0);
  await new Promise<void>((resolve, reject) => {
    session.on('error', reject);
    stream.on('error', reject);
    stream.on('end', () => reject(new Error(`${method.path} ended after ${bytes} bytes`)));
    stream.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes < minBytes) return;
      tail = Buffer.concat([tail.subarray(-marker.length), chunk]);
      if (tail.includes(marker)) resolve();
    });
  }).finally(() => session.destroy());
}
