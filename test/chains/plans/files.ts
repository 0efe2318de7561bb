/** Predicts and starts the import of a random file, and compares `keys diff --file` with `import --delete`. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { diffKeys } from '#hosts/cli/keys/diff.ts';
import { importKeys } from '#hosts/cli/keys/files.ts';
import { FOLDERS, KEYS, LEASES, type Scene, type Trial, type Unit, unitOf } from './scene.ts';

interface Entry {
  key: string;
  value: string;
  /** The lease that the key had, or only the mark that it had one. */
  lease: bigint | true;
}

interface Rules {
  overwrite: boolean;
  includeLeased: boolean;
  /** The prefix of --delete. */
  prefix: string | undefined;
}

/** Returns an export from which the store has drifted more or less, and which may lack some folders. */
function pickEntries(scene: Scene): Entry[] {
  const store = scene.rows();
  const [folders, odds] = [scene.some(FOLDERS), scene.pick([2, 6, 40])];
  return KEYS.filter((key) => folders.some((folder) => key.startsWith(folder))).flatMap((key) => {
    const row = store.get(key);
    if (!scene.oneIn(odds)) return row ? [{ key, ...row }] : [];
    const lease = scene.pick([0n, 0n, true as const, scene.pick(LEASES)]);
    return scene.oneIn(4) ? [] : [{ key, value: scene.commonValue(), lease }];
  });
}

/** An incomplete file is the output of etcdctl with --limit. */
function toText(entries: readonly Entry[], isIncomplete: boolean): string {
  if (isIncomplete) {
    const kvs = entries.map(({ key, value }) => ({
      key: btoa(key),
      value: btoa(value),
      mod_revision: 2,
    }));
    return JSON.stringify({ header: { revision: 2 }, kvs, more: true, count: 99 });
  }
  const toLine = ({ lease, ...entry }: Entry): string =>
    JSON.stringify({ ...entry, ...(lease && { lease: lease === true || lease.toString(16) }) });
  return entries.map(toLine).join('\n');
}

function predictWrite(scene: Scene, { key, value, lease }: Entry, rules: Rules): Unit[] {
  const present = scene.rows().get(key);
  if (present && (present.value === value || !rules.overwrite)) return [];
  const live = lease !== true && scene.cluster.hasLease(lease) ? lease : 0n;
  const written = present?.lease || live;
  const losesLease = lease !== 0n && written !== lease;
  const isDrift = rules.prefix !== undefined && present?.lease === 0n;
  if (losesLease && !rules.includeLeased && !isDrift) return [];
  return [unitOf(key, { value, lease: written })];
}

function predict(scene: Scene, entries: readonly Entry[], rules: Rules): Unit[] | null {
  const { prefix } = rules;
  const named = entries.filter(({ key }) => key.startsWith(prefix ?? ''));
  const writes = named.flatMap((entry) => predictWrite(scene, entry, rules));
  if (prefix === undefined) return writes;
  if (named.length === 0) return null;
  const deletions = [...scene.rows()]
    .filter(([key, { lease }]) => key.startsWith(prefix) && lease === 0n)
    .filter(([key]) => !named.some((entry) => entry.key === key))
    .map(([key]) => unitOf(key, null));
  return [...writes, ...deletions];
}

export function importTrial(scene: Scene, deletes: boolean): Trial {
  const entries = pickEntries(scene);
  const prefix = deletes ? scene.pick([...FOLDERS, 'a/x/']) : undefined;
  const isIncomplete = deletes && scene.oneIn(10);
  const [overwrite, includeLeased] = [deletes || scene.oneIn(2), scene.oneIn(4)];
  const file = join(scene.terminal.scratch, 'file');
  const text = toText(entries, isIncomplete);
  writeFileSync(file, text);
  const format = isIncomplete ? ('etcdctl' as const) : ('jsonl' as const);
  const flags = {
    format,
    ...(overwrite && { overwrite }),
    ...(includeLeased && { includeLeased }),
    ...(prefix !== undefined && { prefix, delete: true as const, yes: true as const }),
  };
  const units = isIncomplete ? null : predict(scene, entries, { overwrite, includeLeased, prefix });
  async function checkDiff(): Promise<void> {
    const { code, out } = await scene.run((output) => diffKeys(prefix, { file, format }, output));
    const keys = (units ?? []).flatMap(({ rows }) => [...rows.keys()]);
    const listed = [...out.matchAll(/^[-+~] (\S+)$/gm)].map(([, key]) => key);
    const expected = units === null ? 2 : Math.min(1, keys.length);
    assert.equal(code, expected, 'the exit code of the diff is not that of the plan');
    assert.deepEqual(listed, keys.sort(), 'the diff is not the plan of the import');
  }
  return {
    title: `import ${JSON.stringify(flags)}\n${text}`,
    units,
    isNamed: (key) => (prefix ? key.startsWith(prefix) : entries.some((one) => one.key === key)),
    async preview() {
      if (deletes && !includeLeased) await checkDiff();
      const dryRun = { ...flags, dryRun: true as const };
      const { out } = await scene.run((output) => importKeys(file, dryRun, output));
      return [...out.matchAll(/^ {2}(new|exists|delete) {2}([^:\n]+)/gm)]
        .filter(([, what]) => overwrite || what !== 'exists')
        .map(([, , key = '']) => key);
    },
    run: (output) => importKeys(file, flags, output),
  };
}
