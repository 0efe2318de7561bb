/** Turns the notes of an export as manifests into text and into kubectl commands. */

import type { ManifestNote, ManifestReport, RecoveryStep } from '#contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';

/** Returns a note as one line of English text, with at most `limit` objects. */
export function describeNote({ id, count, objects }: ManifestNote, limit: number): string {
  const shown = objects.slice(0, limit);
  const more = count > shown.length ? `, and ${count - shown.length} more` : '';
  return `${kubernetesMessage(id)}${count === 0 ? '' : `: ${shown.join(', ')}${more}`}.`;
}

/** Returns all steps that recover the objects of an export from its file, in order. */
export function listSteps(
  { notes, steps = [] }: ManifestReport,
  file: string,
): (RecoveryStep | { id: 'stepApply'; commands: string[][] })[] {
  return [
    ...steps.filter(({ id }) => id === 'stepWait'),
    { id: 'stepApply', commands: [['kubectl', 'apply', ...applyFlags(notes), '-f', file]] },
    ...steps.filter(({ id }) => id !== 'stepWait'),
  ];
}

/** One command applies the entire file, even if only a part is Helm's, because the order of its objects matters. */
function applyFlags(notes: readonly ManifestNote[]): string[] {
  const has = (...ids: ManifestNote['id'][]): boolean => notes.some(({ id }) => ids.includes(id));
  if (has('managedByHelm')) return ['--server-side', '--field-manager=helm'];
  return has('needsServerSide', 'hasNulls', 'defaultAccount') ? ['--server-side'] : [];
}
