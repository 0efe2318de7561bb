/** Places the members on the path from the oldest member's version to the next minor version. */

import { compareVersions, minorOf } from '#base/version.ts';
import { deploymentOf } from '#common/diagnosis/deployments.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import { UPGRADES, type Upgrade } from '#remote/etcd-facts.ts';

interface Versioned {
  name: string;
  state: { version: string; downgradeTarget?: string } | null;
}

/** The lists have names, and omit the members whose version is unknown. */
export interface UpgradePath {
  /** The oldest minor version; empty if no member reports its version. */
  from: string;
  upgrade: Upgrade | undefined;
  /** The release that every member must run before the upgrade. */
  requiredPatch: string;
  /** The highest release that a member runs. */
  newest: string;
  /** The members on `from`, and those on a later minor version. */
  behind: string[];
  ahead: string[];
  /** The members below the required patch release. */
  unpatched: string[];
  /** The members beyond the next minor version. */
  skipping: string[];
  downgrade: { to: string; remaining: string[] } | null;
}

interface Cluster {
  members: readonly Versioned[];
  deployment: DeploymentId | null;
}

export function findPath({ members, deployment }: Cluster): UpgradePath {
  const versions = members.flatMap(({ state }) => state?.version || []).sort(compareVersions);
  const from = minorOf(versions[0] ?? '');
  const upgrade = Object.hasOwn(UPGRADES, from) ? UPGRADES[from] : undefined;
  const supplied = deploymentOf(deployment).changeVersion && upgrade?.supplied;
  const requiredPatch = supplied?.patch ?? upgrade?.requiredPatch ?? from;
  const where = (holds: (version: string) => boolean): string[] =>
    members.filter(({ state }) => state?.version && holds(state.version)).map(({ name }) => name);
  const beyond = (minor: string): string[] =>
    where((version) => compareVersions(minorOf(version), minor) > 0);
  const [target] = members.flatMap(({ state }) => state?.downgradeTarget ?? []).map(minorOf);
  return {
    from,
    upgrade,
    requiredPatch,
    newest: versions.at(-1) ?? '',
    behind: where((version) => minorOf(version) === from),
    ahead: beyond(from),
    unpatched: where((version) => compareVersions(version, requiredPatch) < 0),
    skipping: beyond(from.replace(/\d+$/, (minor) => String(Number(minor) + 1))),
    downgrade: target === undefined ? null : { to: target, remaining: beyond(target) },
  };
}
