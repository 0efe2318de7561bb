/** A local DNS server for SRV records, so that tests query no other server. */
import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import type { LookUp } from '../discovery.ts';

export interface TestDns {
  lookUp: LookUp;
  close(): void;
}

const HEAD_BYTES = 12;
const TYPE_AND_CLASS = Buffer.from([0, 33, 0, 1]);
const NO_SUCH_NAME = 3;

/** `records` maps each name to the priority, weight, port and target of its records. */
export async function testDns(
  records: Readonly<Record<string, readonly [number, number, number, string][]>>,
): Promise<TestDns> {
  const socket = createSocket('udp4');
  socket.on('message', (query, from) => {
    const { name, end } = readName(query);
    const found = records[name] ?? [];
    const head = Buffer.from(query.subarray(0, HEAD_BYTES));
    head.writeUInt16BE(0x8180 + (found.length === 0 ? NO_SUCH_NAME : 0), 2);
    head.writeUInt16BE(found.length, 6);
    head.fill(0, 8);
    const answers = found.flatMap(([priority, weight, port, target]) => {
      const data = Buffer.concat([Buffer.alloc(6), written(target)]);
      for (const [i, value] of [priority, weight, port].entries()) data.writeUInt16BE(value, 2 * i);
      const ttlAndLength = Buffer.from([0, 0, 0, 1, 0, data.length]);
      return [written(name), TYPE_AND_CLASS, ttlAndLength, data];
    });
    const question = query.subarray(HEAD_BYTES, end + TYPE_AND_CLASS.length);
    socket.send(Buffer.concat([head, question, ...answers]), from.port, from.address);
  });
  socket.bind(0, '127.0.0.1');
  await once(socket, 'listening');
  const resolver = new Resolver({ timeout: 1_000, tries: 1 });
  resolver.setServers([`127.0.0.1:${socket.address().port}`]);
  return { lookUp: (name) => resolver.resolveSrv(name), close: () => socket.close() };
}

function readName(query: Buffer): { name: string; end: number } {
  const labels: string[] = [];
  let at = HEAD_BYTES;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  return { name: labels.join('.').toLowerCase(), end: at + 1 };
}

function written(name: string): Buffer {
  const labels = name.split('.').map((label) => Buffer.from(`_${label}`, 'latin1'));
  for (const label of labels) label[0] = label.length - 1;
  return Buffer.concat([...labels, Buffer.alloc(1)]);
}
