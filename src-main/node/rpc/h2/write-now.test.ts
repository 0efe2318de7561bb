import { afterEach, expect, test } from 'vitest';
import { bidi, type ResponseSink } from '../service.ts';
import { Chat, serve, signalled, stopAll } from '../testing/harness.ts';
import { FrameType, Setting } from './frames.ts';
import { MAX_FRAME_BYTES } from './limits.ts';
import { GRPC_REQUEST, grpcMessage, RawClient, uint32 } from './testing/raw-client.ts';

const clients: RawClient[] = [];
afterEach(async () => {
  for (const { socket } of clients.splice(0)) socket.destroy();
  await stopAll();
});

/** Opens a stream with this window and waits for its headers. The serializer reuses one buffer. */
async function open(windowBytes = 65_535) {
  const sinks: ResponseSink<string>[] = [];
  const opened = signalled<void>();
  const shared = Buffer.alloc(64 * 1024);
  const { port } = await serve([
    bidi(
      {
        ...Chat,
        responseSerialize: (text: string) => shared.subarray(0, shared.write(text)),
        reusesResponseBytes: true,
      },
      (_, responses) => {
        responses.write('');
        sinks.push(responses);
        if (sinks.length === 2) opened.resolve();
        return new Promise(() => {});
      },
    ),
  ]);
  const client = await RawClient.connect(port, [[Setting.INITIAL_WINDOW_SIZE, windowBytes]]);
  clients.push(client);
  for (const id of [1, 3]) client.headers(id, { ...GRPC_REQUEST, ':path': Chat.path });
  await opened.promise;
  for (const id of [1, 3]) await client.next((frame) => isData(frame) && frame.id === id);
  const [first, second] = sinks as [ResponseSink<string>, ResponseSink<string>];
  return { client, first, second };
}

const isData = ({ type }: { type: number }): boolean => type === FrameType.DATA;
const joined = (texts: string[]): Buffer => Buffer.concat(texts.map((text) => grpcMessage(text)));

test('consecutive messages of one stream share a DATA frame', async () => {
  const { client, first, second } = await open();
  for (const text of ['a', 'bc', 'def']) first.write(text);
  second.write('x');
  first.write('y');
  expect((await client.next(isData)).payload).toEqual(joined(['a', 'bc', 'def']));
  expect(await client.next(isData)).toMatchObject({ id: 3, payload: joined(['x']) });
  expect(await client.next(isData)).toMatchObject({ id: 1, payload: joined(['y']) });
});

test('splits messages at the maximum frame size without losing bytes', async () => {
  const { client, first } = await open(2 ** 20);
  client.send(FrameType.WINDOW_UPDATE, 0, 0, uint32(2 ** 20));
  client.send(FrameType.PING, 0, 0, Buffer.alloc(8));
  await client.ofType(FrameType.PING);
  const texts = Array.from({ length: 60 }, (_, i) => `${i} `.repeat(i * 100));
  for (const text of texts) first.write(text);
  const expected = joined(texts);
  let got = Buffer.alloc(0);
  while (got.length < expected.length) {
    const { payload } = await client.next(isData);
    expect(payload.length).toBeLessThanOrEqual(MAX_FRAME_BYTES);
    got = Buffer.concat([got, payload]);
  }
  expect(got.equals(expected)).toBe(true);
});

test('queues a copy of the bytes that exceed the window, and sends them in order', async () => {
  const { client, first } = await open(30);
  const texts = ['one', 'two', 'three', 'four', 'five'];
  for (const text of texts) first.write(text);
  const expected = joined(texts);
  // The empty message that opened the stream used five bytes of the window.
  const before = await client.next(isData);
  expect(before.payload.length).toBeLessThanOrEqual(25);
  let got = before.payload;
  client.send(FrameType.WINDOW_UPDATE, 0, 1, uint32(1000));
  while (got.length < expected.length) {
    got = Buffer.concat([got, (await client.next(isData)).payload]);
  }
  expect(got).toEqual(expected);
  first.write('six');
  expect((await client.next(isData)).payload).toEqual(joined(['six']));
});
