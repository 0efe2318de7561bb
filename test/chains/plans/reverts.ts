/** Writes an accident in several ranges of revisions, with deletions and re-creations, and predicts its revert. */
import { MAX_SUMMARIES, type RevertCheck, type RevisionSpan } from '#contract/history/history.ts';
import { EXIT_OK } from '#hosts/cli/output/output.ts';
import { withCluster } from '#hosts/cli/target/cluster.ts';
import type { Commit } from '../cluster.ts';
import { FOLDERS, KEYS, type Scene, type Trial, type Unit, unitOf } from './scene.ts';

/** More revisions than the app replays on a large database. */
const LONG_HISTORY = 200;

/** Returns the ranges. The writes between them change other keys, and those after them any. */
function writeAccident(scene: Scene, keys: readonly string[]): RevisionSpan[] {
  const { cluster } = scene;
  const change = (key: string): void => {
    const isDeleted = scene.rows().has(key) && scene.oneIn(2);
    scene.write(key, isDeleted ? null : { value: scene.newValue(), lease: 0n });
  };
  const ranges = Array.from({ length: scene.pick([1, 2, 2, 3]) }, () => {
    const after = cluster.revision;
    for (let i = scene.pick([2, 4, 6]); i > 0; i--) change(scene.pick(keys));
    const upTo = cluster.revision;
    scene.transcript.push(`(the range ${after + 1}..${upTo} ends)`);
    cluster.writeElsewhere(1);
    return { after, upTo };
  });
  if (scene.oneIn(2)) cluster.writeElsewhere(LONG_HISTORY);
  for (let i = scene.pick([0, 1, 3]); i > 0; i--) change(scene.pick(keys));
  return ranges;
}

/** A key returns to its state before the first range, unless it has changed after the last. */
function predict(scene: Scene, ranges: readonly RevisionSpan[], key: string): Unit[] {
  const rowAt = (revision: number | undefined) => scene.rows(revision).get(key) ?? null;
  const [before, present] = [rowAt(ranges[0]?.after), rowAt(undefined)];
  const changes = scene.cluster.log.filter(({ rows }) => rows.has(key));
  const newest = changes.at(-1)?.revision ?? 0;
  if (before?.value === present?.value || newest > (ranges.at(-1)?.upTo ?? 0)) return [];
  // Net changes lack a key that was created and deleted within one range, which then looks like a later deletion.
  const last = ranges.find(({ upTo }) => newest <= upTo);
  const isOptional = scene.isLarge && present === null && rowAt(last?.after) === null;
  return [{ ...unitOf(key, before), isOptional }];
}

export function revertTrial(scene: Scene): Trial {
  const keys = [...scene.some(KEYS.slice(1, 3)), ...KEYS.slice(0, 1), scene.pick(KEYS)];
  // The chains cover the leases of a revert.
  for (const key of keys)
    scene.write(key, scene.oneIn(3) ? null : { value: scene.newValue(), lease: 0n });
  scene.cluster.writeElsewhere(1);
  const ranges = writeAccident(scene, keys);
  const prefix = scene.pick(['', '', ...FOLDERS.slice(0, 1)]);
  const namedIn = ({ rows }: Commit) => [...rows.keys()].filter((key) => key.startsWith(prefix));
  const commits = scene.cluster.log.filter(({ revision }) =>
    ranges.some(({ after, upTo }) => after < revision && revision <= upTo),
  );
  const named = new Set(commits.flatMap(namedIn));
  const selection = commits.toReversed().map((commit) => ({
    revision: commit.revision,
    keys: namedIn(commit).map((key) => Buffer.from(key)),
    hasAllKeys: true,
  }));
  const input = {
    clusterId: 'c',
    filter: { prefix: Buffer.from(prefix), isKey: false, onlyDeletions: false },
    revision: ranges.at(-1)?.upTo ?? 0,
    selection,
    spans: scene.isLarge ? ranges : [],
  };
  const units = [...named].flatMap((key) => predict(scene, ranges, key));
  let check = {} as RevertCheck;
  return {
    title: `revert ${JSON.stringify(ranges)} below "${prefix}"`,
    units,
    isNamed: (key) => named.has(key),
    async preview() {
      const written: string[] = [];
      await scene.run((output) =>
        withCluster({}, output, async ({ client, clusterId }) => {
          await client.follow('history.revertCheck', input, (item) => {
            check = item;
            return false;
          });
          const { revision: checkedAt, digest } = check;
          const page = { clusterId, revision: input.revision, offset: 0, limit: MAX_SUMMARIES };
          const listed = await client.call('history.revertKeys', { ...page, checkedAt, digest });
          for (const { key, verdict } of listed) {
            if (verdict === 'restore' || verdict === 'delete') written.push(String(key));
          }
          return EXIT_OK;
        }),
      );
      // The preview warns if it could not read whether an absent key was deleted again after the ranges.
      for (const key of check.unchecked ? named : []) {
        const before = scene.rows(ranges[0]?.after).get(key);
        const isAbsent = !scene.rows().has(key) && !scene.rows(input.revision).has(key);
        if (before && isAbsent && !units.some(({ rows }) => rows.has(key)))
          units.push({ ...unitOf(key, before), isOptional: true });
      }
      return written;
    },
    run: (output) =>
      withCluster({}, output, async ({ client }) => {
        const checked = { ...input, checkedAt: check.revision, digest: check.digest };
        await client.follow('history.revert', checked, () => false);
        return EXIT_OK;
      }),
  };
}
