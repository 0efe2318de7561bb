import { type ConfChange, ConfChangeSingle_Type as Type } from '#proto/raftdeck/raft.ts';

const WORDS = [
  ['add', Type.ADD_VOTER],
  ['learner', Type.ADD_LEARNER],
  ['remove', Type.REMOVE],
] as const;

/** Formats a change as "add=4 remove=1", or as "leave joint" if it is empty. */
export function describeChange({ changes }: ConfChange): string {
  if (changes.length === 0) return 'leave joint';
  return changes
    .map(({ type, nodeId }) => `${WORDS.find(([, value]) => value === type)?.[0]}=${nodeId}`)
    .join(' ');
}

/** Parses the changes in a command's settings. Commas separate several ids of one kind. */
export function changesOf(settings: ReadonlyMap<string, string>): ConfChange['changes'] {
  return WORDS.flatMap(([word, type]) =>
    (settings.get(word) ?? '')
      .split(',')
      .filter((id) => id !== '')
      .map((id) => ({ type, nodeId: BigInt(id) })),
  );
}
