/** Whether a cluster can be upgraded to the next minor version of etcd. */
import type { DeploymentId } from './deployments.ts';
import type { Step } from './steps.ts';
import type { Phrase } from './terms.ts';

export type UpgradeResult = 'yes' | 'no' | 'unknown';

export interface UpgradeCheck {
  id: 'health' | 'path' | 'members' | 'learners' | 'flags' | 'v2-data';
  /** The question that `result` answers. */
  title: Phrase;
  result: UpgradeResult;
  /** `members` is empty for the cluster. */
  details: { members: string[]; phrase: Phrase }[];
}

export interface UpgradeReport {
  /** The minor version after that of the oldest member; null if none is known. */
  target: string | null;
  result: UpgradeResult;
  summary: Phrase;
  checks: UpgradeCheck[];
  /** The cures, and then the upgrade itself or another check. */
  steps: Step[];
  /** A database was too large or too slow to read or compare without `download`. */
  needsDownload: boolean;
  /** The deployment that the steps are for; null if it is unknown. It is absent without a target. */
  deployment?: DeploymentId | null;
}
