/** The actions available for a node, and their effect on the cluster. */
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import type { ClusterOverview, NodeView } from '../../../src-main/contract/overview/overview.ts';
import type { IconName } from '../../components/icons.ts';
import type { MenuItem } from '../../components/Menu.svelte';
import type { AppContext } from '../../lib/context.ts';
import { overviewMessages } from './messages.ts';
import { type NodeAction, type NodeActions, votersWithout } from './node-actions.svelte.ts';
import { recoveryAction } from './node-state.ts';
import { isAlive, isUp, type OverviewLookup } from './overview-model.ts';

const ICONS: Readonly<Record<NodeAction, IconName>> = {
  start: 'play',
  resume: 'play',
  pause: 'pause',
  restart: 'restart',
  stop: 'stop',
  kill: 'close',
};

const ACTION_LABELS = {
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

/** Returns the command palette entries for all nodes. */
export function nodeActions(overview: ClusterOverview, actions: NodeActions, w: OverviewLookup) {
  return overview.nodes.flatMap((node) =>
    possibleActions(node).map((action) => ({
      id: `${action}-${node.name}`,
      label: () => w(ACTION_LABELS[action], { node: node.name }),
      icon: ICONS[action],
      danger: action !== 'start' && action !== 'resume',
      run: () => actions.request(action, node.name, overview, true),
    })),
  );
}

export function nodeMenu(
  node: NodeView,
  overview: ClusterOverview,
  actions: NodeActions,
  app: AppContext,
): MenuItem[] {
  const w = app.i18n.messages(overviewMessages);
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
        refusal: actions.running.has(node.name) ? w('nodeBusy') : null,
        run: () => actions.request(action, node.name, overview),
      }),
    ),
  ];
}

/** Describes whether the cluster stays available without this node. Returns null if the node is not running. */
export function impactOfStopping(
  name: string,
  overview: ClusterOverview,
  { i18n }: AppContext,
): string | null {
  const node = overview.nodes.find((one) => one.name === name);
  if (node === undefined || !isAlive(node)) return null;
  const w = i18n.messages(overviewMessages);
  const { quorum } = overview.voting;
  if (votersWithout(name, overview) < quorum) {
    const isOnDatabase = can(overview.cluster, 'database');
    return w(isOnDatabase ? 'menuStopsLast' : 'menuStops', { node: name });
  }
  const others = overview.nodes.filter((other) => other !== node && isUp(other));
  const nodes = new Intl.ListFormat(i18n.language).format(others.map(({ name }) => name));
  return w('menuStaysAvailable', { n: others.length, nodes, node: name });
}
