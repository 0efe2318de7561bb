import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { WatchResponse } from '#proto/etcd/rpc.ts';
import { protoToJson } from './json/from-proto.ts';
import { messageOf } from './json/schema.ts';
import { JsonLines } from './json-lines.ts';

const TYPE = messageOf('etcdserverpb.WatchResponse');
const lineOf = (message: Buffer) => `{"result":${protoToJson(TYPE, message)}}\n`;

function encoded(count: number): Buffer {
  const events = Array.from({ length: count }, (_, i) => ({
    kv: { value: Buffer.alloc(9_000, i) },
  }));
  return Buffer.from(WatchResponse.encode(WatchResponse.create({ events })).finish());
}

function startLargeLine() {
  const output = new PassThrough();
  const call = new AbortController();
  const lines = new JsonLines(output, TYPE, { signal: call.signal, fail() {} });
  const large = encoded(100);
  expect(lines.write([large.subarray(0, 5), large.subarray(5)])).toBe(false);
  expect(output.readableLength).toBe(0);
  return { output, call, lines, large };
}

test('converts a message in parts over several ticks, and keeps a later one behind it', async () => {
  const { output, lines, large } = startLargeLine();
  const reused = encoded(1);
  lines.write(reused);
  reused.fill(0);
  lines.onDrain = () => output.end();
  expect(await text(output)).toBe(lineOf(large) + lineOf(encoded(1)));
});

test('completes the current line if the call ends in the middle of it', async () => {
  const { output, call, lines, large } = startLargeLine();
  await once(output, 'readable');
  lines.completeLine();
  output.end('error');
  call.abort();
  expect(await text(output)).toBe(`${lineOf(large)}error`);
});
