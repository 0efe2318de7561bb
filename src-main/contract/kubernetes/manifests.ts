/** The result of an export as manifests. Each SkipNote and ChangeNote is the id of a message in messages/kubernetes.ts. */

/** Why an object was not exported. */
export type SkipNote =
  | 'skippedSecret'
  | 'skippedEncrypted'
  | 'skippedUndecoded'
  | 'skippedMissing'
  | 'skippedDenied'
  | 'skippedForeign'
  | 'skippedDamaged'
  | 'skippedRecreated'
  | 'skippedTerminating'
  | 'skippedUnchecked'
  | 'skippedLaterDeletion'
  | 'skippedDeleted'
  | 'skippedHistory'
  | 'skippedUnsearched'
  | 'skippedInternal'
  | 'skippedOwned'
  | 'skippedGenerated'
  | 'skippedFinished'
  | 'skippedReinstalled';

/** How an exported object differs from the stored one, or what to check before creating it. */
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
  | 'missingVolume'
  | 'stillTerminating'
  | 'changedSince'
  | 'beforeUninstall'
  | 'stillUninstalled'
  | 'keptAssigned'
  | 'recreated'
  | 'uncheckedDeletion'
  | 'needsNamespace'
  | 'needsDefinition'
  | 'runsAgain'
  | 'addedNamespace'
  | 'addedDefinition'
  | 'clearSecret';

export interface ManifestNote {
  id: SkipNote | ChangeNote;
  count: number;
  /** The first few objects, such as `Pod shop/web-1`. */
  examples: string[];
  /** The first 10,000 objects, with any removed values or revision in parentheses. */
  objects: string[];
}

/** Commands of a recovery that do not name the file. The id is that of a message, which explains them. */
export interface RecoveryStep {
  id: 'stepWait' | 'stepBind';
  /** The arguments of each command. A rejected command changes nothing, and the others must still run. */
  commands: string[][];
}

/** The arguments of commands that each read the output of the one before. */
export type Pipeline = string[][];

export interface ManifestReport {
  objects: number;
  revision: number;
  /** Set if the revision was chosen as the last one before the namespace or key was deleted. */
  isBeforeDeletion: boolean;
  /** The last revision before the selected namespace or definition was deleted, if the export reads a later one. */
  earlierRevision?: number | undefined;
  /** The namespaces and definitions whose contents `withContents` has added. */
  containers?: string[];
  /** False if any note is one of LOSSES. */
  isComplete: boolean;
  /** Skipped objects first. */
  notes: ManifestNote[];
  /** Absent if there are none. */
  steps?: RecoveryStep[];
  /** Give re-created default service accounts their settings back. Absent if no exported one has any. */
  accountPipelines?: Pipeline[];
}

export type ManifestItem =
  { kind: 'chunk'; text: string; objects: number } | { kind: 'done'; report: ManifestReport };

/** The export has the objects of its revision, but that revision may be the wrong one for a recovery. */
export const REVISION_DOUBTS: readonly ManifestNote['id'][] = [
  'skippedTerminating',
  'skippedUnchecked',
  'skippedLaterDeletion',
];

/** These objects are lost by the export, unlike those that a cluster re-creates. */
export const LOSSES: readonly ManifestNote['id'][] = [
  'skippedSecret',
  'skippedEncrypted',
  'skippedUndecoded',
  'skippedMissing',
  'skippedDenied',
  'skippedForeign',
  'skippedDamaged',
  'skippedRecreated',
  ...REVISION_DOUBTS,
  'skippedUnsearched',
];
