/** Turns the notes of an export as manifests into text and into kubectl commands. */

import type { ManifestNote, ManifestReport, RecoveryStep } from '#contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';

/** kubectl keeps the applied manifest in this annotation. Its next apply removes the fields that only this copy has. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** A later kubectl apply --server-side takes over the fields of kubectl's default managers, and would prune them. */
const FIELD_MANAGER = '--field-manager=recovery';

interface Step {
  id: RecoveryStep['id'] | 'stepDiff' | 'stepApply' | 'stepKeepFields';
  commands: string[][];
}

/** Returns a note as one line of English text, with at most `limit` objects. */
export function describeNote({ id, count, objects }: ManifestNote, limit: number): string {
  const shown = objects.slice(0, limit);
  const more = count > shown.length ? `, and ${count - shown.length} more` : '';
  return `${kubernetesMessage(id)}${count === 0 ? '' : `: ${shown.join(', ')}${more}`}.`;
}

/** Returns all steps that recover the objects of an export from its file, in order. */
export function listSteps({ notes, steps = [] }: ManifestReport, file: string): Step[] {
  const has = (...ids: ManifestNote['id'][]): boolean => notes.some(({ id }) => ids.includes(id));
  // kubectl reads the value of -f as a line of CSV.
  const path = /[,"]/.test(file) ? `"${file.replaceAll('"', '""')}"` : file;
  const onFile = (id: Step['id'], ...args: string[]): Step => ({
    id,
    commands: [['kubectl', ...args, '-f', path]],
  });
  // One command applies the entire file, because the order of its objects matters. With --force-conflicts, both kinds
  // of apply update the objects that still exist.
  const isServerSide = has('needsServerSide', 'hasNulls', 'defaultAccount');
  const flags = [FIELD_MANAGER, ...(isServerSide ? ['--server-side', '--force-conflicts'] : [])];
  return [
    ...steps.filter(({ id }) => id === 'stepWait'),
    onFile('stepDiff', 'diff', ...flags),
    onFile('stepApply', 'apply', ...flags),
    onFile('stepKeepFields', 'annotate', `${LAST_APPLIED}-`),
    ...steps.filter(({ id }) => id !== 'stepWait'),
  ];
}
