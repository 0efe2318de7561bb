/** Turns the notes of an export as manifests into text and into kubectl commands. */

import type { ManifestNote, ManifestReport, RecoveryStep } from '#contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';

/** kubectl keeps the applied manifest in this annotation. Its next apply removes the fields that only this copy has. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** A later kubectl apply --server-side takes over the fields of kubectl's default managers, and would prune them. */
export const RECOVERY_MANAGER = 'recovery';
const FIELD_MANAGER = `--field-manager=${RECOVERY_MANAGER}`;
/** With --force-conflicts, both kinds of apply update the objects that still exist. */
const SERVER_SIDE = ['--server-side', '--force-conflicts'];
/** Helm gives this label the value Helm on each object of a release. */
export const MANAGED_BY = 'app.kubernetes.io/managed-by';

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
  const onFile = (id: Step['id'], ...argLists: string[][]): Step => ({
    id,
    commands: argLists.map((args) => ['kubectl', ...args, '-f', path]),
  });
  const { applies, clientSide } = planApplies(has);
  return [
    ...steps.filter(({ id }) => id === 'stepWait'),
    onFile('stepDiff', ...applies.map((flags) => ['diff', FIELD_MANAGER, ...flags])),
    onFile('stepApply', ...applies.map((flags) => ['apply', FIELD_MANAGER, ...flags])),
    ...(clientSide
      ? [onFile('stepKeepFields', ['annotate', ...clientSide, `${LAST_APPLIED}-`])]
      : []),
    ...steps.filter(({ id }) => id !== 'stepWait'),
  ];
}

/**
 * Returns the flags of each apply, and those of the one that runs on the client. Each kind of apply disturbs the healthy
 * objects of the other: the client overwrites kubectl's copy of the user's manifest, and the server makes the recovery
 * an owner of Helm's fields. One command is preferred, because it keeps the order of the objects.
 */
function planApplies(has: (...ids: ManifestNote['id'][]) => boolean): {
  applies: string[][];
  clientSide: string[] | null;
} {
  const onServer = { applies: [SERVER_SIDE], clientSide: null };
  if (has('needsServerSide', 'hasNulls', 'defaultAccount')) return onServer;
  // A client-side apply removes the UID of a volume's claim if the cluster's copy of the manifest has it.
  const prefersServer = has('keptLastApplied', 'chartAppliedByKubectl', 'removedClaimUid');
  if (!prefersServer || has('hasDuplicates')) return { applies: [[]], clientSide: [] };
  if (!has('managedByHelm') || has('chartAppliedByKubectl')) return onServer;
  const ofHelm = [`--selector=${MANAGED_BY}=Helm`];
  const others = [...SERVER_SIDE, `--selector=${MANAGED_BY} notin (Helm)`];
  return { applies: [others, ofHelm], clientSide: ofHelm };
}
