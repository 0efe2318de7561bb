/** The health sentence for a cluster whose nodes store their keys in one SQL database. */
import { can } from '../../../src-main/contract/clusters/capabilities.ts';
import { asSentence } from '../../api/errors.ts';
import { joinSentences } from '../../lib/format.ts';
import { isAlive, upNodes } from './overview-model.ts';
import { refusalOf, type Sentence, type SentenceContext, sinceWhen } from './sentence-context.ts';

/** Returns null if the general health sentence applies. */
export function databaseSentence(context: SentenceContext): Sentence | null {
  const { cluster, overview, w } = context;
  switch (cluster.health) {
    case 'healthy':
    case 'degraded':
      return overview.noLeaderSinceMs === null ? serving(context) : databaseDown(context, 'warn');
    case 'noDatabase':
      return databaseDown(context, 'danger');
    case 'stopped':
      return { tone: 'plain', lead: w('leadStopped'), rest: w('dbStopped') };
    case 'unreachable':
      return can(cluster, 'processes') && refusalOf(overview) === null ? allExited(context) : null;
    default:
      return null;
  }
}

function serving({ cluster, overview, w }: SentenceContext): Sentence {
  const { nodes, voting } = overview;
  const n = nodes.filter(({ role }) => role === 'serving').length;
  const rest = n === 1 && voting.unseen === 0 ? w('dbServesAlone') : w('dbServes');
  if (cluster.alarms.length > 0) {
    const isFull = cluster.alarms.includes('NOSPACE');
    return { tone: 'danger', lead: w(isFull ? 'leadFull' : 'leadDiffers'), rest };
  }
  const names = (isOut: (node: (typeof nodes)[0]) => boolean) => {
    const out = nodes.filter(isOut).map(({ name }) => name);
    return { n: out.length, nodes: out.join(', ') };
  };
  const unreachable = names(({ reach }) => reach === 'silent');
  if (unreachable.n > 0) {
    return { tone: 'warn', lead: w('leadSilent', unreachable), rest: w('dbOthersServe') };
  }
  const waiting = names(({ role }) => role === 'waiting');
  if (waiting.n > 0) {
    return { tone: 'warn', lead: w('dbLeadCutOff', waiting), rest: w('dbOthersServe') };
  }
  return { tone: 'plain', lead: w('leadHealthy'), rest };
}

function databaseDown(context: SentenceContext, tone: Sentence['tone']): Sentence {
  const { overview, w } = context;
  const up = w('dbWaiting', { up: upNodes(overview).length, n: overview.nodes.length });
  const since = overview.noLeaderSinceMs === null ? '' : w('dbSince', sinceWhen(context));
  return { tone, lead: w('dbLeadSilent'), rest: joinSentences(since, up) };
}

/** Nodes exit when the database rejects them, so this sentence shows the exit reason. */
function allExited({ overview, w }: SentenceContext): Sentence {
  const last = overview.nodes.find((node) => !isAlive(node) && node.process?.lastExit != null);
  const exit = last?.process?.lastExit ?? '';
  return { tone: 'danger', lead: w('dbLeadEnded'), rest: asSentence(exit) };
}
