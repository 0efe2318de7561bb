/** What a Kubernetes store contains. Sizes count keys and values, without the database's overhead. */
import type { ScanProgress } from '../storage/usage.ts';

export interface ObjectTotals {
  /** The number of objects that exist. */
  count: number;
  currentBytes: number;
  /** The size of the retained versions that were replaced or deleted. */
  historyBytes: number;
  /** The number of writes and deletions since the last compaction. */
  writes: number;
}

export interface InventoryCell extends ObjectTotals {
  /** The folder below the store's prefix, such as `pods` or `example.com/widgets`. Empty for other keys. */
  resource: string;
  /** Empty for cluster-scoped objects, and null for the namespaces that exceed the limit of cells. */
  namespace: string | null;
}

export interface InventoryObject extends ObjectTotals {
  key: Uint8Array;
  /** The newest revision that stored a value, at which a deleted object can be read. */
  lastPutRevision: number;
}

export interface UndecodedObject {
  key: Uint8Array;
  reason: 'encrypted' | 'unknownKind' | 'unknownField' | 'damaged' | 'notKubernetes';
  /** The encryption provider and key name, the unknown kind, or the path of the field. */
  detail: string;
  /** The object stays encrypted although a key of that name is loaded. */
  isUndecryptable?: boolean;
}

/** The objects that are encrypted with one key. Without a provider, they are the Secrets in clear text. */
export interface EncryptionGroup {
  provider: string;
  /** For `kms`, the name of the plugin, which a rotation does not change. */
  keyName: string;
  /** The ID of a KMS v2 key. Null if the objects may use several keys, as with KMS v1, whose values name none. */
  keyId?: string | null;
  count: number;
  /** How many of the objects are Secrets. */
  secrets: number;
  /** The first few thousand of the objects. */
  keys: Uint8Array[];
}

export interface Inventory {
  /** One entry per resource and namespace. */
  cells: InventoryCell[];
  /** The kind of each resource, where it is known. */
  kinds: Record<string, string>;
  largest: InventoryObject[];
  mostRewritten: InventoryObject[];
  /** The first few of `undecodedCount` objects: damaged ones first, and encrypted ones last. */
  undecoded: UndecodedObject[];
  undecodedCount: number;
  /** How many of those are merely encrypted. */
  encryptedCount: number;
  encryption: EncryptionGroup[];
  /** The custom resources whose definition is gone, so that the API server does not serve their objects. */
  withoutDefinition: string[];
  /** The namespaces that are marked for deletion. */
  terminating: string[];
  /** The period in which `writes` happened, estimated from timestamps in the objects. Null if they do not cover it. */
  historyMs: number | null;
  revision: number;
  /** True if the user may read only a part of the store. */
  isRestricted: boolean;
}

export type InventoryItem =
  { kind: 'progress'; progress: ScanProgress } | { kind: 'done'; inventory: Inventory };
