/** Turns a stored object into one that the API server accepts as new. */
import { LAST_APPLIED, RECOVERY_MANAGER } from '#common/kubernetes/manifest-notes.ts';
import type { ChangeNote } from '#contract/kubernetes/manifests.ts';
import { isObject, type Json, type JsonObject } from '../kubernetes-codec/json.ts';

const SERVER_METADATA = [
  ...['uid', 'resourceVersion', 'generation', 'creationTimestamp', 'selfLink', 'managedFields'],
  ...['deletionTimestamp', 'deletionGracePeriodSeconds'],
];
const SERVER_ANNOTATIONS = [
  LAST_APPLIED,
  'deprecated.daemonset.template.generation',
  'batch.kubernetes.io/job-tracking',
  'endpoints.kubernetes.io/last-change-trigger-time',
];
/** The control plane adds these again where they are needed. */
const SERVER_FINALIZERS: readonly Json[] = [
  ...['orphan', 'foregroundDeletion', 'batch.kubernetes.io/job-tracking'],
  ...['kubernetes.io/pvc-protection', 'kubernetes.io/pv-protection'],
  'service.kubernetes.io/load-balancer-cleanup',
  'customresourcecleanup.apiextensions.k8s.io',
];
const JOB_LABELS = ['controller-uid', 'job-name'].flatMap((name) => [
  name,
  `batch.kubernetes.io/${name}`,
]);
const BINDING_ANNOTATIONS = [
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
];

export interface CleanOptions {
  /** The UIDs of the owners whose references stay valid. */
  liveOwners: ReadonlySet<Json>;
  keepAssigned?: boolean;
  keepStatus?: boolean;
}

type Note = (id: ChangeNote, applies: boolean, value?: string) => void;
/** Removes fields that the cluster assigned. `path` leads to `parent` in managedFields. */
type Unassign = (id: ChangeNote, parent: JsonObject, fields: string[], path?: string[]) => void;
type Cleaner = (object: JsonObject, note: Note, unassign: Unassign) => void;

/** By API group and kind. They run first, because they read managedFields. */
const CLEANERS: Readonly<Record<string, Cleaner>> = {
  // The label kubernetes.io/metadata.name stays, because a recovery selects the namespaces of the file by it.
  '/Namespace': (object) => {
    remove(object, ['spec']);
  },
  '/Service': (object, _, unassign) => {
    const spec = objectAt(object, 'spec');
    if (spec.clusterIP !== 'None') unassign('removedClusterIp', spec, ['clusterIP', 'clusterIPs']);
    for (const port of objectsAt(spec, 'ports')) {
      const entry = `k:${JSON.stringify({ port: port.port, protocol: port.protocol })}`;
      unassign('removedNodePorts', port, ['nodePort'], ['f:spec', 'f:ports', entry]);
    }
    unassign('removedNodePorts', spec, ['healthCheckNodePort']);
  },
  '/Pod': (object, note, unassign) => {
    const spec = objectAt(object, 'spec');
    unassign('removedScheduling', spec, ['nodeName']);
    const hadToken = removeTokenVolume(spec);
    const admitted = ['priority', 'preemptionPolicy', 'overhead', 'ephemeralContainers'];
    note('removedScheduling', remove(spec, admitted) || hadToken);
  },
  '/PersistentVolumeClaim': (object, note) => {
    const metadata = objectAt(object, 'metadata');
    note('removedBinding', removeIn(metadata, 'annotations', BINDING_ANNOTATIONS));
    note('keptVolumeName', Boolean(objectAt(object, 'spec').volumeName));
  },
  '/PersistentVolume': (object, note) => {
    const metadata = objectAt(object, 'metadata');
    note('removedBinding', removeIn(metadata, 'annotations', BINDING_ANNOTATIONS));
    const claim = objectAt(object, 'spec', 'claimRef');
    note('removedClaimUid', remove(claim, ['uid', 'resourceVersion']));
  },
  '/Secret': (object, note) => {
    if (object.type !== 'kubernetes.io/service-account-token') return;
    removeIn(objectAt(object, 'metadata'), 'annotations', ['kubernetes.io/service-account.uid']);
    note('removedToken', removeIn(object, 'data', ['token', 'ca.crt', 'namespace']));
  },
  'batch/Job': (object, note) => {
    const spec = objectAt(object, 'spec');
    if (spec.manualSelector === true) return;
    note('removedJobSelector', remove(spec, ['selector']));
    removeIn(objectAt(object, 'metadata'), 'labels', JOB_LABELS);
    removeIn(objectAt(spec, 'template', 'metadata'), 'labels', JOB_LABELS);
  },
  // A ReplicaSet keeps this annotation, which orders the rollout history.
  'apps/Deployment': (object) => {
    removeIn(objectAt(object, 'metadata'), 'annotations', ['deployment.kubernetes.io/revision']);
  },
  'apps/StatefulSet': (object) => {
    for (const claim of objectsAt(objectAt(object, 'spec'), 'volumeClaimTemplates')) {
      remove(claim, ['status']);
    }
  },
  'certificates.k8s.io/CertificateSigningRequest': (object) => {
    remove(objectAt(object, 'spec'), ['username', 'uid', 'groups', 'extra']);
  },
};

