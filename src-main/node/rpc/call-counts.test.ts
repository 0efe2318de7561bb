import { status } from '@grpc/grpc-js';
import { afterEach, expect, test } from 'vitest';
import { CallCounts, type MethodCount } from './call-counts.ts';
import { bidi, unary } from './service.ts';
import { RpcError, RpcStatus } from './status.ts';
import { Chat, chat, Say, say, serve, stopAll } from './testing/harness.ts';

afterEach(stopAll);

const ended = ({ ended: by }: MethodCount) =>
  Object.fromEntries([...by.entries()].filter(([, count]) => count > 0));

test('counts calls by status, with their messages and bytes', async () => {
  const counts = new CallCounts();
  const { client } = await serve(
    [
      unary(Say, async (text) => {
        if (text === 'far') throw new RpcError(RpcStatus.OUT_OF_RANGE, 'too far');
        return text.repeat(2);
      }),
    ],
    { counts },
  );
  await say(client, 'hello');
  await say(client, 'you');
  await expect(say(client, 'far')).rejects.toMatchObject({ code: status.OUT_OF_RANGE });
  const [count] = counts.methods as [MethodCount];
  expect(count).toMatchObject({
    started: 3,
    received: 3,
    receivedBytes: 11,
    sent: 2,
    sentBytes: 16,
  });
  expect(ended(count)).toEqual({ [RpcStatus.OK]: 2, [RpcStatus.OUT_OF_RANGE]: 1 });
});

test('counts every message of a stream, and a client cancellation as CANCELLED', async () => {
  const counts = new CallCounts();
  const { client } = await serve(
    [
      bidi(Chat, async (requests, responses) => {
        for await (const batch of requests) for (const text of batch) responses.write(text);
      }),
    ],
    { counts },
  );
  const { call, failure } = chat(client);
  const answered = new Promise<void>((resolve) => {
    let responses = 0;
    call.on('data', () => ++responses === 2 && resolve());
  });
  call.write('a');
  call.write('bc');
  await answered;
  const [count] = counts.methods as [MethodCount];
  expect(count).toMatchObject({ started: 1, received: 2, receivedBytes: 3, sent: 2, sentBytes: 3 });
  expect(ended(count)).toEqual({});
  call.cancel();
  await failure;
  await expect.poll(() => ended(count)).toEqual({ [RpcStatus.CANCELLED]: 1 });
});
