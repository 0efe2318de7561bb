/** Turns the report of an export as manifests into text and into kubectl commands. */

import type {
  ManifestNote,
  ManifestReport,
  Pipeline,
  RecoveryStep,
} from '#contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';

/** kubectl keeps the applied manifest here, with any Secret's values. `kubectl create` would put the entire object in it. */
export const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/**
 * Makes a dry run of an apply print only the missing objects, because a rejected `create` is still charged to a quota.
 * An existing object has a UID. The annotation is an exact copy of the manifest, whereas the object has lost its null
 * values. With `-o go-template`, kubectl would print nothing after an error in any one object.
 */
const ONLY_MISSING = `--template={{if not .metadata.uid}}{{index .metadata.annotations \`${LAST_APPLIED}\`}}{{end}}`;

// A kuberc file can change the default of any flag, so the commands state the values that they depend on.

export const CREATE_FLAGS: string[] = ['--dry-run=none', '--save-config=false', '--edit=false'];
export const PATCH_FLAGS: string[] = ['--dry-run=none', '--local=false', '--type=json'];
export const GET_FLAGS: string[] = [
  '--all-namespaces=false',
  '--ignore-not-found=false',
  '--watch=false',
];
/** These cannot include `--output`, because any value of it makes kubectl ignore the template or hold back its result. */
const DRY_APPLY_FLAGS = [
  '--dry-run=client',
  '--server-side=false',
  '--force-conflicts=false',
  '--prune=false',
  '--allow-missing-template-keys=true',
];

export const RECOVERY_MANAGER = 'recovery';

/**
 * Leaves the objects of its input without an owner, so that the next deployment adopts its fields without a conflict.
 * One entry must remain, for a label that does not exist: without any, the next apply would give all fields to
 * `before-first-apply`. The API server drops an entry that has only `metadata.name`, or another API version.
 */
export const DISOWN: string[] = [
  ...['kubectl', 'patch', '-f', '-', ...PATCH_FLAGS, '-p'],
  `[{op: add, path: /metadata/managedFields, value: [{manager: ${RECOVERY_MANAGER}, operation: Update, fieldsType: FieldsV1, fieldsV1: {f:metadata: {f:labels: {f:${RECOVERY_MANAGER}: {}}}}}]}, {op: copy, from: /apiVersion, path: /metadata/managedFields/0/apiVersion}]`,
];

interface Step {
  id: RecoveryStep['id'] | 'stepAccount' | 'stepCreate' | 'stepCheck' | 'stepDeploy';
  pipelines: Pipeline[];
}

/** Returns a note as one line of English text, with at most `limit` objects. */
export function describeNote({ id, count, objects }: ManifestNote, limit: number): string {
  const shown = objects.slice(0, limit);
  const more = count > shown.length ? `, and ${count - shown.length} more` : '';
  return `${kubernetesMessage(id)}${count === 0 ? '' : `: ${shown.join(', ')}${more}`}.`;
}

/** Returns all steps that recover the objects of an export from its file, in order. */
export function listSteps({ steps = [], accountPipelines }: ManifestReport, file: string): Step[] {
  // kubectl reads the value of -f as a line of CSV.
  const path = /[,"]/.test(file) ? `"${file.replaceAll('"', '""')}"` : file;
  const create = (selector: string): Pipeline => [
    ['kubectl', 'apply', ...DRY_APPLY_FLAGS, `--selector=${selector}`, '-f', path, ONLY_MISSING],
    // This passes on only the objects that it has created.
    ['kubectl', 'create', '-f', '-', ...CREATE_FLAGS, '-o', 'yaml'],
    DISOWN,
  ];
  const reported = (wanted: RecoveryStep['id']): Step[] =>
    steps
      .filter(({ id }) => id === wanted)
      .map(({ id, commands }) => ({ id, pipelines: commands.map((words) => [words]) }));
  // A Pod gets the settings of its account only when it is created, so the accounts must be ready before the workloads.
  const namespaces = create('kubernetes.io/metadata.name');
  // A table shows no Secret's values, and lists the existing objects beside the errors for the missing ones.
  const check = ['kubectl', 'get', '-f', path, ...GET_FLAGS, '--selector=', '-o', 'wide'];
  return [
    ...reported('stepWait'),
    ...(accountPipelines
      ? [{ id: 'stepAccount' as const, pipelines: [namespaces, ...accountPipelines] }]
      : []),
    { id: 'stepCreate', pipelines: [create('')] },
    ...reported('stepBind'),
    { id: 'stepCheck', pipelines: [[check]] },
    { id: 'stepDeploy', pipelines: [] },
  ];
}