/** Changes the object in place. Returns the changes that a user should know about, with the affected values. */
export function cleanObject(
  object: JsonObject,
  { liveOwners, keepAssigned, keepStatus }: CleanOptions,
): Map<ChangeNote, string[]> {
  const notes = new Map<ChangeNote, string[]>();
  const note: Note = (id, applies, value) => {
    if (applies) notes.set(id, (notes.get(id) ?? []).concat(value ?? []));
  };
  const unassign: Unassign = (id, parent, fields, path = ['f:spec']) => {
    if (fields.some((field) => hasManager(object, [...path, `f:${field}`]))) return;
    // If even the parent has no manager, or a recovery has removed the managers, it is unknown who set the field.
    const isKept = keepAssigned || !hasManager(object, path) || isDisowned(object);
    for (const value of new Set(fields.flatMap((field) => parent[field] ?? []))) {
      note(isKept ? 'keptAssigned' : id, true, String(value));
    }
    if (!isKept) remove(parent, fields);
  };
  CLEANERS[typeOf(object)]?.(object, note, unassign);
  const metadata = objectAt(object, 'metadata');
  note('runsAgain', isFinished(object));
  note('removedDeletion', Boolean(metadata.deletionTimestamp));
  const isAlive = (owner: Json): boolean => isObject(owner) && liveOwners.has(owner.uid ?? null);
  note('removedOwners', retain(metadata, 'ownerReferences', isAlive));
  retain(metadata, 'finalizers', (name) => !SERVER_FINALIZERS.includes(name));
  removeIn(metadata, 'annotations', SERVER_ANNOTATIONS);
  remove(metadata, SERVER_METADATA);
  if (!keepStatus) remove(object, ['status']);
  return notes;
}

/** Returns the API group and kind, such as `batch/Job` or `/Pod`. */
export function typeOf(object: JsonObject): string {
  return `${groupOf(object)}/${String(object.kind)}`;
}

export function groupOf({ apiVersion }: JsonObject): string {
  return String(apiVersion).replace(/\/?[^/]*$/, '');
}

export function isFinished(object: JsonObject): boolean {
  const status = objectAt(object, 'status');
  if (typeOf(object) === '/Pod') return status.phase === 'Succeeded' || status.phase === 'Failed';
  const isEnd = ({ type, status }: JsonObject): boolean =>
    (type === 'Complete' || type === 'Failed') && status === 'True';
  return typeOf(object) === 'batch/Job' && objectsAt(status, 'conditions').some(isEnd);
}

/** Returns the object at a path, or an empty one if there is none. */
export function objectAt(object: JsonObject, ...path: readonly string[]): JsonObject {
  return path.reduce((parent, name) => {
    const child = parent[name] ?? null;
    return isObject(child) ? child : {};
  }, object);
}

export function labelsOf(object: JsonObject): JsonObject {
  return objectAt(object, 'metadata', 'labels');
}

export function objectsAt(object: JsonObject, name: string): JsonObject[] {
  const list = object[name];
  return Array.isArray(list) ? list.filter((item): item is JsonObject => isObject(item)) : [];
}

/** A field of the spec has a manager only if a client set it. Values that the API server allocates have none. */
function hasManager(object: JsonObject, path: readonly string[]): boolean {
  return objectsAt(objectAt(object, 'metadata'), 'managedFields').some(
    (entry) => (path.at(-1) ?? '') in objectAt(entry, 'fieldsV1', ...path.slice(0, -1)),
  );
}

/** Returns whether a recovery has removed the managers, and no server-side apply has adopted its fields since. */
function isDisowned(object: JsonObject): boolean {
  const entries = objectsAt(objectAt(object, 'metadata'), 'managedFields');
  return (
    hasManager(object, ['f:metadata', 'f:labels', `f:${RECOVERY_MANAGER}`]) &&
    !entries.some(({ operation }) => operation === 'Apply')
  );
}

function removeTokenVolume(spec: JsonObject): boolean {
  const isOther = (item: Json): boolean =>
    !(isObject(item) && String(item.name).startsWith('kube-api-access-'));
  for (const container of [
    ...objectsAt(spec, 'containers'),
    ...objectsAt(spec, 'initContainers'),
  ]) {
    retain(container, 'volumeMounts', isOther);
  }
  return retain(spec, 'volumes', isOther);
}

// The functions below return whether they removed anything, and drop a list or map that they leave empty.

function remove(object: JsonObject, names: readonly string[]): boolean {
  const present = names.filter((name) => name in object);
  for (const name of present) delete object[name];
  return present.length > 0;
}

function removeIn(parent: JsonObject, map: string, names: readonly string[]): boolean {
  const hasRemoved = remove(objectAt(parent, map), names);
  if (Object.keys(objectAt(parent, map)).length === 0) delete parent[map];
  return hasRemoved;
}

function retain(parent: JsonObject, name: string, keep: (item: Json) => boolean): boolean {
  const list = parent[name];
  if (!Array.isArray(list)) return false;
  const kept = list.filter(keep);
  if (kept.length === 0) delete parent[name];
  else parent[name] = kept;
  return kept.length < list.length;
}
