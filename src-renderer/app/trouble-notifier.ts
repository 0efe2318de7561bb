import type { ClusterSummary } from '#contract/clusters/summary.ts';
import { notificationPermission, notify } from '#lib/notifications.ts';

export interface Trouble {
  /** `quorum` includes an unavailable database. `finding` is any other new critical finding. */
  kind: 'quorum' | 'crash' | 'finding';
  cluster: ClusterSummary;
  /** The node that crashed. Empty for other kinds. */
  node: string;
}

/** Returns the problems that have appeared between two cluster lists. */
export function troubleIn(
  before: readonly ClusterSummary[],
  now: readonly ClusterSummary[],
): Trouble[] {
  const known = new Map(before.map((cluster) => [cluster.id, cluster]));
  return now.flatMap((cluster) => {
    // A problem that existed at startup is visible in the UI and needs no notification.
    const last = known.get(cluster.id);
    if (last === undefined) return [];
    // Tests break their clusters on purpose.
    if (cluster.kind === 'test') return [];
    const found: Trouble[] = [];
    if (isStuck(cluster) && !isStuck(last)) {
      found.push({ kind: 'quorum', cluster, node: '' });
    }
    if (hasNewCritical(last, cluster)) found.push({ kind: 'finding', cluster, node: '' });
    const crash = cluster.lastCrash;
    if (crash !== undefined && crash.atMs > (last.lastCrash?.atMs ?? 0)) {
      found.push({ kind: 'crash', cluster, node: crash.node });
    }
    return found;
  });
}

function hasNewCritical(last: ClusterSummary, now: ClusterSummary): boolean {
  // The first checks report problems that already existed. A lost quorum has its own notification.
  if (last.health === 'starting' || isStuck(last) || now.health !== 'degraded') return false;
  const known = criticalFindings(last);
  return criticalFindings(now).some((key) => !known.includes(key));
}

function criticalFindings({ findings = [] }: ClusterSummary): string[] {
  return findings
    .filter(({ severity }) => severity === 'critical')
    .map(({ id, member }) => `${id} ${member}`);
}

function isStuck({ health }: ClusterSummary): boolean {
  return health === 'noQuorum' || health === 'noDatabase';
}

export interface TroubleMessages {
  title(trouble: Trouble): string;
  body(trouble: Trouble): string;
}

/** Reports problems through system notifications, because the window may be covered or in the tray. */
export class TroubleNotifier {
  readonly #messages: TroubleMessages;
  readonly #onclick: (trouble: Trouble) => void;
  #last: readonly ClusterSummary[] = [];

  constructor(messages: TroubleMessages, onclick: (trouble: Trouble) => void) {
    this.#messages = messages;
    this.#onclick = onclick;
  }

  /**
   * Must receive every list, even while notifications are disabled, because it compares each with the previous list.
   */
  update(list: readonly ClusterSummary[], isOn: boolean): void {
    const troubles = troubleIn(this.#last, list);
    this.#last = list;
    if (!isOn || notificationPermission() !== 'granted') return;
    for (const trouble of troubles) {
      const text = { title: this.#messages.title(trouble), body: this.#messages.body(trouble) };
      // The tag merges the notifications from several windows.
      const tag = `raftdeck-${trouble.kind}-${trouble.cluster.id}-${trouble.node}`;
      notify({ ...text, tag }, () => this.#onclick(trouble));
    }
  }
}
