import { Call } from '#api/call.svelte.ts';
import { ClusterModel } from '#api/cluster-model.ts';
import type { EndedLease } from '#contract/leases/ended.ts';
import { leaseIdMatcher } from '#contract/leases/lease-id.ts';
import { displayBytes } from '#lib/bytes.ts';
import { wordSpans } from '#lib/text/search-words.ts';

/** The leases that were seen to end, newest first. */
export class EndedModel extends ClusterModel {
  /** Null until the first response. */
  leases = $state.raw<readonly EndedLease[] | null>(null);
  readonly call = new Call();
  /** A lease has ended or been granted since the last reading. */
  isOutdated = true;

  /** Reads the list if it is outdated, or at the user's request. */
  async refresh(isRequested = false): Promise<void> {
    if (!this.isOutdated && !isRequested) return;
    this.isOutdated = false;
    const result = await this.call[isRequested ? 'read' : 'poll']((signal) =>
      this.client.call('leases.ended', { clusterId: this.clusterId }, { signal }),
    );
    if (result.ok) this.leases = result.value;
    else this.isOutdated = true;
  }

  /** Returns the leases that have every word in one of their keys or in their ID. */
  search(words: readonly string[]): readonly EndedLease[] {
    return words.reduce((leases, word) => {
      const matchesId = leaseIdMatcher(word);
      const hasWord = (key: Uint8Array) => wordSpans(displayBytes(key), [word], 0).length > 0;
      return leases.filter(({ id, keys }) => matchesId(id) || keys.some(({ key }) => hasWord(key)));
    }, this.leases ?? []);
  }
}
