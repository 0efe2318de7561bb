/** The actions available for a node. */

import type { IconName } from '#components/icons.ts';
import type { MenuItem } from '#components/overlays/Menu.svelte';
import type { ClusterOverview, NodeView } from '#contract/overview/overview.ts';
import type { AppContext } from '#lib/context.ts';
import { overviewMessages } from './messages.ts';
import type { NodeAction, NodeActions } from './node-actions.svelte.ts';
import { recoveryAction } from './node-state.ts';
import type { OverviewLookup } from './overview-model.ts';

const ICONS: Readonly<Record<NodeAction, IconName>> = {
  start: 'play',
  resume: 'play',
  pause: 'pause',
  restart: 'restart',
  stop: 'stop',
  kill: 'close',
};

export const ACTION_LABELS = {
  start: 'doStart',
  resume: 'doResume',
  pause: 'doPause',
  restart: 'doRestart',
  stop: 'doStop',
  kill: 'doKill',
} as const;

function possibleActions(node: NodeView): readonly NodeAction[] {
  const back = recoveryAction(node);
  if (back === 'resume') return ['resume', 'kill'];
  return back === 'start' ? ['start'] : ['pause', 'restart', 'stop', 'kill'];
}

/** A read-only cluster rejects these actions. */
function takesOffline(action: NodeAction): boolean {
  return action !== 'start' && action !== 'resume';
}

/** Returns the command palette entries for all nodes. */
export function nodeActions(
  overview: ClusterOverview,
  actions: NodeActions,
  w: OverviewLookup,
  isReadOnly: boolean,
) {
  return overview.nodes.flatMap((node) =>
    possibleActions(node)
      .filter((action) => !isReadOnly || !takesOffline(action))
      .map((action) => ({
        id: `${action}-${node.name}`,
        label: () => w(ACTION_LABELS[action], { node: node.name }),
        icon: ICONS[action],
        danger: takesOffline(action),
        run: () => void actions.request(action, node.name, true),
      })),
  );
}

export function nodeMenu(
  node: NodeView,
  actions: NodeActions,
  app: AppContext,
  isReadOnly: boolean,
): MenuItem[] {
  const w = app.i18n.messages(overviewMessages);
  const refusalOf = (action: NodeAction): string | null => {
    if (isReadOnly && takesOffline(action)) return app.i18n.t('cluster.readOnlyWhy');
    return actions.running.has(node.name) ? w('nodeBusy') : null;
  };
  return [
    {
      id: 'logs',
      label: w('openLogs'),
      icon: 'log',
      run: () => app.navigate('logs', { node: node.name }),
    },
    ...possibleActions(node).map(
      (action, index): MenuItem => ({
        id: action,
        label: w(action),
        icon: ICONS[action],
        danger: action === 'kill',
        separated: index === 0,
        refusal: refusalOf(action),
        run: () => void actions.request(action, node.name),
      }),
    ),
  ];
}
