/** Previews and runs one bulk change beside a second writer, and compares the result with the model and the preview. */
import assert from 'node:assert/strict';
import { undoOperation } from '#hosts/cli/keys/bulk/operations.ts';
import type { Row } from '../cluster.ts';
import { KEYS, type Scene, type Trial, type Unit } from './scene.ts';

function keysOf(units: readonly Unit[]): string[] {
  return units.flatMap(({ rows }) => [...rows.keys()]).sort();
}

/** Lets another client change some keys just before the first transaction, and returns those keys. */
function interfere(scene: Scene): Map<string, Row> {
  const changed = new Map<string, Row>();
  let remaining = scene.pick([0, 0, 1, 3]);
  scene.cluster.onWrite = async (apply) => {
    for (; remaining > 0; remaining--) {
      const key = scene.pick(KEYS.filter((one) => !changed.has(one)));
      const isDeleted = scene.rows().has(key) && scene.oneIn(3);
      const row = isDeleted ? null : { value: scene.newValue(), lease: scene.pickLease() };
      changed.set(key, row);
      scene.write(key, row);
    }
    return apply();
  };
  return changed;
}

/** Returns the units that were written. */
export async function judge(scene: Scene, trial: Trial): Promise<Unit[]> {
  scene.transcript.push(`$ ${trial.title}`);
  const { log } = scene.cluster;
  const [start, firstCommit] = [scene.rows(), log.length];
  const previewed = (await trial.preview()).sort();
  const changed = interfere(scene);
  const { code } = await scene.run(trial.run);
  const commits = log.slice(firstCommit).filter(({ isByApp }) => isByApp);
  const written = commits.flatMap(({ rows }) => [...rows.keys()]).sort();
  const unnamed = written.filter((key) => !trial.isNamed(key));
  assert.deepEqual(unnamed, [], 'it has written keys that the user did not name');
  if (trial.units === null) assert.notEqual(code, 0, 'it was not refused');

  const planned = (trial.units ?? []).filter(
    (unit) => !unit.isOptional || keysOf([unit]).every((key) => previewed.includes(key)),
  );
  const hasConflict = ({ rows, source = '' }: Unit): boolean =>
    [source, ...rows.keys()].some((key) => changed.has(key));
  const skipped = keysOf(planned.filter(hasConflict));
  const due = previewed.filter((key) => !skipped.includes(key));
  assert.deepEqual(written, due, 'the written keys are not those of the preview');

  const done = planned.filter((unit) => !hasConflict(unit));
  const expected = new Map([...start, ...changed, ...done.flatMap(({ rows }) => [...rows])]);
  const existing = new Map([...expected].filter(([, row]) => row !== null));
  assert.deepEqual(scene.rows(), existing, "the store is not the model's");
  return done;
}

/** Undoes the newest operation, whose units were written to a store that had the rows `before`. */
export async function undoTrial(
  scene: Scene,
  done: readonly Unit[],
  before: ReadonlyMap<string, Row>,
): Promise<Trial> {
  const [{ id } = { id: '' }] = await scene.terminal.list();
  const inverse = ({ rows }: Unit): Unit => ({
    rows: new Map([...rows.keys()].map((key) => [key, before.get(key) ?? null])),
  });
  return {
    title: `undo ${id}`,
    units: done.map(inverse),
    isNamed: (key) => keysOf(done).includes(key),
    async preview() {
      const { out } = await scene.run((output) => undoOperation(id, { dryRun: true }, output));
      return [...out.matchAll(/^ {2}(?:restore|delete) +(\S+)$/gm)].map(([, key = '']) => key);
    },
    run: (output) => undoOperation(id, {}, output),
  };
}
