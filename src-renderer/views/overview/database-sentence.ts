/** The health sentence for a cluster whose nodes store their keys in one SQL database. */
import { asSentence } from '../../api/errors.ts';
import { joinSentences } from '../../lib/format.ts';
import { isAlive, upNodes } from './overview-model.ts';
import { refusalOf, type Saying, type Sentence, sinceWhen } from './saying.ts';

/** Returns null if the general health sentence applies. */
export function databaseSentence(saying: Saying): Sentence | null {
  const { cluster, overview, w } = saying;
  switch (cluster.health) {
    case 'healthy':
    case 'degraded':
      return overview.noLeaderSinceMs === null ? serving(saying) : silent(saying, 'warn');
    case 'noDatabase':
      return silent(saying, 'danger');
    case 'stopped':
      return { tone: 'plain', lead: w('leadStopped'), rest: w('dbStopped') };
    case 'unreachable':
      return cluster.kind === 'local' && refusalOf(overview) === null ? ended(saying) : null;
    default:
      return null;
  }
}

function serving({ cluster, overview, w }: Saying): Sentence {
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
  const gone = names(({ reach }) => reach === 'silent');
  if (gone.n > 0) {
    return { tone: 'warn', lead: w('leadSilent', gone), rest: w('dbOthersServe') };
  }
  const waiting = names(({ role }) => role === 'waiting');
  if (waiting.n > 0) {
    return { tone: 'warn', lead: w('dbLeadCutOff', waiting), rest: w('dbOthersServe') };
  }
  return { tone: 'plain', lead: w('leadHealthy'), rest };
}

function silent(saying: Saying, tone: Sentence['tone']): Sentence {
  const { overview, w } = saying;
  const up = w('dbWaiting', { up: upNodes(overview).length, n: overview.nodes.length });
  const since = overview.noLeaderSinceMs === null ? '' : w('dbSince', sinceWhen(saying));
  return { tone, lead: w('dbLeadSilent'), rest: joinSentences(since, up) };
}

/** Nodes exit when the database rejects them, so this sentence shows the exit reason. */
function ended({ overview, w }: Saying): Sentence {
  const last = overview.nodes.find((node) => !isAlive(node) && node.process?.lastExit != null);
  const exit = last?.process?.lastExit ?? '';
  return { tone: 'danger', lead: w('dbLeadEnded'), rest: asSentence(exit) };
}
