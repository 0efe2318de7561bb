/** The bulk operations. Each is previewed and then run, as in its dialog or command. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { COMPARE_KINDS } from '#contract/compare/kinds.ts';
import type { BulkAction } from '#contract/keys/bulk.ts';
import { type State, toState } from '../oracles/history.ts';
import type { Step } from '../oracles/writes.ts';
import type { Scene } from '../scene.ts';
import { checkChange } from './change.ts';
import { createKeys, initialValue, nameKeys } from './keys.ts';
import { type Outcome, runBulkCommand, toFailure, toOutcome } from './operators.ts';

const LEASE_SECONDS = 3_600;
/** A revision is one transaction. */
const MAX_REVERTED_KEYS = 100;

export async function changeKeys(scene: Scene, kind: BulkAction['kind']): Promise<void> {
  const { prefix, world } = scene;
  const [sources, targets] = [nameKeys(scene, 'a'), nameKeys(scene, 'b')];
  await createKeys(scene, [...sources, ...chooseExisting(scene, targets)]);
  const lease = kind === 'lease' ? await world.witness.grant(LEASE_SECONDS) : '';
  const [from, to] = [`${prefix}a/`, `${prefix}b/`];
  const renaming = { from: Buffer.from(from), to: Buffer.from(to) };
  const steps = sources.map((source, i): Step => {
    const destination = targets[i] as string;
    const copy = [destination, initialValue(source)] as const;
    if (kind === 'copy') return { writes: new Map([copy]), reads: [source], destination };
    if (kind === 'move')
      return { writes: new Map<string, State>([[source, null], copy]), destination };
    const state = kind === 'lease' ? toState(initialValue(source), lease) : null;
    return { writes: new Map([[source, state]]) };
  });
  const start = async (): Promise<Outcome> => {
    if (scene.episode.driver !== 'contract') {
      const flags = { delete: ['--yes'], lease: [lease] }[kind as string];
      const args = [kind, ...(flags ?? ['--to', to, '--overwrite']), '--prefix', from];
      return runBulkCommand(scene, kind === 'move' ? 2 : 1, ...args);
    }
    const action: BulkAction =
      kind === 'delete' ? { kind } : kind === 'lease' ? { kind, lease } : { kind, ...renaming };
    const input = {
      scope: { kind: 'prefix', prefix: renaming.from } as const,
      action,
      rules: { overwrite: true },
    };
    const { items, error } = await scene.collect('keys.bulkCheck', input);
    const check = items.at(-1);
    if (!check?.isDone) return toFailure(error);
    return toOutcome(await scene.collect('keys.bulkRun', { ...input, revision: check.revision }));
  };
  await checkChange(scene, { steps, isBulk: true, start });
}

export async function importKeys(scene: Scene): Promise<void> {
  const keys = nameKeys(scene, 'b');
  await createKeys(scene, chooseExisting(scene, keys));
  const text = keys.map((key) => `${JSON.stringify({ key, value: 'imported' })}\n`).join('');
  const file = join(scene.dir, 'keys.jsonl');
  await mkdir(scene.dir, { recursive: true });
  await writeFile(file, text);
  const start = async (): Promise<Outcome> => {
    if (scene.episode.driver !== 'contract') {
      return runBulkCommand(scene, 1, 'import', file, '--overwrite');
    }
    const opened = await scene.call('keys.importOpen', { format: 'jsonl' });
    if (opened.error !== null) return toFailure(opened.error);
    const input = { id: opened.output.id, rules: { overwrite: true } };
    const sent = await scene.call('keys.importChunk', { id: input.id, bytes: Buffer.from(text) });
    if (sent.error !== null) return toFailure(sent.error);
    const { items, error } = await scene.collect('keys.importCheck', input);
    const check = items.at(-1);
    if (!check?.isDone) return toFailure(error);
    return toOutcome(await scene.collect('keys.importRun', { ...input, revision: check.revision }));
  };
  const steps = keys.map((key) => ({ writes: new Map([[key, 'imported']]), destination: key }));
  await checkChange(scene, { steps, isBulk: true, start });
}

export async function applyDifferences(scene: Scene): Promise<void> {
  const { prefix, clusterId, lane } = scene;
  const [sources, targets] = [nameKeys(scene, 'a'), nameKeys(scene, 'b')];
  await createKeys(scene, [...sources, ...chooseExisting(scene, targets)]);
  const toSide = (folder: string) => ({ clusterId, prefix: Buffer.from(prefix + folder) });
  const kinds = [...COMPARE_KINDS];
  const selection = { filter: { kinds, text: '' }, isAll: true, folders: [], keys: [] };
  const apply = async (id: string): Promise<Outcome> => {
    const input = { id, to: 'right', selection, rules: { overwrite: true, delete: true } } as const;
    return toOutcome(await scene.collect('compare.apply', input));
  };
  // The comparison exists only while its stream is open.
  const start = (): Promise<Outcome> =>
    new Promise((resolve) => {
      let isApplying = false;
      const close = lane.session.open(
        'compare.run',
        { left: toSide('a/'), right: toSide('b/') },
        ({ id, isDone }) => {
          isApplying = isDone;
          if (isDone) resolve(apply(id).finally(close));
        },
        (error) => isApplying || resolve(toFailure(error)),
      );
    });
  const steps = sources.map((source, i) => ({
    writes: new Map([[targets[i] as string, initialValue(source)]]),
  }));
  await checkChange(scene, { steps, isBulk: true, start });
}

export async function revertRevision(scene: Scene): Promise<void> {
  const keys = nameKeys(scene, 'a', Math.min(scene.episode.size, MAX_REVERTED_KEYS));
  await createKeys(scene, keys);
  const mistakes = keys.map((key, i) => [key, i % 2 === 0 ? null : 'mistake'] as const);
  const revision = await scene.world.witness.write(mistakes);
  const filter = { prefix: Buffer.from(scene.prefix), isKey: false, onlyDeletions: false };
  const input = { filter, revision };
  const start = async (): Promise<Outcome> => {
    const { items, error } = await scene.collect('history.revertCheck', input);
    const check = items.at(-1);
    if (!check?.isDone) return toFailure(error);
    const { revision: checkedAt, digest } = check;
    return toOutcome(await scene.collect('history.revert', { ...input, checkedAt, digest }));
  };
  const steps = keys.map((key) => ({ writes: new Map([[key, initialValue(key)]]) }));
  await checkChange(scene, { steps, isBulk: true, start });
}

/** In half of the episodes, some destinations exist already. */
function chooseExisting({ random }: Scene, keys: readonly string[]): string[] {
  return random.below(2) === 0 ? [] : keys.filter(() => random.below(4) === 0);
}
