import { expect, it, vi } from 'vitest';
import { RemoteError } from './errors.ts';
import { readState } from './watch-history.ts';

const MIB = 1024 * 1024;
const KEYS = { key: Buffer.from('a'), rangeEnd: Buffer.from('b') };

async function isSorted(count: number, status: number | 'PermissionDenied' | 'Unavailable') {
  const range = vi.fn(async (_request: object) => ({ count, kvs: [] }));
  const read = async () => {
    if (typeof status === 'number') return { dbSizeInUse: status * MIB };
    throw new RemoteError(
      { code: status, outcome: 'refused', elsewhere: false, endpoint: '' },
      status,
    );
  };
  await readState({ range, read } as never, KEYS, { revision: 5 });
  return range.mock.calls.some(([request]) => 'sortTarget' in request);
}

it.each([
  [900, 450, false],
  [900, 4, true],
  [10, 450, true],
  [900, 'PermissionDenied', false],
] as const)('sorts %i watched keys in a database of %s MiB: %s', async (count, status, sorts) => {
  expect(await isSorted(count, status)).toBe(sorts);
});

it('fails instead of accepting weaker evidence during an outage', async () => {
  await expect(isSorted(900, 'Unavailable')).rejects.toMatchObject({ code: 'Unavailable' });
});
