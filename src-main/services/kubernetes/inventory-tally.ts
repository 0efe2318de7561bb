import { type ObjectProblem, problemOf } from '#common/kubernetes/object-problem.ts';
import type {
  Inventory,
  InventoryCell,
  InventoryObject,
  ObjectTotals,
  UndecodedObject,
} from '#contract/kubernetes/inventory.ts';
import type { RetainedVersion, ScanBounds, VersionCollector } from '../storage/retained-version.ts';
import { objectAt } from './clean-object.ts';
import { EncryptionTally } from './encryption-tally.ts';
import { HistoryClock } from './history-clock.ts';
import {
  BUILT_IN_KINDS,
  DEFINITIONS,
  folderOfDefinition,
  isCustom,
  NAMESPACES,
  parsePath,
} from './object-keys.ts';
import type { ReadObject } from './read-object.ts';

export const MAX_LISTED = 100;
/** Beyond these limits, further namespaces and resources are counted together. */
const MAX_CELLS = 30_000;
const MAX_RESOURCES = 5_000;
/** The number of objects whose history is tracked. At the limit, the half with the fewest writes is dropped. */
const MAX_TRACKED = 100_000;
/** The first three keep the API server from listing a kind, and encryption is no problem at all. */
const SEVERITY: readonly ObjectProblem[] = [
  'damaged',
  'notKubernetes',
  'undecryptable',
  'unknownKind',
  'unknownField',
  'encrypted',
];

type Tracked = Omit<InventoryObject, 'key'>;

/** Sums the retained versions of a store by resource and namespace, in bounded memory. */
export class InventoryTally implements VersionCollector {
  readonly #storeBytes: number;
  readonly #bounds: ScanBounds;
  readonly #readObject: ReadObject;
  readonly #clock: HistoryClock;
  readonly #cells = new Map<string, InventoryCell>();
  readonly #kinds = new Map<string, string>();
  /** The objects that have old versions, by key in Latin-1. */
  #tracked = new Map<string, Tracked>();
  #largest: InventoryObject[] = [];
  /** Objects up to this size cannot be among the largest. */
  #smallBytes = 0;
  #undecoded: UndecodedObject[] = [];
  #undecodedCount = 0;
  #encryptedCount = 0;
  readonly #encryption = new EncryptionTally();
  /** The folders of the custom resources that have a definition, and the groups that another API server serves. */
  readonly #served = new Set<string>();
  readonly #terminating: string[] = [];

  constructor(store: string, bounds: ScanBounds, readObject: ReadObject) {
    this.#storeBytes = Buffer.byteLength(store);
    this.#bounds = bounds;
    this.#readObject = readObject;
    this.#clock = new HistoryClock(bounds);
  }

