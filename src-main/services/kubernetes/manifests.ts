/** Exports stored objects as YAML that `kubectl apply` accepts. It holds one page of objects in memory at a time. */
import { displayText } from '../../contract/escapes.ts';
import {
  type ChangeNote,
  describeNote,
  type ManifestItem,
  type ManifestNote,
  type SkipNote,
} from '../../contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '../../messages/kubernetes.ts';
import type { KeyValue } from '../../proto/etcd/kv.ts';
import { type JsonObject, toJson } from '../kubernetes-codec/json.ts';
import { mask } from '../kubernetes-codec/mask.ts';
import { toYaml } from '../kubernetes-codec/yaml.ts';
import { failure } from '../shared/errors.ts';
import { cleanObject, isFinished, objectAt, typeOf } from './clean-object.ts';
import {
  DEFINITIONS,
  INTERNAL_RESOURCES,
  isCustom,
  keyOf,
  NAMESPACES,
  parsePath,
  qualifiedName,
  SERVICES,
} from './object-keys.ts';
import { Owners } from './owners.ts';
import { hasCode } from './readable-ranges.ts';
import { namespaceKey, type Part, type Selection } from './selection.ts';
import type { StoreReader } from './store-reader.ts';

/** Objects come after those that admission or their controllers need. Other resources go where `*` is. */
const ORDER = [
  ...[NAMESPACES, DEFINITIONS, 'priorityclasses', 'runtimeclasses', 'storageclasses'],
  ...['limitranges', 'serviceaccounts', 'secrets', 'configmaps', 'persistentvolumes'],
  ...['persistentvolumeclaims', 'clusterroles', 'roles', 'clusterrolebindings', 'rolebindings'],
  ...['networkpolicies', SERVICES, '*'],
  // These can reject objects until their controllers or servers are running.
  ...['resourcequotas', 'apiregistration.k8s.io/apiservices'],
  ...['mutatingwebhookconfigurations', 'validatingwebhookconfigurations'],
];
const GENERATED_RESOURCES = ['events', 'leases', 'leasecandidates', 'ipaddresses'];
/** A controller would re-create these without their content. */
const DATA_TYPES = ['/Secret', '/ConfigMap', '/PersistentVolumeClaim'];
/** Client-side apply copies the object into an annotation, and annotations are limited to this size. */
const MAX_APPLY_BYTES = 256 * 1024;
const KEYS_PER_LOOKUP = 32;
const MAX_EXAMPLES = 5;

export interface ManifestOptions {
  secrets: boolean;
  generated: boolean;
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
  readonly #notes = new Map<ManifestNote['id'], ManifestNote>();
  /** The selection has several kinds, so the user did not ask for its events or finished Jobs in particular. */
  readonly #isBroad: boolean;
  #objects = 0;

  constructor(reader: StoreReader, selection: Selection, options: ManifestOptions) {
    this.#reader = reader;
    this.#selection = selection;
    this.#options = options;
    this.#owners = new Owners(reader, selection, options.isLive);
    this.#isBroad = new Set(selection.parts.map(({ resource }) => resource)).size > 1;
  }

