import { expect, it } from 'vitest';
import { field } from '../kubernetes-codec/testing/protobuf.ts';
import { EncryptionTally, MAX_GROUPS } from './encryption-tally.ts';

const sealed = (keyId: string): Buffer =>
  Buffer.concat([
    Buffer.from('k8s:enc:kms:v2:vault:'),
    field(1, 'data'),
    field(2, keyId),
    field(3, 'seed'),
  ]);

function count(...values: Buffer[]) {
  const tally = new EncryptionTally();
  for (const value of values) tally.add(Buffer.from('/registry/secrets/shop/db'), value, true);
  return tally.report().map(({ keyId, count }) => [keyId, count]);
}

it('separates the keys of one plugin, and the values that name none', () => {
  const unnamed = [Buffer.from('k8s:enc:kms:v1:vault:x'), sealed('1').subarray(0, -2)];
  expect(count(sealed('1'), sealed('2'), sealed('1'), ...unnamed)).toEqual([
    [null, 2],
    ['1', 2],
    ['2', 1],
  ]);
});

it('counts the keys beyond its limit as unknown', () => {
  const values = Array.from({ length: MAX_GROUPS + 2 }, (_, i) => sealed(`${i}`));
  expect(count(...values)).toContainEqual([null, 2]);
});
