import { termAt } from '#common/raft-log.ts';
import type { SimCluster } from './cluster.ts';

const ENTRIES = 64;

/** Checks that the Raft view never shows two different entries as committed at one index, on any member at any time. */
export class ShownLogs {
  readonly #committed = new Map<number, string>();

  observe(cluster: SimCluster): void {
    for (const { name, node } of cluster.running()) {
      const tail = node?.inspectLog(ENTRIES, true);
      if (tail === undefined) continue;
      for (const { index, action, key } of tail.entries) {
        if (index > tail.commit) break;
        const shown = `term ${termAt(tail, index)}, action ${action}, key ${key.toString('hex')}`;
        const earlier = this.#committed.get(index) ?? shown;
        this.#committed.set(index, earlier);
        if (shown === earlier) continue;
        const detail = `entry ${index} is ${shown}, but it was ${earlier}`;
        cluster.recorder.violation('entries shown as committed are equal', name, detail);
      }
    }
  }
}
