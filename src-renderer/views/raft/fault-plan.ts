// Converts between the fault lab's choices and the per-node fault settings of `faults.set`.
import type { CallInput } from '#contract/calls.ts';
import type { FaultsView, RaftMemberView } from '#contract/raft/raft.ts';

export const FAULT_KINDS = [
  'isolate',
  'cutBoth',
  'cutOut',
  'delay',
  'loss',
  'slowDisk',
  'fullDisk',
  'brokenDisk',
  'pause',
  'kill',
  'restart',
] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/** Faults that the supervisor applies to a process. The node simulates all other faults itself. */
export type ProcessKind = 'pause' | 'kill' | 'restart';

export interface FaultRequest {
  kind: FaultKind;
  node: string;
  /** The other end of the link, for network faults. */
  peer: string;
  /** A delay in milliseconds, or a loss rate per 1,000 messages. */
  amount: number;
  durationMs: number | null;
}

export type NodeFaults = CallInput<'faults.set'>['nodes'][number];
type Link = FaultsView['links'][number];

export function isLinkKind(kind: FaultKind): boolean {
  return kind === 'cutBoth' || kind === 'cutOut' || kind === 'delay' || kind === 'loss';
}

export function isProcessKind(kind: FaultKind): kind is ProcessKind {
  return kind === 'pause' || kind === 'kill' || kind === 'restart';
}

/** Returns the default and maximum amount, or null if this fault has no amount. */
export function amountOf(kind: FaultKind): { start: number; max: number } | null {
  if (kind === 'delay') return { start: 200, max: 60_000 };
  if (kind === 'loss') return { start: 100, max: 1_000 };
  if (kind === 'slowDisk') return { start: 200, max: 60_000 };
  return null;
}

/** Returns the per-node settings of one fault, for `faults.set` to add or remove. */
export function planOf(
  members: readonly RaftMemberView[],
  { kind, node, peer, amount }: FaultRequest | ActiveFault,
): NodeFaults[] {
  const link = (fault: Partial<Link>) => [{ node, links: [{ peer, ...fault }] }];
  const own = (faults: Partial<NodeFaults>) => [{ node, links: [], ...faults }];
  switch (kind) {
    case 'isolate':
    case 'cutBoth': {
      const others = members.filter(({ name }) =>
        kind === 'isolate' ? name !== node : name === peer,
      );
      const cut = (name: string) => ({ peer: name, cutOutgoing: true, cutIncoming: true });
      // A link is cut at both ends, so that it stays cut if one member restarts.
      const ends = others.filter(({ faults }) => faults !== null);
      return [
        { node, links: others.map(({ name }) => cut(name)) },
        ...ends.map(({ name }) => ({ node: name, links: [cut(node)] })),
      ];
    }
    case 'cutOut':
      return link({ cutOutgoing: true });
    case 'cutIn':
      return link({ cutIncoming: true });
    case 'delay':
      return link({ delayMs: amount });
    case 'loss':
      return link({ lossPerMille: amount });
    case 'slowDisk':
      return own({ disk: { syncDelayMs: amount } });
    case 'fullDisk':
      return own({ disk: { error: 'full' } });
    case 'brokenDisk':
      return own({ disk: { error: 'broken' } });
    case 'slowResponses':
      return own({ responseDelayMs: amount });
    default:
      return [];
  }
}

/** One active fault. A link that is cut at both ends is listed once. */
export interface ActiveFault {
  id: string;
  kind:
    | 'cutBoth'
    | 'cutOut'
    | 'cutIn'
    | 'delay'
    | 'loss'
    | 'slowDisk'
    | 'fullDisk'
    | 'brokenDisk'
    | 'slowResponses'
    | 'paused'
    /** The process is not running. */
    | 'down';
  node: string;
  peer: string;
  amount: number;
  endsAtMs: number | null;
}

export type FaultedMember = Pick<RaftMemberView, 'name' | 'faults' | 'process'>;

export function activeFaults({ members }: { members: readonly FaultedMember[] }): ActiveFault[] {
  const found = new Map<string, ActiveFault>();
  const add = (fault: Omit<ActiveFault, 'id'>) => {
    const ends =
      fault.kind === 'cutBoth' ? [fault.node, fault.peer].sort() : [fault.node, fault.peer];
    const id = `${fault.kind} ${ends.join(' ')}`;
    if (!found.has(id)) found.set(id, { id, ...fault });
  };
  for (const { name: node, faults, process } of members) {
    if (process === 'paused') add({ kind: 'paused', node, peer: '', amount: 0, endsAtMs: null });
    if (process === 'stopped' || process === 'crashed') {
      add({ kind: 'down', node, peer: '', amount: 0, endsAtMs: null });
    }
    if (faults === null) continue;
    const { ends = [], links, disk, responseDelayMs = 0 } = faults;
    const addAt = (
      peer: string,
      kind: ActiveFault['kind'],
      amount: number,
      ...fields: string[]
    ) => {
      const own = ends.filter((end) => end.peer === peer && fields.includes(end.field));
      const endsAtMs = own.length === 0 ? null : Math.min(...own.map(({ atMs }) => atMs));
      add({ kind, node, peer, amount, endsAtMs });
    };
    for (const { peer, cutOutgoing, cutIncoming, delayMs, lossPerMille } of links) {
      if (cutOutgoing && cutIncoming) addAt(peer, 'cutBoth', 0, 'cutOutgoing', 'cutIncoming');
      else if (cutOutgoing) addAt(peer, 'cutOut', 0, 'cutOutgoing');
      else if (cutIncoming) addAt(peer, 'cutIn', 0, 'cutIncoming');
      if (delayMs > 0) addAt(peer, 'delay', delayMs, 'delayMs');
      if (lossPerMille > 0) addAt(peer, 'loss', lossPerMille, 'lossPerMille');
    }
    if (disk.syncDelayMs > 0) addAt('', 'slowDisk', disk.syncDelayMs, 'syncDelayMs');
    if (responseDelayMs > 0) addAt('', 'slowResponses', responseDelayMs, 'responseDelayMs');
    if (disk.error === 'full') addAt('', 'fullDisk', 0, 'error');
    if (disk.error === 'broken') addAt('', 'brokenDisk', 0, 'error');
  }
  return [...found.values()];
}

/** Returns the members whose links are all cut. With two members, that is just one cut link. */
export function isolatedIn(members: readonly FaultedMember[]): string[] {
  const cuts = activeFaults({ members }).filter(({ kind }) => kind === 'cutBoth');
  const cutsOf = (name: string) => cuts.filter(({ node, peer }) => node === name || peer === name);
  return members
    .map(({ name }) => name)
    .filter((name) => members.length > 2 && cutsOf(name).length === members.length - 1);
}
