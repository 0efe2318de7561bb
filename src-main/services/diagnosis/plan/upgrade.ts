/** Derives the steps of the upgrade check: the cures, and then the upgrade itself or another check. */

import type { Message } from '#base/message.ts';
import { howToApply, whereToSet } from '#common/diagnosis/deployments.ts';
import { joinMessages, step } from '#common/diagnosis/step.ts';
import { DANGER_SHARE } from '#common/storage/quota-warning.ts';
import { hasTlsScheme } from '#contract/clusters/address.ts';
import type { CheckId } from '#contract/diagnosis/findings.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import type { UpgradeResult } from '#contract/diagnosis/upgrade.ts';
import { ROOT } from '#contract/users/rights.ts';
import { planMessage } from '#messages/plan.ts';
import { fatalVariables, guideOf, type Upgrade } from '#remote/etcd-facts.ts';
import { MIN_CERTIFICATE_DAYS } from '../rules/restart-safety.ts';
import { type Judgements, type Row, worstOf } from '../rules/upgrade.ts';
import { Draft, list, namesOf, read } from './draft.ts';
import type { Situation } from './situation.ts';
import { checkV2, clearV2, snapshotV2, verifyV2 } from './v2-data.ts';
import {
  changeVersion,
  checkUpgrade,
  cureStale,
  joinPath,
  restart,
  saveBackup,
} from './versions.ts';

interface Checked {
  upgrade: Upgrade;
  judgements: Judgements;
  stale: readonly Row[];
  needsDownload: boolean;
  /** The user has lifted the limits, which the next check then needs too. */
  wasUnlimited?: boolean;
  /** The user is not root, so lifting the limits would not be enough. */
  isRestricted?: boolean;
}

export function planUpgrade(situation: Situation, checked: Checked): Step[] {
  const { judgements, needsDownload, wasUnlimited } = checked;
  const { health, members, learners } = judgements;
  const draft = new Draft(situation, []);
  const again = checkUpgrade(draft, needsDownload || wasUnlimited);
  if (worstOf(health) === 'no') return [examine(draft, 'repair-first'), again];
  // Every cure restarts members too, so none is prescribed while a connection could still show that to be unsafe.
  if (health.some(({ result, gap }) => result === 'unknown' && !gap?.isHidden))
    return resolveUnknown(draft, checked, again);
  const prepare = [...checkHosts(draft, health), saveBackup()];
  if (draft.path.downgrade) return [...prepare, ...endDowngrade(draft), again];
  if (worstOf(Object.values(judgements).flat()) === 'no')
    return [...prepare, ...cureRows(draft, checked), ...cureSettings(draft, checked), again];
  // The user can check the flags and the v2 data on the hosts, but not these.
  if (worstOf([...members, ...learners]) === 'unknown')
    return resolveUnknown(draft, checked, again);
  return [
    ...prepare,
    ...checkSettings(draft, checked),
    ...(worstOf(judgements['v2-data']) === 'yes' ? [] : verifyV2(draft)),
    upgradeMinor(draft, checked),
    examine(draft, 'verify-upgrade'),
  ];
}

function resolveUnknown(
  draft: Draft,
  { needsDownload, isRestricted }: Checked,
  again: Step,
): Step[] {
  const members = namesOf(draft.members.filter(({ reach }) => reach === 'unseen'));
  if (members.length > 0)
    return [
      step('reach-all', planMessage('reach-all', { names: list(members) }), { members }),
      again,
    ];
  const resolve = step('resolve-unknown', planMessage('resolve-unknown'));
  if (!isRestricted) return needsDownload ? [again] : [resolve, again];
  return [resolve, { ...again, command: again.command && { ...again.command, user: ROOT } }];
}

/** Lets the user run the checks that this connection cannot. */
function checkHosts(draft: Draft, health: Judgements['health']): Step[] {
  const gaps = health.flatMap(({ gap }) => gap ?? []);
  if (gaps.length === 0) return [];
  const members = [...new Set(gaps.flatMap(({ member }) => member ?? []))];
  const whenSkipped = (ids: CheckId[], ...sentences: Message[]): Message[] =>
    gaps.some(({ id }) => ids.includes(id)) ? sentences : [];
  const text = joinMessages(
    planMessage('check-hosts', { names: list(members) }),
    ...whenSkipped(['forced-start'], planMessage('check-forced')),
    ...whenSkipped(['peer-url'], planMessage('check-listener')),
    ...whenSkipped(
      ['crash-loop', 'descriptors', 'peer-disconnected'],
      planMessage('check-process'),
    ),
    ...whenSkipped(['quota'], planMessage('check-quota', { percent: 100 * DANGER_SHARE })),
    ...whenSkipped(['certificate-expiry'], ...checkPeerDates(draft)),
    ...(gaps.some(({ needs }) => needs === 'metrics') ? [planMessage('read-metrics')] : []),
  );
  return [step('check-hosts', text, { members })];
}

