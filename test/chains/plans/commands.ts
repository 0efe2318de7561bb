/** Predicts and starts a copy, a move, a deletion and a change of leases. */
import { deleteKeys, leaseKeys, renameKeys } from '#hosts/cli/keys/bulk/bulk-commands.ts';
import type { Output } from '#hosts/cli/output/output.ts';
import { FOLDERS, type Scene, type Trial, type Unit, unitOf } from './scene.ts';

/** Names a folder, or some of its keys. */
function pickScope(scene: Scene) {
  const from = scene.pick(FOLDERS);
  const all = [...scene.rows()].filter(([key]) => key.startsWith(from));
  const listed = scene.oneIn(2) ? scene.some(all) : [];
  // A single key is deleted without a plan.
  const args = listed.length > 1 ? listed.map(([key]) => key) : [];
  const isListed = args.length > 0;
  return {
    from,
    args,
    rows: isListed ? listed : all,
    flags: { yes: true as const, ...(!isListed && { prefix: [from] }) },
    covers: (key: string) => (isListed ? args.includes(key) : key.startsWith(from)),
  };
}

/** Returns the words of each line of a dry run that names a key. */
async function listedBy(
  scene: Scene,
  command: (dryRun: true, output: Output) => Promise<number>,
): Promise<string[][]> {
  const { out } = await scene.run((output) => command(true, output));
  return [...out.matchAll(/^ {2}(\S+)(?: -> (\S+))?$/gm)].map((match) => match.slice(1));
}

export function renameTrial(scene: Scene, kind: 'copy' | 'move'): Trial {
  const { from, args, rows, flags: scope, covers } = pickScope(scene);
  const to = scene.pick(FOLDERS.filter((folder) => folder !== from));
  const [overwrite, includeLeased] = [scene.oneIn(2), kind === 'copy' && scene.oneIn(2)];
  const flags = {
    ...scope,
    from,
    to,
    ...(overwrite && { overwrite }),
    ...(includeLeased && { includeLeased }),
  };
  const store = scene.rows();
  const units = rows.flatMap(([source, { value, lease }]): Unit[] => {
    const target = source.replace(from, to);
    const present = store.get(target);
    if (present && !overwrite) return [];
    if (kind === 'move') {
      const unit = unitOf(target, { value, lease: present?.lease || lease });
      return [{ rows: unit.rows.set(source, null) }];
    }
    if (present?.value === value || (lease !== 0n && !includeLeased)) return [];
    return [{ ...unitOf(target, { value, lease: present?.lease ?? 0n }), source }];
  });
  return {
    title: `${kind} ${args} ${JSON.stringify(flags)}`,
    units,
    isNamed: (key) =>
      (key.startsWith(to) && covers(key.replace(to, from))) || (kind === 'move' && covers(key)),
    async preview() {
      const lines = await listedBy(scene, (dryRun, output) =>
        renameKeys(kind, args, { ...flags, dryRun }, output),
      );
      // The list also has the keys whose destination exists, which a note declares skipped.
      return lines
        .filter(([, target = '']) => overwrite || !store.has(target))
        .flatMap((names) => names.slice(kind === 'move' ? 0 : 1));
    },
    run: (output) => renameKeys(kind, args, flags, output),
  };
}

export function inPlaceTrial(scene: Scene, kind: 'delete' | 'lease'): Trial {
  const { args, rows, flags, covers } = pickScope(scene);
  const lease = scene.pickLease();
  const command = (more: { dryRun?: true }, output: Output): Promise<number> =>
    kind === 'delete'
      ? deleteKeys(args, { ...flags, ...more }, output)
      : leaseKeys(lease === 0n ? null : lease.toString(16), args, { ...flags, ...more }, output);
  return {
    title: `${kind} ${lease} ${args} ${JSON.stringify(flags)}`,
    units: rows
      .filter(([, row]) => kind === 'delete' || row.lease !== lease)
      .map(([key, row]) => unitOf(key, kind === 'delete' ? null : { ...row, lease })),
    isNamed: covers,
    preview: async () =>
      (await listedBy(scene, (dryRun, output) => command({ dryRun }, output))).map(
        ([key = '']) => key,
      ),
    run: (output) => command({}, output),
  };
}
