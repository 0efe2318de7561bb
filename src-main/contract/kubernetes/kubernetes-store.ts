/** Calls for an etcd that stores the objects of Kubernetes. contract/clusters/kubernetes.ts is about reaching an etcd. */
import { z } from 'zod';
import { type Calls, gives } from '../define.ts';
import { inCluster, keyBytes, nonEmptyKey, revision } from '../fields.ts';
import { ifExpensive } from '../history/replay.ts';
import type { InventoryItem } from './inventory.ts';
import type { ManifestItem } from './manifests.ts';
import type { KubernetesStore } from './store.ts';

const MAX_MANIFEST_KEYS = 100_000;
const segment = z.string().regex(/^[^/]{1,253}$/, 'expected a name without a slash');
const storePrefix = z.string().min(1).max(1_024);

const manifestScope = z.discriminatedUnion('kind', [
  /** Each key is read at its own revision if it has one. */
  z.strictObject({
    kind: z.literal('keys'),
    keys: z
      .array(z.strictObject({ key: nonEmptyKey, revision: revision.optional() }))
      .min(1)
      .max(MAX_MANIFEST_KEYS),
  }),
  z.strictObject({ kind: z.literal('prefix'), prefix: keyBytes, rangeEnd: keyBytes.optional() }),
  z.strictObject({
    kind: z.literal('objects'),
    /** Required if the cluster has several stores. */
    store: storePrefix.optional(),
    namespace: segment.optional(),
    /** Names that kubectl accepts, separated by commas, or a folder of the store. Case is ignored. */
    resource: z.string().min(1).max(512).optional(),
    name: segment.optional(),
  }),
]);

export type ManifestScope = z.output<typeof manifestScope>;

export const KUBERNETES_STORE_CALLS = {
  /** Searches for a store now. The cluster's summary has the result of the latest search. */
  'kubernetesStore.find': {
    input: inCluster({}),
    output: gives<KubernetesStore | null>(),
    effect: 'read',
    cost: 'constant',
  },
} as const satisfies Calls;

export const KUBERNETES_STORE_STREAMS = {
  /** Scans the retained versions of all objects below a prefix. Closing the stream cancels the scan. */
  'kubernetesStore.inventory': {
    input: inCluster({ store: storePrefix, ifExpensive }),
    output: gives<InventoryItem>(),
    effect: 'read',
    cost: 'store',
  },
  /**
   * Exports objects as YAML for kubectl. Without a revision, a deleted key or namespace is read as it was before
   * its deletion. Closing the stream cancels the export.
   */
  'kubernetesStore.manifests': {
    input: inCluster({
      scope: manifestScope,
      ifExpensive,
      revision: revision.optional(),
      /** Writes Secrets in clear text. Otherwise they are skipped. */
      secrets: z.boolean().default(false),
      /** Also exports the objects that a cluster would re-create or that have finished. */
      generated: z.boolean().default(false),
      /** Adds the custom resource definitions and namespaces that the objects need. */
      definitions: z.boolean().default(false),
      /** Also exports the deleted objects of the scope that history retains. */
      deleted: z.boolean().default(false),
      /** Exports a deleted namespace or definition completely if a key is that container, or was deleted with it. */
      withContents: z.boolean().optional(),
      /** Keeps the cluster IPs, node ports and nodes that the cluster assigned. */
      keepAssigned: z.boolean().default(false),
      /** The text of an EncryptionConfiguration, used for this export instead of the cluster's loaded keys. */
      encryptionConfig: z
        .string()
        .max(1024 * 1024)
        .optional(),
    }),
    output: gives<ManifestItem>(),
    effect: 'read',
    // It searches the history and the other keys for objects that the export would miss.
    cost: 'store',
  },
} as const satisfies Calls;
