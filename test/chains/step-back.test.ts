// @module-tag integration
/** Undoing one's own steps, newest first, returns to the start, except for the keys that another client has written. */
import { expect, it, onTestFinished } from 'vitest';
import { errorMessage } from '#base/errors.ts';
import { deleteKeys, renameKeys } from '#hosts/cli/keys/bulk/bulk-commands.ts';
import { undoOperation } from '#hosts/cli/keys/bulk/operations.ts';
import { Chain } from './chain.ts';
import { Cluster } from './cluster.ts';
import { useSyncFiles } from './sync-files.ts';
import { Terminal } from './terminal.ts';
import { World } from './world.ts';

const FIRST_SEED = Number(process.env.SEED ?? 1);
const TRIALS = Number(process.env.TRIALS ?? 30);

it('returns to the start in random chains of edits and bulk changes', {
  timeout: 60_000 + TRIALS * 2_000,
}, async () => {
  await useSyncFiles();
  for (let seed = FIRST_SEED; seed < FIRST_SEED + TRIALS; seed++) {
    const world = new World(seed, true);
    await new Chain(world).runAndStepBack().catch((error: unknown) => {
      const report = [`SEED=${seed} TRIALS=1`, ...world.transcript, errorMessage(error)];
      throw new Error(report.join('\n'), { cause: error });
    });
  }
});

function start() {
  const cluster = new Cluster({ maxTxnOps: 128, databaseBytes: 1 }, [1n]);
  const terminal = new Terminal(cluster.connect(0), null);
  onTestFinished(() => terminal.dispose());
  const create = (key: string, lease = '0') =>
    terminal.save(
      [{ key: Buffer.from(key), value: Buffer.from('v'), lease, expectModRevision: 0 }],
      false,
    );
  const undo = (id: string, flags = {}) =>
    terminal.run((output) => undoOperation(id, flags, output));
  return { cluster, terminal, create, undo };
}

it('names the new name as deleted when a rename is undone', async () => {
  const { terminal, create, undo } = start();
  await create('a');
  await terminal.run((output) => renameKeys('move', ['a'], { to: 'b', yes: true }, output));
  const preview = await undo('b2', { dryRun: true });
  expect(preview.out).toBe('1 key would be restored\n  restore a\n  delete  b\n');
  expect((await undo('b2')).out).toBe('1 key moved back\n');
  expect((await undo('b1')).out).toBe('1 key deleted\n');
});

it('lists the undo of a duplicate as a deletion, also after a restart', async () => {
  const { terminal, create, undo } = start();
  await create('a');
  await terminal.run((output) => renameKeys('copy', ['a'], { to: 'b', yes: true }, output));
  await undo('b2');
  terminal.restart();
  expect((await terminal.list())[0]?.progress).toMatchObject({ changed: 1, deleted: 1 });
});

it('reports an expired key without asking for the undo of a later change', async () => {
  const { cluster, create, undo } = start();
  await create('a', '1');
  cluster.endLease(1n);
  const { error } = await undo('b1');
  expect(error?.message).toContain('its lease has ended');
  expect(error?.hint).not.toMatch(/undo/i);
});

it("keeps a key deleted that another client has deleted between the user's undone steps", async () => {
  const { cluster, terminal, create, undo } = start();
  cluster.write('a', { value: 'old', lease: 0n });
  await terminal.run((output) => deleteKeys([], { prefix: ['a'], yes: true }, output));
  cluster.write('a', { value: 'old', lease: 0n });
  cluster.write('a', null);
  await create('a');
  await undo('b2');
  expect(await undo('b1')).toMatchObject({ code: 1, out: '0 keys restored\n' });
});
