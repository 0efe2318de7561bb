/** The buttons with which the Overview takes the steps of a plan. */
import { isCommand, optionValues, type StepButton } from '#components/plan/plan-steps.ts';
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { Step } from '#contract/diagnosis/steps.ts';
import type { MemberRow } from '#contract/members/members.ts';
import type { AppContext } from '#lib/context.ts';
import { forceMessages } from '../force-messages.ts';
import type { ChangeKind, MembersModel } from '../members/members-model.svelte.ts';
import { overviewMessages } from '../messages.ts';
import type { NodeActions } from '../node-actions.svelte.ts';
import type { CheckRun } from './check-run.svelte.ts';
import { findingsMessages } from './messages.ts';

export interface StepContext {
  app: Pick<AppContext, 'i18n' | 'navigate' | 'editConnection'>;
  cluster: Pick<ClusterSummary, 'id' | 'kind'>;
  actions: NodeActions;
  checkRun: CheckRun;
  members: MembersModel;
  /** False if this user may not change the membership, or if nobody can at the moment. */
  canChangeMembers: boolean;
  /** The user lacks the root role. */
  isRestricted?: boolean;
  /** Opens the dialog that forces a new cluster. Null if no node could continue alone. */
  onforce: (() => void) | null;
}

/** The steps that are taken in the settings of a connection. */
const CONNECTION_STEPS = ['add-metrics', 'drop-address', 'reach-all', 'renew-client'];

/** Returns no button for a step that the app cannot take now, so that its command is shown instead. */
export function buttonsOf(step: Step, context: StepContext): StepButton[] {
  const { app, cluster, actions, checkRun, onforce } = context;
  const w = app.i18n.messages(findingsMessages);
  const view = app.i18n.messages(overviewMessages);
  const { command, members } = step;
  if (step.action === 'removeMember' || isCommand(command, 'members')) {
    return membershipButtons(step, context);
  }
  if (step.id === 'recover-local' && onforce !== null) {
    return [{ id: 'force', label: app.i18n.messages(forceMessages)('offer'), run: onforce }];
  }
  if (CONNECTION_STEPS.includes(step.id) && cluster.kind === 'remote') {
    const field = step.id === 'add-metrics' ? 'metrics' : undefined;
    const label = field === undefined ? view('editConnection') : w('addMetrics');
    return [{ id: 'editConnection', label, run: () => app.editConnection(cluster.id, field) }];
  }
  const { action } = step;
  const isBusy = checkRun.running !== null;
  switch (action) {
    case 'start':
    case 'resume':
      return members.map((node) => ({
        id: `${action}-${node}`,
        label: view(action === 'start' ? 'doStart' : 'doResume', { node }),
        isBusy: actions.running.has(node),
        run: () => void actions.run(action, node),
      }));
    case 'openLogs':
      if (members.length === 0) {
        return [{ id: action, label: view('openLogs'), run: () => app.navigate('logs') }];
      }
      return members.map((member) => ({
        id: `${action}-${member}`,
        label: w('openLogOf', { member }),
        run: () => app.navigate('logs', { node: member }),
      }));
    case 'openStorage':
      return [{ id: action, label: w('openStorage'), run: () => app.navigate('storage') }];
    case 'openLeases':
      return [{ id: action, label: w('openLeases'), run: () => app.navigate('leases') }];
    case 'compareData':
      if (context.isRestricted) return [];
      return [
        { id: action, label: w('compareData'), isBusy, run: () => void checkRun.start('compare') },
      ];
    case null:
      if (!isCommand(command, 'doctor')) return [];
      return [{ id: 'runAll', label: w('runAll'), isBusy, run: () => void checkRun.start('all') }];
  }
}

/** Each button opens the dialog of a change, which checks the quorum. */
function membershipButtons({ command, members: names }: Step, context: StepContext): StepButton[] {
  const { app, members, canChangeMembers } = context;
  if (!canChangeMembers) return [];
  const w = app.i18n.messages(findingsMessages);
  const opens = (kind: ChangeKind, row: MemberRow | null, id: string, label: string) => ({
    id,
    label,
    run: () => void members.propose(kind, row),
  });
  if (isCommand(command, 'members add')) {
    // The command has the member's former peer URLs, which the user would have to type into the dialog.
    const hasUrls = optionValues(command, '--peer-urls').length > 0;
    return hasUrls ? [] : [opens('add', null, 'addMember', w('addMember'))];
  }
  // The command has the new peer URLs.
  if (isCommand(command, 'members update')) return [];
  // The command's argument also identifies a member that has no name yet.
  const targets = command === null ? names : command.args.slice(2, 3);
  const rows = (members.table?.members ?? []).filter(({ id, name, peerUrls }) =>
    [id, name, ...peerUrls].some((label) => targets.includes(label)),
  );
  return rows.flatMap((row) => {
    const member = row.name || row.id;
    if (isCommand(command, 'members promote')) {
      // The member that the learner replaces has the same peer URL.
      if (!row.isLearner) return [];
      return opens('promote', row, `promoteMember-${member}`, w('promoteMember', { member }));
    }
    return isCommand(command, 'members move-leader')
      ? opens('move', row, `moveLeader-${member}`, w('moveLeader', { member }))
      : opens('remove', row, `removeMember-${member}`, w('removeMember', { member }));
  });
}
