import { encode } from '@msgpack/msgpack';
import { type WebSocket, WebSocketServer } from 'ws';
import type { Logger } from '#base/logger.ts';
import { MAX_FRAME_BYTES, type ServerFrame } from '#contract/wire.ts';
import type { App } from '#services/app/app.ts';
import { decodeFrame } from './frame-codec.ts';

/** Backpressure: above this much unsent data, the client's calls and credits are not read until it catches up. */
const HIGH_WATER_BYTES = 8 * 1024 * 1024;
const LOW_WATER_BYTES = 1024 * 1024;
/** A client with this much unsent data is disconnected. */
const MAX_BUFFERED_BYTES = 256 * 1024 * 1024;
/** A peer that disappears silently is detected after two ping intervals. */
const PING_MS = 30_000;

const CLOSE_BAD_DATA = 1007;
const CLOSE_VIOLATION = 1008;

/** Creates a server for sockets that an HTTP server has accepted for an upgrade. */
export function createSocketServer(): WebSocketServer {
  return new WebSocketServer({
    noServer: true,
    maxPayload: MAX_FRAME_BYTES,
    perMessageDeflate: false,
    clientTracking: true,
  });
}

/** Serves a session over a WebSocket, with one MessagePack frame per binary message. */
export function serveClient(socket: WebSocket, app: App, logger: Logger): void {
  let isAlive = true;
  const session = app.openSession((frame: ServerFrame) => {
    if (socket.readyState !== socket.OPEN) return;
    socket.send(encode(frame, { ignoreUndefined: true }), () => {
      if (socket.isPaused && socket.bufferedAmount < LOW_WATER_BYTES) socket.resume();
    });
    if (socket.bufferedAmount > MAX_BUFFERED_BYTES) {
      logger.warn('disconnected a client that stopped reading', {
        bufferedBytes: socket.bufferedAmount,
      });
      socket.terminate();
    } else if (socket.bufferedAmount > HIGH_WATER_BYTES) {
      socket.pause();
    }
  });
  const pings = setInterval(() => {
    if (!isAlive) socket.terminate();
    isAlive = false;
    socket.ping();
  }, PING_MS);
  pings.unref();
  socket.on('pong', () => {
    isAlive = true;
  });
  socket.on('message', (data, isBinary) => {
    if (!isBinary || !Buffer.isBuffer(data)) {
      socket.close(CLOSE_BAD_DATA, 'binary MessagePack frames only');
      return;
    }
    let frame: unknown;
    try {
      frame = decodeFrame(data);
    } catch {
      socket.close(CLOSE_BAD_DATA, 'not MessagePack');
      return;
    }
    if (!session.receive(frame)) socket.close(CLOSE_VIOLATION, 'malformed frame');
  });
  socket.on('error', (error) => logger.warn('WebSocket error', { error: error.message }));
  socket.on('close', () => {
    clearInterval(pings);
    session.dispose();
  });
}
