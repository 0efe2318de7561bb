/** The result of an export as manifests. Each note is the id of a message in messages/kubernetes.ts. */
import { kubernetesMessage } from '../../messages/kubernetes.ts';

/** Why an object was not exported. */
export type SkipNote =
  | 'skippedSecret'
  | 'skippedEncrypted'
  | 'skippedUndecoded'
  | 'skippedMissing'
  | 'skippedDenied'
  | 'skippedInternal'
  | 'skippedOwned'
  | 'skippedGenerated'
  | 'skippedFinished';

/** How an exported object differs from the stored one, or what to check before applying it. */
export type ChangeNote =
  | 'removedOwners'
  | 'removedDeletion'
  | 'removedClusterIp'
  | 'removedNodePorts'
  | 'removedJobSelector'
  | 'removedScheduling'
  | 'removedBinding'
  | 'removedClaimUid'
  | 'removedToken'
  | 'keptVolumeName'
  | 'runsAgain'
  | 'needsServerSide'
  | 'addedNamespace'
  | 'addedDefinition'
  | 'clearSecret';

export interface ManifestNote {
  id: SkipNote | ChangeNote;
  count: number;
  /** The first few objects, such as `Pod shop/web-1`. */
  examples: string[];
}

export interface ManifestReport {
  objects: number;
  revision: number;
  /** Set if the revision was chosen as the last one before the namespace or key was deleted. */
  isBeforeDeletion: boolean;
  /** Skipped objects first. */
  notes: ManifestNote[];
}

export type ManifestItem =
  | { kind: 'chunk'; text: string; objects: number }
  | { kind: 'done'; report: ManifestReport };

/** These objects are lost by the export, unlike those that a cluster re-creates. */
export const LOSSES: readonly ManifestNote['id'][] = [
  'skippedSecret',
  'skippedEncrypted',
  'skippedUndecoded',
  'skippedMissing',
  'skippedDenied',
];

/** Returns a note as one line of English text. */
export function describeNote({ id, count, examples }: ManifestNote): string {
  const more = count > examples.length ? `, and ${count - examples.length} more` : '';
  return `${kubernetesMessage(id)}${count === 0 ? '' : `: ${examples.join(', ')}${more}`}.`;
}
