import { setTimeout as sleep } from 'node:timers/promises';
import { RecorderService, RequestsRequest, RequestsResponse } from '#proto/raftdeck/recorder.ts';
import { type Address, callOnce } from './client/call.ts';
import { framed } from './client/messages.ts';

/** As in the app. */
const POLL_MS = 200;
const HOLD_MS = 15_000;

/** Runs `work` while every node records its requests, and reads the records as often as the app does. */
export async function whileRecording<T>(
  addresses: readonly Address[],
  work: () => Promise<T>,
): Promise<T> {
  const positions = addresses.map(() => 0);
  const read = (holdMs: number) =>
    Promise.all(
      addresses.map(async (address, i) => {
        const request = RequestsRequest.encode({
          reader: 'bench',
          holdMs,
          from: positions[i] ?? 0,
        });
        const response = await callOnce(
          address,
          RecorderService.requests.path,
          framed(request.finish()),
        );
        positions[i] = RequestsResponse.decode(response).next;
      }),
    );
  await read(HOLD_MS);
  let isDone = false;
  const poll = async () => {
    while (!isDone) {
      await sleep(POLL_MS);
      await read(isDone ? 0 : HOLD_MS);
    }
  };
  const result = work().finally(() => {
    isDone = true;
  });
  return (await Promise.all([result, poll()]))[0];
}