  /** Throws NotFound if the selection is empty. */
  async *run(): AsyncGenerator<ManifestItem, undefined> {
    const { parts, revision, isBeforeDeletion, strangers } = this.#selection;
    const added = new Set(await this.#dependencies());
    for (const key of strangers) this.#note('skippedUndecoded', key.toString());
    if (this.#reader.isRestricted) this.#note('skippedDenied', null);
    let head = `# Kubernetes objects as of etcd revision ${revision}, without status and server-set metadata.\n`;
    for (const part of [...added, ...parts].sort((a, b) => rankOf(a) - rankOf(b))) {
      for await (const rows of this.#pages(part, false)) {
        let text = '';
        for (const row of rows) text += await this.#manifest(row, part, added.has(part));
        if (text === '') continue;
        yield { kind: 'chunk', text: head + text, objects: this.#objects };
        head = '';
      }
    }
    const all = [...this.#notes.values()];
    const notes = [...all.filter(isSkip), ...all.filter((note) => !isSkip(note))];
    const objects = this.#objects;
    if (objects > 0 && notes.some(isSkip)) {
      const lines = notes.filter(isSkip).map((note) => `# ${describeNote(note)}\n`);
      yield { kind: 'chunk', text: `\n${lines.join('')}`, objects };
    }
    yield { kind: 'done', report: { objects, revision, isBeforeDeletion, notes } };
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
        this.#note('skippedMissing', key.toString());
      }
      yield rows.flatMap((row) => row ?? []);
    }
  }

  /** Returns the namespaces and custom resource definitions that the target cluster may lack. */
  async #dependencies(): Promise<Part[]> {
    const { parts, revision, isListed } = this.#selection;
    const { isLive, hasRevision } = this.#options;
    const needed = new Map<string, Part & { keys: [Buffer] }>();
    const need = (key: Buffer, resource: string, { store, revision }: Part): void => {
      needed.set(key.toString(), { store, resource, revision, keys: [key] });
    };
    let isEmpty = true;
    for (const part of parts) {
      const { store, resource } = part;
      for await (const rows of this.#pages(part, true)) {
        const names = new Set(rows.map(({ key }) => pathOf(key, part)?.namespace ?? ''));
        names.delete('');
        for (const name of names) need(namespaceKey(store, name), NAMESPACES, part);
        isEmpty &&= rows.length === 0;
        if (rows.length === 0 || !isCustom(resource)) continue;
        const definition = { resource: DEFINITIONS, namespace: '', name: qualifiedName(resource) };
        need(keyOf(store, definition), DEFINITIONS, part);
      }
    }
    if (isEmpty) {
      const message = kubernetesMessage(hasRevision || !isListed ? 'noObjectsAt' : 'noObjects', {
        revision,
      });
      throw failure('NotFound', message, kubernetesMessage('noObjectsHint'));
    }
    const missing: Part[] = [];
    for (const part of isLive || !isListed ? needed.values() : []) {
      const [key] = part.keys;
      if (this.#selection.has(key) || (isLive && (await this.#reader.get(key, 0)))) continue;
      if (await this.#reader.get(key, part.revision)) missing.push(part);
    }
    return missing;
  }

  /** Returns one YAML document, or nothing for a skipped object. */
  async #manifest(row: KeyValue, part: Part, isAdded: boolean): Promise<string> {
    const skip = (id: SkipNote, label: string): string => {
      this.#note(id, label);
      return '';
    };
    if (INTERNAL_RESOURCES.has(part.resource)) return skip('skippedInternal', row.key.toString());
    const { decoded, problem } = this.#reader.readObject(row.key, row.value);
    if (decoded === null || problem !== null) {
      const id = problem?.reason === 'encrypted' ? 'skippedEncrypted' : 'skippedUndecoded';
      return skip(id, row.key.toString());
    }
    const { object, kind, namespace, name } = decoded;
    const label = `${kind} ${namespace ? `${namespace}/` : ''}${name}`;
    const owners = await this.#owners.of(object, part);
    if (!this.#options.generated) {
      const isRecreated = owners.hasExportedController && !DATA_TYPES.includes(typeOf(object));
      if (isRecreated) return skip('skippedOwned', label);
      if (this.#isBroad && isFinished(object)) return skip('skippedFinished', label);
      if (this.#isBroad && (await this.#isGenerated(object, part))) {
        return skip('skippedGenerated', label);
      }
    }
    const isSecret = typeOf(object) === '/Secret' || mask(object).isMasked;
    if (isSecret && !this.#options.secrets) return skip('skippedSecret', label);
    const changes: ChangeNote[] = cleanObject(object, owners.alive);
    const yaml = toYaml(object);
    if (isSecret) changes.push('clearSecret');
    if (isAdded) changes.push(part.resource === NAMESPACES ? 'addedNamespace' : 'addedDefinition');
    if (isTooLargeToApply(object, yaml)) changes.push('needsServerSide');
    for (const id of changes) this.#note(id, label);
    this.#objects += 1;
    return `---\n${changes.map((id) => `# ${kubernetesMessage(id)}.\n`).join('')}${yaml}`;
  }

  async #isGenerated(object: JsonObject, { store, resource, revision }: Part): Promise<boolean> {
    const metadata = objectAt(object, 'metadata');
    const [name, namespace] = [String(metadata.name), String(metadata.namespace)];
    if (resource === 'configmaps') return name === 'kube-root-ca.crt';
    if (resource === 'pods')
      return 'kubernetes.io/config.mirror' in objectAt(metadata, 'annotations');
    if (resource !== 'services/endpoints') return GENERATED_RESOURCES.includes(resource);
    if ('endpoints.kubernetes.io/managed-by' in objectAt(metadata, 'labels')) return true;
    // The user maintains the endpoints of a Service without a selector.
    const key = keyOf(store, { resource: SERVICES, namespace, name });
    const service = (await this.#reader.get(key, revision))?.object ?? {};
    return Object.keys(objectAt(service, 'spec', 'selector')).length > 0;
  }

  #note(id: ManifestNote['id'], label: string | null): void {
    const note = this.#notes.get(id) ?? { id, count: 0, examples: [] };
    this.#notes.set(id, note);
    if (label === null) return;
    // Escaping keeps a line break in a name from ending a YAML comment.
    if (note.count++ < MAX_EXAMPLES) note.examples.push(displayText(label));
  }
}

function isSkip({ id }: ManifestNote): boolean {
  return id.startsWith('skipped');
}

function pathOf(key: Buffer, { store }: Part): ReturnType<typeof parsePath> {
  return parsePath(key.toString().slice(store.length));
}

function rankOf({ resource }: Part): number {
  return ORDER.indexOf(ORDER.includes(resource) ? resource : '*');
}

function isTooLargeToApply(object: JsonObject, yaml: string): boolean {
  if (yaml.length < MAX_APPLY_BYTES / 8) return false;
  // The annotation has no indentation.
  return Buffer.byteLength(toJson(object).replace(/\n */g, '')) > MAX_APPLY_BYTES;
}