  /** An old version is decoded only for its time, or for the kind of a custom resource. */
  needsValue({ key, revision, isCurrent }: RetainedVersion): boolean {
    if (isCurrent || this.#clock.isEarly(revision)) return true;
    const path = parsePath(key.toString('utf8', this.#storeBytes));
    return path !== null && !this.#kinds.get(path.resource);
  }

  add(version: RetainedVersion): void {
    const { key, value, revision, isCurrent, isDeletion } = version;
    const path = parsePath(key.toString('utf8', this.#storeBytes));
    const cell = this.#cellOf(path?.resource ?? '', path?.namespace ?? '');
    this.#count(cell, version);
    this.#track(version);
    if (isCurrent) this.#rank(version);
    if (isCurrent && value !== null) this.#encryption.add(key, value, path?.resource === 'secrets');
    if (cell.resource === '' || isDeletion || value === null) return;
    const needsKind = this.#kinds.get(cell.resource) === '';
    if (!isCurrent && !needsKind && !this.#clock.isEarly(revision)) return;
    const { decoded, problem } = this.#readObject(key, value);
    if (decoded !== null) this.#clock.add(revision, decoded.object);
    if (decoded !== null && needsKind) this.#kinds.set(cell.resource, decoded.kind);
    if (!isCurrent) return;
    if (
      path?.resource === NAMESPACES &&
      objectAt(decoded?.object ?? {}, 'metadata').deletionTimestamp
    )
      this.#terminating.push(path.name);
    if (path?.resource === DEFINITIONS) this.#served.add(folderOfDefinition(path.name));
    const spec = decoded?.kind === 'APIService' ? objectAt(decoded.object, 'spec') : {};
    if (spec.service) this.#served.add(String(spec.group));
    if (problem !== null) this.#addProblem({ key: Uint8Array.from(key), ...problem });
  }

  #addProblem(object: UndecodedObject): void {
    this.#undecodedCount += 1;
    if (problemOf(object) === 'encrypted') this.#encryptedCount += 1;
    if (this.#undecoded.push(object) >= 2 * MAX_LISTED) this.#undecoded = worstOf(this.#undecoded);
  }

  #lacksDefinition(resource: string): boolean {
    const [group = ''] = resource.split('/');
    return isCustom(resource) && !this.#served.has(resource) && !this.#served.has(group);
  }

  report(): Omit<Inventory, 'isRestricted'> {
    const rewritten = topBy([...this.#tracked], ([, { writes }]) => writes, MAX_LISTED);
    const withHistory = (object: InventoryObject): InventoryObject => ({
      ...object,
      ...this.#tracked.get(Buffer.from(object.key).toString('latin1')),
      currentBytes: object.currentBytes,
    });
    return {
      cells: [...this.#cells.values()],
      kinds: Object.fromEntries([...this.#kinds].filter(([, kind]) => kind !== '')),
      largest: topBy(this.#largest, (one) => one.currentBytes, MAX_LISTED).map(withHistory),
      mostRewritten: rewritten.map(([name, totals]) => ({
        key: Buffer.from(name, 'latin1'),
        ...totals,
      })),
      undecoded: worstOf(this.#undecoded),
      undecodedCount: this.#undecodedCount,
      encryptedCount: this.#encryptedCount,
      encryption: this.#encryption.report(),
      withoutDefinition: [...this.#kinds.keys()].filter((one) => this.#lacksDefinition(one)),
      terminating: this.#terminating,
      historyMs: this.#clock.spanMs(),
      revision: this.#bounds.revision,
    };
  }

  #cellOf(folder: string, name: string): InventoryCell {
    const known = this.#cells.get(`${folder} ${name}`);
    if (known !== undefined) return known;
    const resource = this.#kinds.has(folder) || this.#kinds.size < MAX_RESOURCES ? folder : '';
    if (!this.#kinds.has(resource)) this.#kinds.set(resource, BUILT_IN_KINDS.get(resource) ?? '');
    const namespace = this.#cells.size < MAX_CELLS || name === '' ? name : null;
    const id = `${resource} ${namespace ?? '/'}`;
    return this.#cells.getOrInsertComputed(id, () => ({ resource, namespace, ...noTotals() }));
  }

  #count(totals: ObjectTotals, { bytes, revision, isCurrent }: RetainedVersion): void {
    if (isCurrent) totals.count += 1;
    totals[isCurrent ? 'currentBytes' : 'historyBytes'] += bytes;
    if (revision > this.#bounds.compactRevision) totals.writes += 1;
  }

  /** The scan reads the current version of a key after its old ones, so keys without history need no entry. */
  #track(version: RetainedVersion): void {
    const name = version.key.toString('latin1');
    let tracked = this.#tracked.get(name);
    if (tracked === undefined) {
      if (version.isCurrent) return;
      if (this.#tracked.size >= MAX_TRACKED) {
        const kept = topBy([...this.#tracked], ([, { writes }]) => writes, MAX_TRACKED / 2);
        this.#tracked = new Map(kept);
      }
      tracked = { ...noTotals(), lastPutRevision: 0 };
      this.#tracked.set(name, tracked);
    }
    this.#count(tracked, version);
    if (version.isDeletion) return;
    tracked.lastPutRevision = Math.max(tracked.lastPutRevision, version.revision);
  }

  #rank(version: RetainedVersion): void {
    const { key, bytes, revision } = version;
    if (bytes <= this.#smallBytes) return;
    const object = { key: Uint8Array.from(key), ...noTotals(), lastPutRevision: revision };
    this.#count(object, version);
    if (this.#largest.push(object) < 2 * MAX_LISTED) return;
    this.#largest = topBy(this.#largest, (one) => one.currentBytes, MAX_LISTED);
    this.#smallBytes = this.#largest.at(-1)?.currentBytes ?? 0;
  }
}

export function topBy<T>(items: readonly T[], rank: (item: T) => number, limit: number): T[] {
  return items.toSorted((a, b) => rank(b) - rank(a)).slice(0, limit);
}

export function worstOf(objects: readonly UndecodedObject[]): UndecodedObject[] {
  return topBy(objects, (object) => -SEVERITY.indexOf(problemOf(object)), MAX_LISTED);
}

function noTotals(): ObjectTotals {
  return { count: 0, currentBytes: 0, historyBytes: 0, writes: 0 };
}
