import { afterEach, expect, test } from 'vitest';
import { unary } from '../service.ts';
import { Say, serve, stopAll } from '../testing/harness.ts';
import { ErrorCode, FrameType, Setting } from './frames.ts';
import { MAX_CONNECTION_UNSENT_BYTES } from './limits.ts';
import { grpcMessage, RawClient, settingsPayload, uint32 } from './testing/raw-client.ts';

const clients: RawClient[] = [];
afterEach(async () => {
  for (const { socket } of clients.splice(0)) socket.destroy();
  await stopAll();
});

test('a client with a zero window delays no other client, and is served once it opens it', async () => {
  const { port } = await serve([unary(Say, async (text) => text)]);
  const stalled = await RawClient.connect(port, [[Setting.INITIAL_WINDOW_SIZE, 0]]);
  const innocent = await RawClient.connect(port);
  clients.push(stalled, innocent);
  const text = 'x'.repeat(10_000);
  const ids = Array.from({ length: 50 }, (_, i) => 2 * i + 1);
  for (const id of ids) stalled.request(id, text);
  // The PING response follows any immediate output of the earlier requests.
  stalled.send(FrameType.PING, 0, 0, Buffer.alloc(8));
  await stalled.ofType(FrameType.PING);

  for (const id of ids) innocent.request(id, 'hello');
  for (const id of ids) {
    expect((await innocent.response(id)).body).toEqual(grpcMessage('hello'));
  }
  expect(stalled.frames.filter(({ type }) => type === FrameType.DATA)).toEqual([]);

  stalled.send(FrameType.WINDOW_UPDATE, 0, 0, uint32(2 ** 30));
  const open = settingsPayload([[Setting.INITIAL_WINDOW_SIZE, 65_535]]);
  stalled.send(FrameType.SETTINGS, 0, 0, open);
  const endsOf = () => stalled.frames.filter(({ fields }) => fields['grpc-status'] === '0');
  while (endsOf().length < ids.length) await stalled.next(({ type }) => type === FrameType.HEADERS);
  const bytes = stalled.frames
    .filter(({ type }) => type === FrameType.DATA)
    .reduce((sum, { payload }) => sum + payload.length, 0);
  expect(bytes).toBe(ids.length * grpcMessage(text).length);
});

test('reports a connection as congested only while its unsent responses exceed the limit', async () => {
  const congested: (boolean | undefined)[] = [];
  const { port } = await serve([
    unary(Say, async (text, { isCongested }) => {
      congested.push(isCongested);
      return text === '' ? '' : 'x'.repeat(MAX_CONNECTION_UNSENT_BYTES);
    }),
  ]);
  const stalled = await RawClient.connect(port, [[Setting.INITIAL_WINDOW_SIZE, 0]]);
  const innocent = await RawClient.connect(port);
  clients.push(stalled, innocent);
  const ask = async (client: RawClient, id: number, text = '') => {
    client.request(id, text);
    client.send(FrameType.PING, 0, 0, Buffer.alloc(8));
    await client.ofType(FrameType.PING);
  };
  await ask(stalled, 1, 'large');
  await ask(stalled, 3, 'large');
  await ask(stalled, 5);
  await ask(innocent, 1);
  expect(congested).toEqual([false, false, true, false]);
  stalled.send(FrameType.RST_STREAM, 0, 1, uint32(ErrorCode.CANCEL));
  stalled.send(FrameType.RST_STREAM, 0, 3, uint32(ErrorCode.CANCEL));
  await ask(stalled, 7);
  expect(congested.at(-1)).toBe(false);
});
