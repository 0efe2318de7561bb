import { CLIENT_PREFACE, ErrorCode, Flag, FrameType, Setting } from '#node/rpc/h2/frames.ts';
import { HpackEncoder } from '#node/rpc/h2/hpack/encoder.ts';
import { frameBytes, settingsPayload, uint32 } from '#node/rpc/h2/testing/raw-client.ts';
import { RangeRequest } from '#proto/etcd/rpc.ts';
import { requestHeaders } from '../client/connection.ts';
import { framed, Path } from '../client/messages.ts';

/** A hostile client's behaviour: it sends these bytes on each connection and reconnects when one is closed. */
export interface Attack {
  title: string;
  connections: number;
  bytes: () => Buffer;
  /** Whether the client reads responses. */
  reads: boolean;
  /** Whether the client reconnects after sending everything. Otherwise it stays connected as long as it can. */
  leaves: boolean;
}

/** Exceeds the per-connection limit for every kind of frame that does not complete a call. */
const FLOOD_FRAMES = 20_000;
const MAX_FRAME_BYTES = 16_384;
const WIDE = 2 ** 31 - 1;
const EMPTY = Buffer.alloc(0);

const greeting = (windowBytes = WIDE) =>
  Buffer.concat([
    CLIENT_PREFACE,
    frameBytes(
      FrameType.SETTINGS,
      0,
      0,
      settingsPayload([[Setting.INITIAL_WINDOW_SIZE, windowBytes]]),
    ),
    frameBytes(FrameType.WINDOW_UPDATE, 0, 0, uint32(WIDE - 65_535)),
  ]);

const headersOf = (path: string) =>
  new HpackEncoder(0).encode(requestHeaders(path, 'localhost').fields);
const idOf = (i: number) => 2 * i + 1;
const open = (i: number, path: string = Path.range) =>
  frameBytes(FrameType.HEADERS, Flag.END_HEADERS, idOf(i), headersOf(path));
const reset = (i: number) => frameBytes(FrameType.RST_STREAM, 0, idOf(i), uint32(ErrorCode.CANCEL));

function many(count: number, of: (i: number) => Buffer): Buffer {
  return Buffer.concat(Array.from({ length: count }, (_, i) => of(i)));
}

function flood(title: string, frame: (i: number) => Buffer, before: Buffer = EMPTY): Attack {
  const bytes = () => Buffer.concat([greeting(), before, many(FLOOD_FRAMES, frame)]);
  return { title, connections: 1, bytes, reads: true, leaves: true };
}

function siege(title: string, connections: number, bytes: () => Buffer, reads = true): Attack {
  return { title, connections, bytes, reads, leaves: false };
}

/** Builds repeated requests for the entire keyspace. */
const askForAll = (calls: number) => {
  const all = RangeRequest.fromPartial({ key: Buffer.of(0), rangeEnd: Buffer.of(0) });
  const message = framed(RangeRequest.encode(all).finish());
  return many(calls, (i) =>
    Buffer.concat([open(i), frameBytes(FrameType.DATA, Flag.END_STREAM, idOf(i), message)]),
  );
};

/** Builds messages that are close to the maximum request size and are never completed. */
function halfMessages(calls: number): Buffer {
  const messageBytes = 1_500_000;
  const prefix = Buffer.concat([Buffer.of(0), uint32(messageBytes)]);
  const frames = Math.floor(messageBytes / MAX_FRAME_BYTES);
  const piece = Buffer.alloc(MAX_FRAME_BYTES);
  return many(calls, (i) =>
    Buffer.concat([
      open(i, Path.put),
      frameBytes(FrameType.DATA, 0, idOf(i), prefix),
      many(frames, () => frameBytes(FrameType.DATA, 0, idOf(i), piece)),
    ]),
  );
}

/** Adds a 4,000-byte field to the HPACK table, then builds header blocks in which every byte references it. */
function headerBomb(): Buffer {
  const value = Buffer.alloc(4000, 'a');
  const length = Buffer.of(
    0x7f,
    ...[((value.length - 127) % 128) | 0x80, (value.length - 127) >> 7],
  );
  const field = Buffer.concat([Buffer.of(0x40, 1), Buffer.from('x'), length, value]);
  const first = frameBytes(FrameType.HEADERS, Flag.END_HEADERS, 1, field);
  const references = Buffer.alloc(MAX_FRAME_BYTES, 0xbe);
  const bomb = (i: number) =>
    frameBytes(FrameType.HEADERS, Flag.END_HEADERS, idOf(i + 1), references);
  return Buffer.concat([first, many(1_000, bomb)]);
}

const half = frameBytes(FrameType.HEADERS, 0, 1, Buffer.of(0x82));

/** The attacks, keyed by the name that `--only` matches. */
export const ATTACKS: Readonly<Record<string, Attack>> = {
  'rapid-reset': flood('rapid reset', (i) => Buffer.concat([open(i), reset(i)])),
  continuation: flood(
    'CONTINUATION flood',
    () => frameBytes(FrameType.CONTINUATION, 0, 1, Buffer.of(0x82)),
    half,
  ),
  hpack: {
    ...flood('HPACK bomb', () => EMPTY),
    bytes: () => Buffer.concat([greeting(), headerBomb()]),
  },
  settings: flood('SETTINGS flood', () => frameBytes(FrameType.SETTINGS, 0, 0)),
  ping: flood('PING flood', () => frameBytes(FrameType.PING, 0, 0, Buffer.alloc(8))),
  priority: flood('PRIORITY flood', (i) =>
    frameBytes(FrameType.PRIORITY, 0, idOf(i), Buffer.alloc(5)),
  ),
  'late-resets': flood(
    'RST_STREAM flood on a closed stream',
    () => reset(0),
    Buffer.concat([open(0), reset(0)]),
  ),
  'large-frame': {
    ...flood('frames of 16 MB', () => EMPTY),
    bytes: () => Buffer.concat([greeting(), Buffer.from('ffffff000000000001', 'hex')]),
  },
  'large-message': flood('messages of 2 GB', (i) =>
    Buffer.concat([
      open(i, Path.put),
      frameBytes(FrameType.DATA, 0, idOf(i), Buffer.concat([Buffer.of(0), uint32(WIDE)])),
    ]),
  ),
  'half-messages': siege('messages that never end', 5, () =>
    Buffer.concat([greeting(), halfMessages(100)]),
  ),
  'zero-window': siege('large answers, and no window for them', 5, () =>
    Buffer.concat([greeting(0), askForAll(200)]),
  ),
  'slow-reader': siege(
    'large answers that nobody reads',
    5,
    () => Buffer.concat([greeting(), askForAll(200)]),
    false,
  ),
  silent: siege('1,000 connections that say nothing', 1_000, () => EMPTY),
  'half-open': siege('1,000 connections with a call that does not go on', 1_000, () =>
    Buffer.concat([greeting(), open(0)]),
  ),
};
