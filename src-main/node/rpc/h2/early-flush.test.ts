import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, test } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { signalled } from '../testing/harness.ts';
import { H2Connection } from './connection.ts';
import { EARLY_FLUSH_BYTES } from './limits.ts';
import { RawClient } from './testing/raw-client.ts';

test('flushes a large amount of streamed data before the end of the tick', async () => {
  const sent = signalled<{ little: number; much: number }>();
  const piece = Buffer.alloc(1024);
  const listener = createServer((socket) => {
    // The client disconnects abruptly.
    socket.on('error', () => {});
    const onRequest: ConstructorParameters<typeof H2Connection>[1]['onRequest'] = (stream) => {
      const before = socket.bytesWritten;
      const since = () => socket.bytesWritten - before;
      stream.listener = { onData() {}, onEnd() {}, onAbort() {}, onSent() {} };
      stream.sendHeaders([]);
      stream.write(piece);
      const little = since();
      for (let bytes = 0; bytes < 3 * EARLY_FLUSH_BYTES; bytes += piece.length) stream.write(piece);
      sent.resolve({ little, much: since() });
    };
    const schedule = (dirty: { flush(): void }) => void setImmediate(() => dirty.flush());
    new H2Connection(socket, {
      logger: silentLogger,
      maxStreams: 1,
      onRequest,
      schedule,
      onClose() {},
    });
  }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const address = listener.address();
  const client = await RawClient.connect(typeof address === 'object' ? (address?.port ?? 0) : 0);
  try {
    client.request(1, 'x');
    const { little, much } = await sent.promise;
    expect(little).toBe(0);
    expect(much).toBeGreaterThanOrEqual(2 * EARLY_FLUSH_BYTES);
  } finally {
    client.socket.destroy();
    listener.close();
  }
});
