/** Turns the next steps of findings into buttons where the app can take them, and into commands otherwise. */
import type { ClusterSummary } from '#contract/clusters/summary.ts';
import type { Finding } from '#contract/diagnosis/findings.ts';
import { inShell, type ShellText } from '#lib/code/command.ts';
import { etcdctl } from '#lib/code/etcdctl.ts';
import type { AppContext } from '#lib/context.ts';
import type { MembersModel } from '../members/members-model.svelte.ts';
import { overviewMessages } from '../messages.ts';
import type { NodeActions } from '../node-actions.svelte.ts';
import type { CheckRun } from './check-run.svelte.ts';
import { findingsMessages } from './messages.ts';

export interface StepButton {
  id: string;
  label: string;
  isBusy?: boolean;
  run(): void;
}

export interface StepContext {
  app: Pick<AppContext, 'i18n' | 'navigate'>;
  cluster: ClusterSummary;
  actions: NodeActions;
  checkRun: CheckRun;
  members: MembersModel;
  /** False if this user may not change the membership, or if nobody can at the moment. */
  canChangeMembers: boolean;
}

export interface Steps {
  buttons: StepButton[];
  commands: ShellText[];
}

export function stepsOf(findings: readonly Finding[], context: StepContext): Steps {
  const buttons = new Map<string, StepButton>();
  const commands = new Map<string, ShellText>();
  for (const finding of findings) {
    const button = buttonOf(finding, context);
    const { command } = finding.nextStep;
    if (button !== null) buttons.set(button.id, button);
    else if (command !== null) commands.set(command.join(' '), commandOf(command, context.cluster));
  }
  return { buttons: [...buttons.values()], commands: [...commands.values()] };
}

function commandOf(words: readonly string[], cluster: ClusterSummary): ShellText {
  return words[0] === 'etcdctl' ? etcdctl(cluster, ...words.slice(1)) : inShell({ words });
}

function buttonOf({ member, nextStep }: Finding, context: StepContext): StepButton | null {
  const { app, actions, checkRun, members } = context;
  const w = app.i18n.messages(findingsMessages);
  const view = app.i18n.messages(overviewMessages);
  const { action } = nextStep;
  switch (action) {
    case 'start':
    case 'resume':
      if (member === null) return null;
      return {
        id: `${action}-${member}`,
        label: view(action === 'start' ? 'doStart' : 'doResume', { node: member }),
        isBusy: actions.running.has(member),
        run: () => void actions.run(action, member),
      };
    case 'openLogs':
      if (member === null) {
        return { id: action, label: view('openLogs'), run: () => app.navigate('logs') };
      }
      return {
        id: `${action}-${member}`,
        label: w('openLogOf', { member }),
        run: () => app.navigate('logs', { node: member }),
      };
    case 'openStorage':
      return { id: action, label: w('openStorage'), run: () => app.navigate('storage') };
    case 'openLeases':
      return { id: action, label: w('openLeases'), run: () => app.navigate('leases') };
    case 'compareData':
      return {
        id: action,
        label: w('compareData'),
        isBusy: checkRun.running !== null,
        run: () => void checkRun.start('compare'),
      };
    case 'removeMember': {
      const row = members.table?.members.find(({ id, name }) => member === (name || id));
      if (row === undefined || !context.canChangeMembers) return null;
      return {
        id: `${action}-${member}`,
        label: w('removeMember', { member: row.name || row.id }),
        run: () => void members.propose('remove', row),
      };
    }
    case null:
      return null;
  }
}
