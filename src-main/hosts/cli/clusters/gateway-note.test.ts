import { expect, test } from 'vitest';
import type { Output } from '../output/output.ts';
import { noteMissingGateway } from './gateway-note.ts';

function noteFor(settings: Parameters<typeof noteMissingGateway>[0]): string {
  const lines: string[] = [];
  noteMissingGateway(settings, { err: (text: string) => lines.push(text) } as unknown as Output);
  return lines.join('');
}

test('a cluster on an etcd binary is told how to turn its JSON gateway on', () => {
  expect(noteFor({ engine: { kind: 'binary' } })).toMatch(
    /JSON gateway is off.*--node-flag enable-grpc-gateway=true/s,
  );
});

test.each([
  {},
  { engine: { kind: 'database' } },
  { engine: { kind: 'binary' }, flags: ['--enable-grpc-gateway'] },
  { engine: { kind: 'binary' }, flags: ['--enable-grpc-gateway=false'] },
])('there is no note on the gateway for %j', (settings) => {
  expect(noteFor(settings)).toBe('');
});
