import { areDisputed, isSplitUnconfirmed, SHARED_VISITS } from '../rules/addresses.ts';
import type { Address, ClusterSnapshot, Visit } from '../rules/observations.ts';
import { LagMeter } from './lag-meter.ts';
import { type VisitSources, visit } from './visit.ts';

/** The time between visits to an address: after a change, while a problem lasts, and otherwise. */
const INTERVAL_MS = { confirming: 1_000, problem: 15_000, usual: 10 * 60_000 } as const;
/** A problem is confirmed by this many visits in quick succession. */
const CONFIRMING_BATCHES = 3;
/** Two connections at the same time reach different servers behind a round-robin balancer. */
const SHARED_BATCH_SIZE = 2;
const SHARED_BATCHES = SHARED_VISITS / SHARED_BATCH_SIZE;
const MAX_LAG_SHARE = 0.75;

interface Entry {
  visits: Visit[];
  /** What the polls showed at the last visit. */
  situation: string;
  /** The number of batches since the situation changed. */
  batches: number;
}

/** Keeps the recent new connections to each address, and decides when the next is worth its cost. */
export class VisitHistory {
  readonly #sources: VisitSources;
  /** By URL. */
  readonly #entries = new Map<string, Entry>();

  constructor(sources: VisitSources) {
    this.#sources = sources;
  }

  /** Returns the given addresses, those of the members, and those that the responding members advertise. */
  of(cluster: ClusterSnapshot): Address[] {
    const { isLocal, isOnDatabase, givenUrls, members } = cluster;
    if (isLocal || isOnDatabase) return [];
    const ofMembers = members.flatMap(({ reach, url, advertisedUrls }) => {
      if (reach === 'unseen') return [];
      return reach === 'silent' ? [url] : [url, ...advertisedUrls];
    });
    return [...new Set([...givenUrls, ...ofMembers])].map((url) => {
      const isGiven = givenUrls.includes(url);
      const isDedicated = advertisersOf(url, cluster) === 1 && members.length > 1;
      const visits = this.#entries.get(url)?.visits ?? [];
      return { url, isGiven, mayBeShared: !isDedicated, visits };
    });
  }

  /** Makes every address due. */
  expire(): void {
    for (const entry of this.#entries.values()) entry.batches = 0;
  }

  /** Returns the addresses to visit now. `hasTimedOut` reports whether the last scrape of an address did. */
  due(cluster: ClusterSnapshot, isFull: boolean, hasTimedOut: (url: string) => boolean): Address[] {
    const addresses = this.of(cluster);
    const isDisputed = areDisputed(addresses);
    // Frequent visits to one side displace the earlier ones, which the last visit to the other side has to follow.
    const isUnconfirmed = isSplitUnconfirmed(addresses);
    const nowMs = this.#sources.access.clock.nowMs();
    return addresses.filter(({ url, isGiven, mayBeShared, visits }) => {
      const situation = JSON.stringify([situationAt(url, cluster), hasTimedOut(url)]);
      const entry = this.#entries.getOrInsertComputed(url, () => ({
        visits,
        situation,
        batches: 0,
      }));
      if (entry.situation !== situation) Object.assign(entry, { situation, batches: 0 });
      const last = visits.at(-1);
      if (last === undefined) return true;
      const sinceMs = nowMs - last.endedAtMs;
      const isOpen = isDisputed || last.state !== 'responds';
      const isBalancerInQuestion =
        (isFull && isGiven && mayBeShared) || advertisersOf(url, cluster) > 1;
      if (isBalancerInQuestion && entry.batches < SHARED_BATCHES && last.state === 'responds')
        return true;
      if (isUnconfirmed || entry.batches < (isOpen ? CONFIRMING_BATCHES : 1))
        return sinceMs >= INTERVAL_MS.confirming;
      const isUsed = isGiven || cluster.members.some((member) => member.url === url);
      return sinceMs >= INTERVAL_MS[isOpen && isUsed ? 'problem' : 'usual'];
    });
  }

  async visit({ url, mayBeShared }: Address, signal: AbortSignal): Promise<void> {
    const { clock } = this.#sources.access;
    const entry = this.#entries.get(url);
    if (entry === undefined) return;
    const { situation } = entry;
    const startedAtMs = clock.nowMs();
    const lag = new LagMeter(clock);
    const size = mayBeShared ? SHARED_BATCH_SIZE : 1;
    let lagMs = 0;
    const results = await Promise.all(
      Array.from({ length: size }, () => visit(url, this.#sources, signal)),
    ).finally(() => {
      lagMs = lag.stop();
    });
    // A timeout says nothing about the server if this process hardly ran meanwhile.
    const hasTimedOut = results.some(({ state }) => state === 'waiting' || state === 'silent');
    if (hasTimedOut && lagMs > MAX_LAG_SHARE * (clock.nowMs() - startedAtMs)) return;
    if (entry.situation === situation) entry.batches += 1;
    const batch = results.map((result) => ({ ...result, startedAtMs, endedAtMs: clock.nowMs() }));
    entry.visits = [...entry.visits, ...batch].slice(-SHARED_VISITS);
  }
}

function advertisersOf(url: string, { members }: ClusterSnapshot): number {
  return members.filter(({ advertisedUrls }) => advertisedUrls.includes(url)).length;
}

/** Returns the results of the polls whose change makes the visits to an address outdated. */
function situationAt(url: string, { members, strayUrls, leader }: ClusterSnapshot): unknown {
  const own = members.filter((member) => member.url === url || member.advertisedUrls.includes(url));
  const states = own.map(({ reach, isSlow, status }) => [reach, isSlow, status?.leaderId]);
  return [states, strayUrls.includes(url), leader];
}
