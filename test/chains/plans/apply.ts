/** Predicts and applies a random selection of the differences between two folders, as Compare does. */
import type { CallInput } from '#contract/calls.ts';
import { COMPARE_KINDS } from '#contract/compare/kinds.ts';
import { EXIT_OK, type Output } from '#hosts/cli/output/output.ts';
import { type Target, withCluster } from '#hosts/cli/target/cluster.ts';
import { FOLDERS, NAMES, type Scene, type Trial, unitOf } from './scene.ts';

export function applyTrial(scene: Scene): Trial {
  const from = scene.pick(FOLDERS);
  const to = scene.pick(FOLDERS.filter((folder) => folder !== from));
  const names = scene.some(NAMES);
  const rules = {
    overwrite: !scene.oneIn(3),
    delete: scene.oneIn(2),
    skipsNew: scene.oneIn(4),
    includesLeased: scene.oneIn(2),
  };
  const store = scene.rows();
  const units = names.flatMap((name) => {
    const [source, present] = [store.get(from + name), store.get(to + name)];
    const isWanted = source ? (present ? rules.overwrite : !rules.skipsNew) : rules.delete;
    const needsConsent = Boolean((source ?? present)?.lease);
    if (source?.value === present?.value || !isWanted) return [];
    if (needsConsent && !rules.includesLeased) return [];
    const row = source ? { value: source.value, lease: present?.lease ?? 0n } : null;
    return [unitOf(to + name, row)];
  });
  const selection = {
    filter: { kinds: [...COMPARE_KINDS], text: '' },
    isAll: false,
    folders: [],
    keys: names.map((name) => ({ name: Buffer.from(name), isOn: true })),
  };
  /** Closing the stream discards the comparison. */
  const whileCompared = (
    output: Output,
    work: (target: Target, input: CallInput<'compare.applyCheck'>) => Promise<unknown>,
  ): Promise<number> =>
    withCluster({}, output, async (target) => {
      const { client, clusterId } = target;
      const side = (folder: string) => ({ clusterId, prefix: Buffer.from(folder), revision: 0 });
      const sides = { left: side(from), right: side(to) };
      await client.follow('compare.run', sides, async ({ id, isDone }) => {
        if (isDone) await work(target, { id, to: 'right', selection, rules });
        return isDone;
      });
      return EXIT_OK;
    });
  return {
    title: `apply ${names} from ${from} to ${to} ${JSON.stringify(rules)}`,
    units,
    isNamed: (key) => names.some((name) => key === to + name),
    async preview() {
      const keys: string[] = [];
      await scene.run((output) =>
        whileCompared(output, async ({ client }, input) => {
          const { sample } = await client.call('compare.applyCheck', input);
          keys.push(...sample.map(({ key }) => String(key)));
        }),
      );
      return keys;
    },
    run: (output) =>
      whileCompared(output, ({ client, clusterId }, input) =>
        client.follow('compare.apply', { ...input, clusterId }, () => false),
      ),
  };
}