function checkPeerDates(draft: Draft): Message[] {
  return [planMessage('check-peer-dates', { days: MIN_CERTIFICATE_DAYS }), ...draft.renewal];
}

/** A user who wants to upgrade need not complete a downgrade that no member has begun. */
function endDowngrade(draft: Draft): Step[] {
  const { downgrade } = draft.path;
  if (downgrade?.remaining.length !== draft.members.length) return joinPath(draft, []);
  return [step('cancel-downgrade', planMessage('cancel-downgrade', { version: downgrade.to }))];
}

function cureRows(draft: Draft, { judgements: { members, learners }, stale }: Checked): Step[] {
  // These restarts may also correct the roles, so the next check shows what is left.
  if (stale.length > 0) return cureStale(draft, stale, namesWith(members, 'no'));
  const path = joinPath(draft, draft.path.skipping);
  if (worstOf([...members, ...learners]) !== 'no') return path;
  return [
    ...path,
    restart(draft, 'restart-members', namesOf(draft.members), planMessage('republish')),
    step('replace-outdated', planMessage('replace-outdated'), { isFallback: true }),
  ];
}

/** Deleting the v2 keys needs the v2 API, whereas the snapshot is of no use until that API is off. */
function cureSettings(draft: Draft, checked: Checked): Step[] {
  const changes = changeFlags(draft, checked);
  if (worstOf(checked.judgements['v2-data']) !== 'no') return changes;
  return [clearV2(), ...changes, snapshotV2(draft), checkV2(draft)];
}

function changeFlags(draft: Draft, { judgements, upgrade }: Checked): Step[] {
  const members = namesWith(judgements.flags, 'no');
  if (members.length === 0) return [];
  const hasGates = Object.values(upgrade.removedFlags).some((flag) =>
    flag?.startsWith('feature-gates'),
  );
  const text = joinMessages(
    planMessage('change-flags', { names: list(members) }),
    ...(hasGates ? [planMessage('feature-gates')] : []),
    ...howToApply(draft.deployment, 'cluster'),
  );
  return [restart(draft, 'change-flags', members, text)];
}

/** Even a member whose command line is known can have variables, which may name further certificates for its peers. */
function checkSettings(draft: Draft, { judgements, upgrade }: Checked): Step[] {
  const guide = { version: upgrade.to, url: guideOf(upgrade) };
  const members = draft.path.behind;
  const hasPeerTls =
    draft.members.length > 1 && draft.members.some(({ peerUrls }) => peerUrls.some(hasTlsScheme));
  const hasOwnStep = judgements.health.some(({ gap }) => gap?.id === 'certificate-expiry');
  const dates = hasPeerTls && !hasOwnStep ? checkPeerDates(draft) : [];
  if (worstOf(judgements.flags) === 'unknown') {
    const where = whereToSet(draft.deployment, 'cluster');
    const flags = list(Object.keys(upgrade.removedFlags));
    const text = planMessage('compare-flags', { ...guide, names: list(members), flags });
    return [step('compare-flags', joinMessages(text, ...where, ...dates), { members })];
  }
  const variables = list(fatalVariables(upgrade));
  const text = joinMessages(
    planMessage('check-variables', { ...guide, names: list(members) }),
    ...(variables ? [planMessage('unset-variables', { variables })] : []),
    ...dates,
  );
  return [step('check-variables', text, { members })];
}

function upgradeMinor(draft: Draft, { upgrade }: Checked): Step {
  const { behind } = draft.path;
  const key = draft.deployment.changeVersion ? 'upgrade-supplied' : 'upgrade-minor';
  const text = planMessage(key, { names: list(behind), version: upgrade.to });
  const caveats = upgrade.changesAuthEntries ? [planMessage('upgrade-with-auth')] : [];
  return changeVersion(draft, 'upgrade-minor', behind, joinMessages(text, ...caveats));
}

function examine(draft: Draft, id: 'repair-first' | 'verify-upgrade'): Step {
  return step(id, planMessage(id), { command: read('doctor', ...draft.deploymentFlags) });
}

function namesWith(all: Judgements['flags'], wanted: UpgradeResult): string[] {
  return all.flatMap(({ member, result }) => (result === wanted ? (member ?? []) : []));
}
