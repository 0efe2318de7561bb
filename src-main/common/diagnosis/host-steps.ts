/** The steps on a member's host that the plans of a diagnosis and of a log share. */
import type { Message } from '#base/message.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import { deploymentMessage } from '#messages/deployments.ts';
import { planMessage } from '#messages/plan.ts';
import { DEPLOYMENTS, type Deployment } from './deployments.ts';
import { joinMessages } from './step.ts';

/** The steps whose text or presence depends on the deployment. */
const HOST_STEPS: readonly string[] = [
  ...['start-member', 'start-others', 'start-added', 'save-data', 'set-aside', 'start-empty'],
  ...['save-survivors', 'last-resort', 'remove-force-flag', 'end-forced-start', 'restore-backup'],
  ...['raise-quota', 'auto-compact', 'advertise-url', 'save-volumes', 'renew-certificate'],
  ...['upgrade', 'upgrade-minor', 'return-version', 'downgrade', 'change-flags', 'prepare-removal'],
  ...['snapshot-v2', 'raise-quota-instead'],
];

export function hasHostSteps(steps: readonly Step[]): boolean {
  return steps.some(({ id }) => HOST_STEPS.includes(id));
}

export interface LastResort {
  save: Message;
  force: Message;
  /** It comes before any member is added, because a restart with the temporary setting would drop that member. */
  unforce: Message;
  /** null if `force` restores all members. */
  rejoin: Message | null;
}

/** Returns the texts that recover from a lost quorum. `survivor` is given if only one member has any data. */
export function describeLastResort(deployment: Deployment, survivor?: string): LastResort {
  const { managesMembers, stopAll, force, unforce, clear, join, start } = deployment;
  const save = joinMessages(planMessage('save-survivors'), ...stopAll);
  if (deployment === DEPLOYMENTS.bitnami) {
    return {
      save,
      force: joinMessages(
        planMessage('restore-release'),
        deploymentMessage('etcd.addHash'),
        ...force,
      ),
      unforce: joinMessages(planMessage('end-restore'), ...unforce),
      rejoin: null,
    };
  }
  const choice =
    survivor === undefined
      ? planMessage('force-new-cluster')
      : planMessage('force-survivor', { name: survivor });
  const rejoin = managesMembers ? [...join, ...start] : [planMessage('add-each')];
  return {
    save,
    force: joinMessages(choice, ...force),
    unforce: joinMessages(planMessage('end-last-resort'), ...unforce),
    rejoin:
      survivor === undefined
        ? joinMessages(planMessage('rejoin-others'), ...clear, ...rejoin)
        : null,
  };
}
