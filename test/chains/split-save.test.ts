import { expect, it, onTestFinished } from 'vitest';
import { undoOperation } from '#hosts/cli/keys/bulk/operations.ts';
import { remoteError } from '#services/testing/remote-error.ts';
import { Cluster } from './cluster.ts';
import { Terminal } from './terminal.ts';

const KEYS = ['a', 'b', 'c', 'd'];

/** Saves four keys in two transactions (b1), undoes that (b2), and stops the redo (b3) after its first transaction. */
async function partlyRedone() {
  const cluster = new Cluster({ maxTxnOps: 2, databaseBytes: 1 }, []);
  const terminal = new Terminal(cluster.connect(0), null);
  onTestFinished(() => terminal.dispose());
  const changes = KEYS.map((key) => {
    cluster.write(key, { value: 'old', lease: 0n });
    return {
      key: Buffer.from(key),
      value: Buffer.from('new'),
      expectModRevision: cluster.revision,
    };
  });
  const undo = (id: string, dryRun = false) =>
    terminal.run((output) => undoOperation(id, dryRun ? { dryRun } : {}, output));
  const values = () =>
    KEYS.map((key) => cluster.log.findLast(({ rows }) => rows.has(key))?.rows.get(key)?.value);
  await terminal.save(changes, true);
  await undo('b1');
  let remaining = 1;
  cluster.onWrite = async (apply) => {
    if (remaining-- === 0) throw remoteError('NoSpace');
    return apply();
  };
  await undo('b2');
  expect(values()).toEqual(['new', 'new', 'old', 'old']);
  const save = (await terminal.list()).find(({ id }) => id === 'b1');
  expect(save).toMatchObject({ state: 'partlyUndone', progress: { canUndo: true } });
  return { cluster, undo, values };
}

it('undoes the keys of a split save that a stopped redo has written', async () => {
  const { cluster, undo, values } = await partlyRedone();
  cluster.write('d', { value: 'other', lease: 0n });
  expect(await undo('b1', true)).toMatchObject({ code: 0, error: null });
  expect(await undo('b1')).toMatchObject({ code: 0, error: null });
  expect(values()).toEqual(['old', 'old', 'old', 'other']);
});

it('rejects that undo entirely if one of those keys has changed since', async () => {
  const { cluster, undo, values } = await partlyRedone();
  cluster.write('b', { value: 'other', lease: 0n });
  expect((await undo('b1')).error?.code).toBe('Conflict');
  expect(values()).toEqual(['new', 'other', 'old', 'old']);
});
