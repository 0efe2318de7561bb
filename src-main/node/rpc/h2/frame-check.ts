import { ConnectionError, ErrorCode, Flag, FrameType, StreamError } from './frames.ts';

/**
 * Validates a frame header: whether the type is allowed on this stream, and whether the payload size is valid (RFC
 * 9113, section 6). Throws ConnectionError or StreamError.
 */
export function checkFrame(type: number, flags: number, id: number, payloadBytes: number): void {
  switch (type) {
    case FrameType.DATA:
    case FrameType.CONTINUATION:
      onStream(id);
      break;
    case FrameType.HEADERS:
      if ((id & 1) === 0) throw protocolError('HEADERS on an even-numbered stream');
      break;
    case FrameType.RST_STREAM:
      onStream(id);
      size(payloadBytes === 4, 'RST_STREAM');
      break;
    case FrameType.PRIORITY:
      onStream(id);
      if (payloadBytes === 5) break;
      throw new StreamError(id, ErrorCode.FRAME_SIZE_ERROR, 'PRIORITY has an invalid size');
    case FrameType.SETTINGS:
      onConnection(id);
      size((flags & Flag.ACK) === 0 || payloadBytes === 0, 'SETTINGS with ACK');
      break;
    case FrameType.PING:
      onConnection(id);
      size(payloadBytes === 8, 'PING');
      break;
    case FrameType.GOAWAY:
      onConnection(id);
      size(payloadBytes >= 8, 'GOAWAY');
      break;
    case FrameType.WINDOW_UPDATE:
      size(payloadBytes === 4, 'WINDOW_UPDATE');
      break;
    case FrameType.PUSH_PROMISE:
      throw protocolError('clients do not push');
    default:
      break;
  }
}

export function protocolError(message: string): ConnectionError {
  return new ConnectionError(ErrorCode.PROTOCOL_ERROR, message);
}

function onStream(id: number): void {
  if (id === 0) throw protocolError('a stream-level frame on stream 0');
}

function onConnection(id: number): void {
  if (id !== 0) throw protocolError('a connection-level frame on a stream');
}

function size(right: boolean, what: string): void {
  if (!right) throw new ConnectionError(ErrorCode.FRAME_SIZE_ERROR, `${what} has an invalid size`);
}
