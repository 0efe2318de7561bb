import { expect, test } from 'vitest';
import { Event_EventType, type KeyValue } from '#proto/etcd/kv.ts';
import { WatchResponse } from '#proto/etcd/rpc.ts';
import type { WatchEvent } from '../../mvcc/types.ts';
import { type SharedWatchResponse, WatchEncoder } from './watch-codec.ts';

const header = { clusterId: 2n ** 63n, memberId: 7n, revision: 300, raftTerm: 2 };
const plain: SharedWatchResponse = {
  header,
  watchId: 5,
  created: false,
  canceled: false,
  compactRevision: 0,
  cancelReason: '',
  fragment: false,
  events: [],
};

function pair(value: string): KeyValue {
  const key = Buffer.from('key');
  return {
    key,
    createRevision: 2,
    modRevision: 300,
    version: 3,
    value: Buffer.from(value),
    lease: 9n,
  };
}

function event(value: string, prevKv?: KeyValue): WatchEvent {
  return { type: Event_EventType.PUT, kv: pair(value), prevKv };
}

function expectedOf(response: SharedWatchResponse): Buffer {
  const watchId = Number(response.watchId);
  return Buffer.from(
    WatchResponse.encode({ ...response, watchId, events: [...response.events] }).finish(),
  );
}

const deletion: WatchEvent = { type: Event_EventType.DELETE, kv: pair(''), prevKv: pair('old') };

test.each<[string, Partial<SharedWatchResponse>]>([
  ['one event', { events: [event('v')] }],
  ['several events', { events: [event('v', pair('old')), deletion, event('w'.repeat(20_000))] }],
  ['the first watcher', { watchId: 0, events: [event('v')] }],
  ['a client-chosen watch ID', { watchId: 2 ** 40, events: [event('v')] }],
  ['a negative watch id', { watchId: -1, events: [event('v')] }],
  ['a fragment', { fragment: true, events: [event('v')] }],
  ['progress', {}],
  ['created', { created: true }],
  ['compacted', { canceled: true, compactRevision: 17 }],
  ['cancelled with a reason', { canceled: true, cancelReason: 'why' }],
  ['no header', { header: undefined, events: [event('v')] }],
])('encodes a watch response like the generated codec: %s', (_, part) => {
  const response = { ...plain, ...part };
  const encoder = new WatchEncoder();
  expect(encoder.encode(response)).toEqual(expectedOf(response));
  // The second call uses the cached bytes.
  expect(encoder.encode(response)).toEqual(expectedOf(response));
});

test('encodes the same events correctly as the watch ID, header and flags change', () => {
  const encoder = new WatchEncoder();
  const events = [event('v')];
  const other = { ...header, clusterId: 1n, memberId: 1n };
  for (const response of [
    { ...plain, events },
    { ...plain, events, watchId: 6 },
    { ...plain, events, watchId: 0 },
    { ...plain, events, watchId: 127 },
    { ...plain, events, watchId: 128 },
    { ...plain, events, watchId: 129, fragment: true },
    { ...plain, events, watchId: 130 },
    { ...plain, events, header: { ...header, revision: 301 } },
    { ...plain, events, header: { ...header, raftTerm: 3 } },
    { ...plain, events, header: other },
    { ...plain, created: true },
    { ...plain, events, header: other },
    { ...plain, events: [event('w')], header: other },
  ]) {
    expect(encoder.encode(response)).toEqual(expectedOf(response));
  }
});

test('encodes an event only once for all of its watchers', () => {
  const events = [event('v')];
  const encoder = new WatchEncoder();
  const first = encoder.encode({ ...plain, watchId: 1, events });
  expect(encoder.encode({ ...plain, watchId: 2, events })).toBe(first);
});
