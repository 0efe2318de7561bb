/** Forwards a TLS connection unchanged, so that the app talks to the server's own HTTP/2 implementation. */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Gate } from './relay.ts';

interface LinkOptions {
  target: string;
  latencyMs: number;
  /** Requests cannot be read, so each chunk from the client stands for one, and the server's next chunk for its response. */
  intercept(chunk: Buffer): Gate | undefined;
}

export function forwardEncrypted(
  client: Socket,
  { target, latencyMs, intercept }: LinkOptions,
): void {
  const server = connect({ host: '127.0.0.1', port: Number(new URL(target).port), noDelay: true });
  // Each direction is a queue, so a gate delays what follows it without reordering.
  let [requests, responses] = [Promise.resolve(), Promise.resolve()];
  let afterResponse: Gate['after'];
  client.on('data', (chunk: Buffer) => {
    requests = requests.then(async () => {
      if (client.destroyed) return;
      const gate = intercept(chunk);
      await gate?.before?.();
      afterResponse ??= gate?.after;
      server.write(chunk);
    });
  });
  server.on('data', (chunk: Buffer) => {
    const [after, dueAtMs] = [afterResponse, Date.now() + latencyMs];
    afterResponse = undefined;
    responses = responses.then(async () => {
      await after?.();
      if (dueAtMs > Date.now()) await sleep(dueAtMs - Date.now());
      client.write(chunk);
    });
  });
  server.on('error', () => {});
  server.once('close', () => void responses.then(() => client.destroySoon()));
  client.once('close', () => server.destroy());
}
