// @module-tag integration
/**
 * Runs every kind of bulk change and its undo on random stores, files, selections and histories. The store must then be
 * the model's, the written keys must be those of the preview, and no key may change that the user has not named.
 */
import { describe, it } from 'vitest';
import { errorMessage } from '#base/errors.ts';
import { inFull } from '#test/support/full.ts';
import { applyTrial } from './plans/apply.ts';
import { inPlaceTrial, renameTrial } from './plans/commands.ts';
import { importTrial } from './plans/files.ts';
import { judge, undoTrial } from './plans/judge.ts';
import { revertTrial } from './plans/reverts.ts';
import { KEYS, LEASES, Scene, type Trial } from './plans/scene.ts';
import { useSyncFiles } from './sync-files.ts';

const FIRST_SEED = Number(process.env.SEED ?? 1);
const QUICK_TRIALS = Number(process.env.TRIALS ?? 8);
const FULL_TRIALS = 200;

const KINDS: Record<string, (scene: Scene) => Trial> = {
  copy: (scene) => renameTrial(scene, 'copy'),
  move: (scene) => renameTrial(scene, 'move'),
  deletion: (scene) => inPlaceTrial(scene, 'delete'),
  'change of leases': (scene) => inPlaceTrial(scene, 'lease'),
  'plain import': (scene) => importTrial(scene, false),
  'deleting import': (scene) => importTrial(scene, true),
  comparison: applyTrial,
  revert: revertTrial,
};

async function runSeed(seed: number, createTrial: (scene: Scene) => Trial): Promise<void> {
  const scene = new Scene(seed);
  try {
    for (const key of scene.some(KEYS))
      scene.write(key, { value: scene.commonValue(), lease: scene.pickLease() });
    scene.cluster.endLease(scene.pick(LEASES));
    const trial = createTrial(scene);
    const before = scene.rows();
    const done = await judge(scene, trial);
    if (done.length > 0) await judge(scene, await undoTrial(scene, done, before));
  } catch (cause) {
    const report = [errorMessage(cause), `SEED=${seed} TRIALS=1`, ...scene.transcript];
    throw new Error(report.join('\n'), { cause });
  } finally {
    scene.terminal.dispose();
  }
}

describe.each(Object.entries(KINDS))('the plan of a %s', (_, createTrial) => {
  async function runSeeds(count: number): Promise<void> {
    await useSyncFiles();
    for (let i = 0; i < count; i++) await runSeed(FIRST_SEED + i, createTrial);
  }

  it('is written exactly as previewed', { timeout: 60_000 + QUICK_TRIALS * 1_000 }, () =>
    runSeeds(QUICK_TRIALS),
  );
  it(`holds for ${FULL_TRIALS} seeds`, { ...inFull, timeout: 600_000 }, () =>
    runSeeds(FULL_TRIALS),
  );
});
