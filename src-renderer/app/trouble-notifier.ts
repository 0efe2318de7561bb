import type { ClusterSummary } from '../../src-main/contract/clusters/summary.ts';
import { notificationPermission, notify } from '../lib/notifications.ts';

export interface Trouble {
  /** quorum: nothing can be written, be it that a database is away. */
  kind: 'quorum' | 'crash';
  cluster: ClusterSummary;
  /** Of a crash. */
  node: string;
}

/** What is new and bad in the list of clusters since the last one. */
export function troubleIn(
  before: readonly ClusterSummary[],
  now: readonly ClusterSummary[],
): Trouble[] {
  const known = new Map(before.map((cluster) => [cluster.id, cluster]));
  return now.flatMap((cluster) => {
    // What was wrong before anybody looked is shown in the page, and no news.
    const last = known.get(cluster.id);
    if (last === undefined) return [];
    const found: Trouble[] = [];
    if (isStuck(cluster) && !isStuck(last)) {
      found.push({ kind: 'quorum', cluster, node: '' });
    }
    const crash = cluster.lastCrash;
    if (crash !== undefined && crash.atMs > (last.lastCrash?.atMs ?? 0)) {
      found.push({ kind: 'crash', cluster, node: crash.node });
    }
    return found;
  });
}

function isStuck({ health }: ClusterSummary): boolean {
  return health === 'noQuorum' || health === 'noDatabase';
}

export interface TroubleMessages {
  title(trouble: Trouble): string;
  body(trouble: Trouble): string;
}

/** Tells trouble by the system's notifications: the page may be behind others, or in the tray. */
export class TroubleNotifier {
  readonly #words: TroubleMessages;
  readonly #onclick: (trouble: Trouble) => void;
  #last: readonly ClusterSummary[] = [];

  constructor(words: TroubleMessages, onclick: (trouble: Trouble) => void) {
    this.#words = words;
    this.#onclick = onclick;
  }

  /** Takes every list, also while notifications are off: news is the difference from the one before. */
  look(list: readonly ClusterSummary[], isOn: boolean): void {
    const troubles = troubleIn(this.#last, list);
    this.#last = list;
    if (!isOn || notificationPermission() !== 'granted') return;
    for (const trouble of troubles) {
      const text = { title: this.#words.title(trouble), body: this.#words.body(trouble) };
      // Several pages of one app notify once.
      const tag = `raftdeck-${trouble.kind}-${trouble.cluster.id}-${trouble.node}`;
      notify({ ...text, tag }, () => this.#onclick(trouble));
    }
  }
}
