import type { RaftView } from '#contract/raft/raft.ts';
import { type Outlook, outlookOf } from './fault-outlook.ts';
import type { FaultRequest } from './fault-plan.ts';
import type { RaftTranslate } from './messages.ts';

/** Describes the expected effects of a fault before it is injected. */
export function consequences(view: RaftView, request: FaultRequest, w: RaftTranslate): string[] {
  const outlook = outlookOf(view, request);
  const { writes, connected, voters, keepsLeader, through } = outlook;
  if (writes === 'fail') {
    return [w('conNoQuorum', { n: connected, total: voters, quorum: view.quorum })];
  }
  const texts = [effectOf(view, request, outlook, w)];
  for (const passage of ['fail', 'restarts', 'uncertain', 'slow'] as const) {
    const nodes = [...through.keys()].filter((name) => through.get(name) === passage);
    if (nodes.length > 0) texts.push(w(`through_${passage}`, { nodes: nodes.join(', ') }));
  }
  if (writes === 'uncertain') return [...texts, w('conUncertain')];
  if (view.leader !== null && !keepsLeader) texts.push(w('conElection', { leader: view.leader }));
  return writes === 'interrupted' ? [...texts, w('conInterrupted')] : texts;
}

function effectOf(
  view: RaftView,
  request: FaultRequest,
  outlook: Outlook,
  w: RaftTranslate,
): string {
  const { kind, node, peer, amount } = request;
  const isLeader = node === view.leader;
  switch (kind) {
    case 'isolate':
      if (outlook.voters === 1 && isLeader) return w('conIsolateAlone', { node });
      return w(isLeader ? 'conIsolateLeader' : 'conIsolateFollower', { node });
    case 'cutBoth':
      return w('conCutBoth', { node, peer });
    case 'cutOut':
      return w(isLeader ? 'conCutFromLeader' : 'conCut', { node, peer });
    case 'delay':
      return w('conDelay', { node, peer, ms: amount });
    case 'loss':
      return w('conLoss', { node, peer, amount });
    case 'slowDisk':
      return w('conSlowDisk', { node, ms: amount });
    case 'fullDisk':
      return w('conFullDisk', { node });
    case 'brokenDisk':
      return w('conBrokenDisk', { node });
    case 'pause':
      return w('conPause', { node });
    case 'kill':
      return w(isLeader ? 'conKillLeader' : 'conKill', { node });
    case 'restart':
      return w('conRestart', { node });
  }
}
