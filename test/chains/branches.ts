/** Counts the kinds of step and the branches that the chains of a run have taken. */

const KINDS = ['delete', 'copy', 'move', 'import', 'lease', 'revert', 'save'];

/** A step counts only if it has written keys. */
const REQUIRED = [
  ...KINDS.flatMap((kind) => [`run: ${kind}`, `undo: ${kind}`]),
  'step: redo',
  'step: resume',
  'step: dry run',
  'step: forget',
  'save: split',
  'save: stopped',
  'revert: compacted',
  'revert: skipped keys',
  'size: a full transaction',
  'size: a transaction full of bytes',
  "size: over the server's limit",
  'size: a revert of several pages',
  'size: more operations than are kept',
  'history: a compacted read',
  'history: a compacted replay',
  'history: the replay of a key',
  'history: the replay of a range',
  'history: read from a copy',
  'history: expensive, without a copy',
  'outcome: unverified',
  'outcome: a deleted key restored',
  ...[
    'cancel',
    'NoSpace',
    'PermissionDenied',
    'lost',
    'kill',
    'lateKill',
    'lease',
    'compaction',
    'lostAndCompacted',
  ].map((fault) => `fault: ${fault}`),
];

const counts = new Map<string, number>();

export function reach(branch: string): void {
  counts.set(branch, (counts.get(branch) ?? 0) + 1);
}

export function listUnreached(): string[] {
  return REQUIRED.filter((branch) => !counts.has(branch));
}

export function describeReached(): string {
  const branches = [...new Set([...REQUIRED, ...counts.keys()])].sort();
  return branches
    .map((branch) => `${String(counts.get(branch) ?? 0).padStart(7)}  ${branch}`)
    .join('\n');
}
