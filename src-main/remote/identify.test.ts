import { EventEmitter } from 'node:events';
import type { Client } from '@grpc/grpc-js';
import { expect, it, vi } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { ResponseHeader } from '#proto/etcd/rpc.ts';
import { RemoteError } from './errors.ts';
import { type IdentifyOptions, identify } from './identify.ts';

const header = ResponseHeader.fromPartial({ clusterId: 9n });
const NEEDS_LOGIN = new RemoteError(
  { code: 'Unauthenticated', outcome: 'refused', elsewhere: false, endpoint: '' },
  'user name is empty',
);

function start(expectsLogin: boolean, status: IdentifyOptions['status']) {
  const watch = Object.assign(new EventEmitter(), { write: vi.fn(), cancel: vi.fn() });
  const client = { makeBidiStreamRequest: () => watch } as unknown as Client;
  const emptyTxn = () => Promise.reject(new Error('not needed'));
  const limits = { deadline: 1_000, clock: new FakeClock(), endpoint: '' };
  return { watch, result: identify({ client, status, emptyTxn, expectsLogin, ...limits }) };
}

it('identifies a server that requires a login in one round trip', async () => {
  const { watch, result } = start(true, () => Promise.reject(NEEDS_LOGIN));
  expect(watch.write).toHaveBeenCalledOnce();
  watch.emit('data', { header });
  expect(await result).toBe(header);
});

it('cancels the watch, without waiting for it, if Status succeeds', async () => {
  const { watch, result } = start(true, async () => ({ header }));
  expect(await result).toBe(header);
  expect(watch.cancel).toHaveBeenCalledOnce();
});

it('opens no watch for a connection without a login', async () => {
  const { watch, result } = start(false, async () => ({ header }));
  await result;
  expect(watch.write).not.toHaveBeenCalled();
});
