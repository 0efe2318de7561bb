/** Derives the steps of the upgrade check: the cures, and then the upgrade itself or another check. */
import type { Message } from '#base/message.ts';
import { whereToSet } from '#common/diagnosis/deployments.ts';
import { joinMessages, step } from '#common/diagnosis/step.ts';
import { DANGER_SHARE } from '#common/storage/quota-warning.ts';
import type { CheckId } from '#contract/diagnosis/findings.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import type { UpgradeResult } from '#contract/diagnosis/upgrade.ts';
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
}

export function planUpgrade(situation: Situation, checked: Checked): Step[] {
  const { judgements, needsDownload } = checked;
  const { health, members, learners } = judgements;
  const draft = new Draft(situation, []);
  const again = checkUpgrade(draft, needsDownload);
  if (worstOf(health) === 'no') return [examine(draft, 'repair-first'), again];
  // Every cure restarts members too, so none is prescribed while a connection could still show that to be unsafe.
  if (health.some(({ result, gap }) => result === 'unknown' && !gap?.isHidden))
    return [...resolveUnknown(draft, needsDownload), again];
  const prepare = [...checkHosts(draft, health), saveBackup()];
  if (draft.path.downgrade) return [...prepare, ...joinPath(draft, []), again];
  if (worstOf(Object.values(judgements).flat()) === 'no')
    return [...prepare, ...cureRows(draft, checked), ...cureSettings(draft, checked), again];
  // The user can check the flags and the v2 data on the hosts, but not these.
  if (worstOf([...members, ...learners]) === 'unknown')
    return [...resolveUnknown(draft, needsDownload), again];
  return [
    ...prepare,
    ...checkSettings(draft, checked),
    ...(worstOf(judgements['v2-data']) === 'yes' ? [] : verifyV2(draft)),
    upgradeMinor(draft, checked),
    examine(draft, 'verify-upgrade'),
  ];
}

function resolveUnknown(draft: Draft, needsDownload: boolean): Step[] {
  const members = namesOf(draft.members.filter(({ reach }) => reach === 'unseen'));
  if (members.length > 0)
    return [step('reach-all', planMessage('reach-all', { names: list(members) }), { members })];
  return needsDownload ? [] : [step('resolve-unknown', planMessage('resolve-unknown'))];
}

/** Lets the user run the checks that this connection cannot. */
function checkHosts(draft: Draft, health: Judgements['health']): Step[] {
  const gaps = health.flatMap(({ gap }) => gap ?? []);
  if (gaps.length === 0) return [];
  const members = [...new Set(gaps.flatMap(({ member }) => member ?? []))];
  const whenSkipped = (ids: CheckId[], ...sentences: Message[]): Message[] =>
    gaps.some(({ id }) => ids.includes(id)) ? sentences : [];
  const dates = planMessage('check-peer-dates', { days: MIN_CERTIFICATE_DAYS });
  const text = joinMessages(
    planMessage('check-hosts', { names: list(members) }),
    ...whenSkipped(['forced-start'], planMessage('check-forced')),
    ...whenSkipped(['peer-url'], planMessage('check-listener')),
    ...whenSkipped(
      ['crash-loop', 'descriptors', 'peer-disconnected'],
      planMessage('check-process'),
    ),
    ...whenSkipped(['quota'], planMessage('check-quota', { percent: 100 * DANGER_SHARE })),
    ...whenSkipped(['certificate-expiry'], dates, ...draft.renewal),
    ...(gaps.some(({ needs }) => needs === 'metrics') ? [planMessage('read-metrics')] : []),
  );
  return [step('check-hosts', text, { members })];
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
    ...whereToSet(draft.deployment, 'cluster'),
  );
  return [restart(draft, 'change-flags', members, text)];
}

/** Even a member whose command line is known can have variables. */
function checkSettings(draft: Draft, { judgements, upgrade }: Checked): Step[] {
  const guide = { version: upgrade.to, url: guideOf(upgrade) };
  const members = draft.path.behind;
  if (worstOf(judgements.flags) === 'unknown') {
    const where = whereToSet(draft.deployment, 'cluster');
    const flags = list(Object.keys(upgrade.removedFlags));
    const text = planMessage('compare-flags', { ...guide, names: list(members), flags });
    return [step('compare-flags', joinMessages(text, ...where), { members })];
  }
  const variables = list(fatalVariables(upgrade));
  const text = joinMessages(
    planMessage('check-variables', { ...guide, names: list(members) }),
    ...(variables ? [planMessage('unset-variables', { variables })] : []),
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
