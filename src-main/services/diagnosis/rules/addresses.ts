/** Interprets the new connections to a cluster's addresses. Several rules and the collector share it. */
import type { AddressState } from '#contract/diagnosis/facts.ts';
import type {
  Address,
  MemberObservations,
  Observations,
  Responder,
  Visit,
} from './observations.ts';

/** Behind a load balancer each visit reaches one of the servers, so the earlier ones count for this long. */
const SHARED_MS = 60_000;
/** This many visits miss one of two servers behind a random balancer less than once in 100 times. */
export const SHARED_VISITS = 8;

/** A visit at which a server named its cluster. */
export interface ProbeResult extends Responder, Pick<Visit, 'startedAtMs' | 'endedAtMs'> {
  url: string;
}

/**
 * - newest: the last batch at each address.
 * - current: also the recent batches at an address that may be a load balancer.
 * - all: every visit that was kept.
 */
type Span = 'newest' | 'current' | 'all';

export function listProbeResults(addresses: readonly Address[], span: Span): ProbeResult[] {
  return addresses.flatMap(({ url, mayBeShared, visits }) => {
    const spanMs = span === 'current' && mayBeShared ? SHARED_MS : 0;
    const fromMs =
      span === 'all' ? Number.NEGATIVE_INFINITY : (visits.at(-1)?.startedAtMs ?? 0) - spanMs;
    return visits.flatMap(({ responder, startedAtMs, endedAtMs }) =>
      responder === null || startedAtMs < fromMs
        ? []
        : { ...responder, url, startedAtMs, endedAtMs },
    );
  });
}

/** Returns null for a result that belongs to no group. */
export type GroupKey = (result: ProbeResult) => string | null;

export const byCluster: GroupKey = ({ clusterId }) => clusterId;

/** A leadership never returns, because every election starts a term. */
export const byLeadership: GroupKey = ({ servesUnder }) =>
  servesUnder && `${servesUnder.leaderId} ${servesUnder.term}`;

export function groupsOf(
  results: readonly ProbeResult[],
  keyOf: GroupKey,
): Map<string, ProbeResult[]> {
  const groups = new Map<string, ProbeResult[]>();
  for (const result of results) {
    const key = keyOf(result);
    if (key !== null) groups.getOrInsert(key, []).push(result);
  }
  return groups;
}

/**
 * Returns the current groups that exist at the same time as another. Each of two such groups was seen after the other,
 * which rules out that one has replaced the other, as in an election or a restore.
 */
export function coexisting(addresses: readonly Address[], keyOf: GroupKey): ProbeResult[][] {
  const all = groupsOf(listProbeResults(addresses, 'all'), keyOf);
  const current = [...groupsOf(listProbeResults(addresses, 'current'), keyOf)];
  const follows = (later: string, earlier: string) =>
    all.get(later)?.some((b) => all.get(earlier)?.some((a) => a.endedAtMs < b.startedAtMs));
  return current
    .filter(([a]) => current.some(([b]) => a !== b && follows(a, b) && follows(b, a)))
    .map(([, group]) => group);
}

/** Returns each pair of visits between which the revision of one member ID fell. One server's never does. */
export function revisionDrops(addresses: readonly Address[]): [ProbeResult, ProbeResult][] {
  const serving = listProbeResults(addresses, 'current').filter(
    ({ servesUnder }) => servesUnder !== null,
  );
  return serving.flatMap((high) =>
    serving
      .filter((low) => low.memberId === high.memberId && high.endedAtMs < low.startedAtMs)
      .filter((low) => low.revision < high.revision)
      .map((low): [ProbeResult, ProbeResult] => [high, low]),
  );
}

/** Returns whether the visits suggest several clusters or leaders, so that more of them are needed. */
export function areDisputed(addresses: readonly Address[]): boolean {
  const current = listProbeResults(addresses, 'current');
  const isDivided = [byCluster, byLeadership].some((keyOf) => groupsOf(current, keyOf).size > 1);
  return isDivided || revisionDrops(addresses).length > 0;
}

/** Returns whether the last visits met several leaders, and the others do not show that they served at the same time. */
export function isSplitUnconfirmed(addresses: readonly Address[]): boolean {
  const leaderships = groupsOf(listProbeResults(addresses, 'newest'), byLeadership);
  return leaderships.size > 1 && coexisting(addresses, byLeadership).length < 2;
}

/** Returns the addresses that the connection relies on, without those that are only advertised. */
export function usedAddresses({ addresses, members }: Observations): Address[] {
  return addresses.filter(({ url, isGiven }) => isGiven || members.some((one) => one.url === url));
}

/** Returns the visits to an address since the member's reachability last changed. */
export function visitsAt(
  { addresses }: Observations,
  url: string,
  member?: MemberObservations,
): Visit[] {
  const visits = addresses.find((address) => address.url === url)?.visits ?? [];
  return visits.filter(({ startedAtMs }) => startedAtMs >= (member?.reachSinceMs ?? 0));
}

/** Returns what the last new connection to a member met; undefined if there has been none. */
export function stateAt(seen: Observations, member: MemberObservations): AddressState | undefined {
  return visitsAt(seen, member.url, member).at(-1)?.state;
}

/** Returns whether the visits come from at least two batches. */
export function isRepeated(visits: readonly Visit[]): boolean {
  return visits[0]?.startedAtMs !== visits.at(-1)?.startedAtMs;
}

/** Returns whether a member responded on its open connection after a visit, so that it was not simply down. */
export function respondedAfter(
  { probes }: MemberObservations,
  visit: Pick<Visit, 'endedAtMs'>,
): boolean {
  const probe = probes.at(-1);
  return probe?.hasResponded === true && probe.startedAtMs >= visit.endedAtMs;
}

export function unique<T>(items: readonly T[]): T[] {
  return [...new Set(items)];
}
