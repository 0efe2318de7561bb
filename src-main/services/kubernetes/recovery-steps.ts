/** Collects the kubectl commands that a recovery needs before and after the file is applied. */
import type { RecoveryStep } from '#contract/kubernetes/manifests.ts';
import type { JsonObject } from '../kubernetes-codec/json.ts';
import { groupOf, objectAt, objectsAt } from './clean-object.ts';

/** Keeps a command with the longest names below cmd's limit of 8,191 characters. */
const MAX_TARGETS = 25;
/** Names come from the store, and kubectl must not read one as a flag. */
const TARGET = /^[a-z][\w.-]*\/[\w.:-]+$/i;
const UNBIND = { spec: { claimRef: { uid: null, resourceVersion: null } } };
const IS_HELMS = { op: 'test', path: '/metadata/managedFields/0/manager', value: 'helm' };
/**
 * Fields of a spec that a chart may leave to the cluster or to an autoscaler. An upgrade removes every field that Helm
 * owns and the chart lacks, which fails for a bound claim, and scales a workload to one replica.
 */
const ASSIGNED_FIELDS = ['volumeName', 'storageClassName', 'claimRef', 'replicas'];

interface Batch {
  id: RecoveryStep['id'];
  verb: string;
  flags: string[];
  targets: Set<string>;
}

export class RecoverySteps {
  /** Objects that need the same command share it. */
  readonly #batches = new Map<string, Batch>();

  /** A terminating namespace or definition rejects new objects. */
  waitFor(kind: 'namespace' | 'crd', name: string): void {
    this.#add('stepWait', 'wait', `${kind}/${name}`, ['--for=delete', '--timeout=10m']);
  }

  /** A volume stays reserved for the UID of the deleted claim. Without the UID, it is reserved for the claim's name. */
  bindVolume(name: string): void {
    this.#add('stepBind', 'patch', `pv/${name}`, ['--type=merge', '-p', JSON.stringify(UNBIND)]);
  }

  /**
   * Applying the file as Helm gives it all fields, so this releases the assigned ones that `owned` lacks. Helm's entry
   * is the first, because the API server sorts those of Apply first, by age. Otherwise the patch fails without a change.
   */
  disown(object: JsonObject, owned: JsonObject): void {
    const spec = objectAt(object, 'spec');
    // One replica is the default, to which the upgrade may reset it.
    const isSet = (field: string): boolean => field in spec && spec[field] !== 1;
    const patch = ASSIGNED_FIELDS.filter(
      (field) => isSet(field) && !(`f:${field}` in objectAt(owned, 'f:spec')),
    ).map((field) => ({
      op: 'remove',
      path: `/metadata/managedFields/0/fieldsV1/f:spec/f:${field}`,
    }));
    if (patch.length === 0) return;
    const { namespace, name } = objectAt(object, 'metadata');
    const kind = [String(object.kind).toLowerCase(), groupOf(object)].filter(Boolean).join('.');
    const scope = namespace ? [`--namespace=${namespace}`] : [];
    this.#add('stepDisown', 'patch', `${kind}/${name}`, [
      ...scope,
      '--type=json',
      '-p',
      JSON.stringify([IS_HELMS, ...patch]),
    ]);
  }

  report(): RecoveryStep[] {
    const steps = new Map<RecoveryStep['id'], string[][]>();
    for (const { id, verb, flags, targets } of this.#batches.values()) {
      const commands = steps.get(id) ?? [];
      steps.set(id, commands);
      const all = [...targets];
      for (let at = 0; at < all.length; at += MAX_TARGETS)
        commands.push(['kubectl', verb, ...all.slice(at, at + MAX_TARGETS), ...flags]);
    }
    return [...steps].map(([id, commands]) => ({ id, commands }));
  }

  #add(id: Batch['id'], verb: string, target: string, flags: string[]): void {
    if (!TARGET.test(target)) return;
    const key = JSON.stringify([id, flags]);
    const batch = this.#batches.get(key) ?? { id, verb, flags, targets: new Set<string>() };
    this.#batches.set(key, batch);
    batch.targets.add(target);
  }
}

/** Returns the fields that Helm has applied on the server, as Helm 4 does, or null. Helm 3 ignores who owns a field. */
export function readHelmFields(object: JsonObject): JsonObject | null {
  const entry = objectsAt(objectAt(object, 'metadata'), 'managedFields').find(
    ({ manager, operation }) => manager === 'helm' && operation === 'Apply',
  );
  return entry === undefined ? null : objectAt(entry, 'fieldsV1');
}
