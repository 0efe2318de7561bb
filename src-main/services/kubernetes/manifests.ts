/** Exports stored objects as YAML that kubectl accepts. It holds one page of objects in memory at a time. */

import { nameOf } from '#base/bytes.ts';
import { hasCode } from '#base/errors.ts';
import {
  type ChangeNote,
  LOSSES,
  type ManifestItem,
  type SkipNote,
} from '#contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';
import type { KeyValue } from '#proto/etcd/kv.ts';
import type { JsonObject } from '../kubernetes-codec/json.ts';
import { mask } from '../kubernetes-codec/mask.ts';
import { toYaml } from '../kubernetes-codec/yaml.ts';
import { failure } from '../shared/errors.ts';
import { cleanObject, isFinished, objectAt, objectsAt, typeOf } from './clean-object.ts';
import { hasOnlyName, hasSelector, isDefaultAccount, isGenerated, ROOT_CA } from './generated.ts';
import {
  findUnmarked,
  isMarkedRecord,
  isReinstalled,
  keptRecords,
  rollbackOf,
} from './helm-records.ts';
import { type ManifestNotes, withDetail } from './manifest-notes.ts';
import {
  DEFINITIONS,
  definitionKey,
  INTERNAL_RESOURCES,
  isCustom,
  keyOf,
  NAMESPACES,
  namespaceKey,
  pathIn,
  SERVICES,
} from './object-keys.ts';
import { Owners } from './owners.ts';
import { compareWithPresent, type Versions } from './present-object.ts';
import { only } from './readable-ranges.ts';
import { RecoverySteps } from './recovery-steps.ts';
import type { Part, Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

/** Objects come after those that admission or their controllers need. Other resources go where `*` is. */
const ORDER = [
  ...[NAMESPACES, DEFINITIONS, 'priorityclasses', 'runtimeclasses', 'storageclasses'],
  ...['limitranges', 'serviceaccounts', 'secrets', 'configmaps', 'persistentvolumes'],
  ...['persistentvolumeclaims', 'clusterroles', 'roles', 'clusterrolebindings', 'rolebindings'],
  ...['networkpolicies', SERVICES],
  // A controller must find its rollout history when it starts.
  ...['replicasets', 'controllerrevisions', '*'],
  // These can reject objects until their controllers or servers are running.
  ...['resourcequotas', 'apiregistration.k8s.io/apiservices'],
  ...['mutatingwebhookconfigurations', 'validatingwebhookconfigurations'],
];
const KEYS_PER_LOOKUP = 32;

export interface ManifestOptions {
  secrets: boolean;
  generated: boolean;
  definitions: boolean;
  keepAssigned: boolean;
  /** The source is a damaged snapshot. */
  isDamaged: boolean;
  /** The source is a running cluster, so its current objects are those of the cluster that gets the manifests. */
  isLive: boolean;
  /** The user chose the revision. */
  hasRevision: boolean;
}

export class ManifestExport {
  readonly #reader: StoreReader;
  readonly #selection: Selection;
  readonly #options: ManifestOptions;
  readonly #owners: Owners;
  readonly #notes: ManifestNotes;
  readonly #steps = new RecoverySteps();
  /** By resource and API version. */
  readonly #hasStatusSubresource = new Map<string, boolean>();
  /** The selection has several kinds, so the user did not ask for its events or finished Jobs in particular. */
  readonly #isBroad: boolean;
  #objects = 0;
  #liveRevision: number | undefined;

  constructor(reader: StoreReader, selection: Selection, options: ManifestOptions) {
    this.#reader = reader;
    this.#selection = selection;
    this.#options = options;
    this.#notes = selection.notes;
    this.#owners = new Owners(reader, selection, options.isLive);
    this.#isBroad = new Set(selection.parts.map(({ resource }) => resource)).size > 1;
  }

  /** Throws NotFound if the selection is empty. */
  async *run(): AsyncGenerator<ManifestItem, undefined> {
    const { parts, revision, isBeforeDeletion, earlierRevision, containers } = this.#selection;
    if (this.#reader.isRestricted) this.#notes.add('skippedDenied');
    if (this.#reader.isHistoryPartial) this.#notes.add('skippedHistory');
    for (const key of this.#reader.unchecked) this.#notes.add('skippedUnchecked', key);
    if (this.#options.isDamaged) this.#notes.add('skippedDamaged');
    const added = new Set(await this.#dependencies());
    let head = `# Kubernetes objects as of etcd revision ${revision}, without status and server-set metadata.\n`;
    const seen = new Set<string>();
    const all = [...added, ...parts, ...(await this.#keptRecords())];
    for (const part of all.sort((a, b) => rankOf(a) - rankOf(b))) {
      // A custom object can be among the contents of both its namespace and its definition.
      const mayRepeat = containers.length > 1 && isCustom(part.resource);
      for await (const rows of this.#pages(part, false)) {
        let text = '';
        for (const versions of await this.#withPresent(rows, part)) {
          const { row } = versions;
          if (mayRepeat && seen.has(nameOf(row.key))) continue;
          if (mayRepeat) seen.add(nameOf(row.key));
          text += await this.#manifest(
            versions,
            part,
            added.has(part) ? addedNote(part) : undefined,
          );
        }
        if (text === '') continue;
        yield { kind: 'chunk', text: head + text, objects: this.#objects };
        head = '';
      }
    }
    const objects = this.#objects;
    for (const text of objects > 0 ? this.#notes.comments() : [])
      yield { kind: 'chunk', text, objects };
    const notes = this.#notes.report();
    const isComplete = !notes.some(({ id }) => LOSSES.includes(id));
    yield {
      kind: 'done',
      report: {
        objects,
        revision,
        isBeforeDeletion,
        earlierRevision,
        isComplete,
        notes,
        ...(containers.length > 0 && { containers }),
        ...this.#steps.report(),
      },
    };
  }

  async *#pages(part: Part, keysOnly: boolean): AsyncGenerator<readonly KeyValue[]> {
    if ('range' in part) return yield* this.#reader.pages(part.range, part.revision, keysOnly);
    for (let at = 0; at < part.keys.length; at += KEYS_PER_LOOKUP) {
      const keys = part.keys.slice(at, at + KEYS_PER_LOOKUP);
      const rows = await this.#reader
        .find(keys, part.revision, keysOnly)
        .catch((error: unknown) => {
          // Each deleted key has its own revision, so one compacted key must not fail the others.
          if (hasCode(error, 'Compacted') && this.#selection.parts.length > 1)
            return keys.map(() => null);
          throw error;
        });
      for (const key of keysOnly ? [] : keys.filter((_, i) => !rows[i])) {
        this.#notes.add('skippedMissing', key.toString());
      }
      yield rows.flatMap((row) => row ?? []);
    }
  }

  async #withPresent(rows: readonly KeyValue[], { revision }: Part): Promise<Versions[]> {
    const keys = rows.map(({ key }) => key);
    if (!this.#options.isLive || keys[0] === undefined)
      return rows.map((row) => ({ row, present: null }));
    this.#liveRevision ??= await this.#reader.currentRevision(keys[0]);
    const present = revision < this.#liveRevision ? await this.#reader.find(keys, 0) : rows;
    return rows.map((row, i) => ({ row, present: present[i] ?? null }));
  }

  /** Returns the namespaces and custom resource definitions to add, and notes the others that the cluster may lack. */
  async #dependencies(): Promise<Part[]> {
    const { isLive, definitions } = this.#options;
    const added: Part[] = [];
    const containers = await this.#containers();
    const isOneNamespace =
      containers.filter(({ resource }) => resource === NAMESPACES).length === 1;
    for (const part of containers) {
      const [key] = part.keys;
      const isNamespace = part.resource === NAMESPACES;
      const name = key.toString().split('/').at(-1) ?? '';
      const current = isLive ? await this.#reader.get(key, 0) : null;
      const isTerminating = Boolean(objectAt(current?.object ?? {}, 'metadata').deletionTimestamp);
      if (isTerminating) this.#notes.add('stillTerminating', name);
      // A snapshot cannot show whether the namespace is terminating now.
      if (isNamespace && (isTerminating || (!isLive && isOneNamespace)))
        this.#steps.waitForNamespace(name);
      else if (isTerminating) this.#steps.waitForDefinition(name);
      const selectedAt = this.#selection.revisionOf(key);
      if (selectedAt !== undefined && (await this.#reader.intact(key, selectedAt))) continue;
      if (current !== null && !isTerminating) continue;
      // A script that applies the file would replace a newer one, and a snapshot cannot show whether the cluster has one.
      const isWanted = definitions || (isLive && isNamespace);
      if (isWanted && (await this.#reader.intact(key, part.revision))) added.push(part);
      else this.#notes.add(isNamespace ? 'needsNamespace' : 'needsDefinition', name);
    }
    return added;
  }

  /** Returns the records to add, without which the releases of the selected objects would stay uninstalled. */
  async #keptRecords(): Promise<Part[]> {
    const added: Part[] = [];
    for await (const { row, object, ...folder } of keptRecords(this.#reader, this.#selection)) {
      if (this.#options.secrets || folder.resource !== 'secrets')
        added.push({ ...folder, keys: [row.key] });
      else this.#notes.add('stillUninstalled', rollbackOf(object));
    }
    return added;
  }

  /** Returns the namespaces and definitions of the selected objects. Throws NotFound if there are no objects. */
  async #containers(): Promise<(Part & { keys: [Buffer] })[]> {
    const { parts, revision, earlierRevision } = this.#selection;
    const needed = new Map<string, Part & { keys: [Buffer] }>();
    const need = (key: Buffer, resource: string, { store, revision }: Part): void => {
      needed.set(key.toString(), { store, resource, revision, keys: [key] });
    };
    let isEmpty = true;
    for (const part of parts) {
      const { store, resource } = part;
      for await (const rows of this.#pages(part, true)) {
        const names = new Set(rows.map(({ key }) => pathIn(store, key)?.namespace ?? ''));
        names.delete('');
        for (const name of names) need(namespaceKey(store, name), NAMESPACES, part);
        isEmpty &&= rows.length === 0;
        if (rows.length > 0 && isCustom(resource))
          need(definitionKey(store, resource), DEFINITIONS, part);
      }
    }
    if (
      !isEmpty ||
      this.#notes.report().some(({ id }) => id === 'skippedForeign' || id === 'skippedDenied')
    )
      return [...needed.values()];
    const inHistory = this.#reader.isHistoryPartial ? 'noObjectsKnown' : 'noObjects';
    const message = kubernetesMessage(this.#options.hasRevision ? 'noObjectsAt' : inHistory, {
      revision,
    });
    const hint =
      earlierRevision === undefined
        ? kubernetesMessage('noObjectsHint')
        : kubernetesMessage('earlierHint', { revision: earlierRevision });
    throw failure('NotFound', message, hint);
  }

  /** Returns one YAML document, or nothing for a skipped object. `reason` explains a version that was not selected. */
  async #manifest(versions: Versions, part: Part, reason?: ChangeNote): Promise<string> {
    const { row } = versions;
    const skip = (id: SkipNote, label: string, detail?: string): string => {
      this.#notes.add(id, label, detail);
      return '';
    };
    if (INTERNAL_RESOURCES.has(part.resource)) return skip('skippedInternal', row.key.toString());
    const { decoded, problem } = this.#reader.readObject(row.key, row.value);
    if (decoded === null || problem !== null) {
      const id = problem?.reason === 'encrypted' ? 'skippedEncrypted' : 'skippedUndecoded';
      return skip(id, row.key.toString(), problem?.detail);
    }
    const { object, kind, namespace, name } = decoded;
    const label = `${kind} ${namespace ? `${namespace}/` : ''}${name}`;
    const owners = await this.#owners.of(object, part);
    if (!this.#options.generated) {
      if (owners.isRecreated) return skip('skippedOwned', label);
      if (this.#isBroad && isFinished(object)) return skip('skippedFinished', label);
      if (this.#isBroad && (await this.#isGenerated(object, part))) {
        return skip('skippedGenerated', label);
      }
    }
    const isSecret = typeOf(object) === '/Secret' || mask(object).isMasked;
    if (isSecret && !this.#options.secrets) return skip('skippedSecret', label);
    if (isMarkedRecord(object)) {
      if (await isReinstalled(this.#reader, part, { row, object }))
        return skip('skippedReinstalled', label);
      const earlier = await findUnmarked(this.#reader, this.#selection, { row, object });
      if (earlier !== null)
        return this.#manifest(
          { ...versions, row: earlier.row },
          { ...part, revision: earlier.revision },
          'beforeUninstall',
        );
      this.#notes.add('stillUninstalled', rollbackOf(object));
    }
    const difference = compareWithPresent(this.#reader.readObject, versions, label);
    if (difference !== null) this.#notes.add(...difference);
    const { uid } = objectAt(object, 'metadata');
    const changes = cleanObject(object, {
      liveOwners: owners.alive,
      keepAssigned: this.#options.keepAssigned,
      keepStatus: await this.#isStatusData(object, part),
    });
    const yaml = toYaml(object);
    if (isSecret) changes.set('clearSecret', []);
    if (changes.has('keptVolumeName')) {
      const volume = String(objectAt(object, 'spec').volumeName);
      if (await this.#isVolumeLost(volume, part)) {
        changes.delete('keptVolumeName');
        changes.set('missingVolume', [volume]);
      } else this.#steps.bindVolume(volume, { namespace, name });
    }
    if (reason !== undefined) changes.set(reason, []);
    if (isDefaultAccount(object)) this.#steps.restoreAccount(object, String(uid));
    let comments =
      part.revision === this.#selection.revision ? '' : `# As of revision ${part.revision}.\n`;
    for (const [id, values] of changes) {
      this.#notes.add(id, label, values.join(', '));
      comments += `# ${withDetail(kubernetesMessage(id).text, values.join(', '))}.\n`;
    }
    this.#objects += 1;
    return `---\n${comments}${yaml}`;
  }

  /** Returns true only if neither the live cluster nor the file has the volume. */
  async #isVolumeLost(name: string, { store }: Part): Promise<boolean> {
    const key = keyOf(store, { resource: 'persistentvolumes', namespace: '', name });
    if (!this.#options.isLive || this.#selection.revisionOf(key) !== undefined) return false;
    if ((await this.#reader.get(key, 0)) !== null) return false;
    return (await this.#reader.readableOutside(only(key))).length > 0;
  }

  async #isGenerated(object: JsonObject, part: Part): Promise<boolean> {
    const metadata = objectAt(object, 'metadata');
    const selected = async (resource: string, name: string): Promise<JsonObject | null> => {
      const key = keyOf(part.store, { resource, namespace: String(metadata.namespace), name });
      const revision = this.#selection.revisionOf(key);
      return revision === undefined ? null : this.#reader.intact(key, revision);
    };
    // The ConfigMap shows that a controller manager is running.
    if (isDefaultAccount(object))
      return hasOnlyName(object) && (await selected('configmaps', ROOT_CA)) !== null;
    if (part.resource !== 'services/endpoints') return isGenerated(object);
    return hasSelector((await selected(SERVICES, String(metadata.name))) ?? {});
  }

  /** The status of a custom resource is ordinary data, unless its definition is known to have the subresource. */
  async #isStatusData(
    { apiVersion }: JsonObject,
    { store, resource, revision }: Part,
  ): Promise<boolean> {
    if (!isCustom(resource)) return false;
    const id = `${store}${resource} ${apiVersion}`;
    if (!this.#hasStatusSubresource.has(id)) {
      const definition = await this.#reader.intact(definitionKey(store, resource), revision);
      const versions = objectsAt(objectAt(definition ?? {}, 'spec'), 'versions');
      const version = versions.find(({ name }) => String(apiVersion).endsWith(`/${name}`));
      this.#hasStatusSubresource.set(id, 'status' in objectAt(version ?? {}, 'subresources'));
    }
    return !this.#hasStatusSubresource.get(id);
  }
}

function addedNote({ resource }: Part): ChangeNote {
  return resource === NAMESPACES ? 'addedNamespace' : 'addedDefinition';
}

function rankOf({ resource }: Part): number {
  return ORDER.indexOf(ORDER.includes(resource) ? resource : '*');
}
