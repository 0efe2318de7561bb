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

/** Edits a copy of the active faults, because `faults.set` replaces all faults of a member. */
class FaultEdit {
  readonly #members: readonly RaftMemberView[];
  readonly #changed = new Map<string, NodeFaults>();

  constructor(members: readonly RaftMemberView[]) {
    this.#members = members;
  }

  of(name: string): NodeFaults {
    return this.#changed.getOrInsertComputed(name, () => {
      const { faults } = this.#members.find((member) => member.name === name) ?? { faults: null };
      return {
        node: name,
        links: structuredClone(faults?.links ?? []),
        disk: { ...(faults?.disk ?? { syncDelayMs: 0, error: 'none' as const }) },
        ...(faults?.responseDelayMs && { responseDelayMs: faults.responseDelayMs }),
      };
    });
  }

  link(name: string, peer: string, fault: Partial<Link>): void {
    const { links } = this.of(name);
    const at = links.findIndex((one) => one.peer === peer);
    if (at < 0) links.push({ peer, ...fault });
    else links[at] = { ...(links[at] as Link), ...fault };
  }

  /** Cuts or restores the link at both ends, so that it stays cut if one member restarts. */
  both(name: string, peer: string, isCut: boolean): void {
    const supportsFaults = this.#members.some((one) => one.name === peer && one.faults !== null);
    this.link(name, peer, { cutOutgoing: isCut, cutIncoming: isCut });
    if (supportsFaults) this.link(peer, name, { cutOutgoing: isCut, cutIncoming: isCut });
  }

  disk(name: string, change: NodeFaults['disk']): void {
    const node = this.of(name);
    node.disk = { ...node.disk, ...change };
  }

  plan(): NodeFaults[] {
    return [...this.#changed.values()];
  }
}

/** Returns the per-node settings that add this fault to the active ones. */
export function planOf(members: readonly RaftMemberView[], request: FaultRequest): NodeFaults[] {
  const edit = new FaultEdit(members);
  const { kind, node, peer, amount } = request;
  if (kind === 'isolate') {
    for (const { name } of members) if (name !== node) edit.both(node, name, true);
  } else if (kind === 'cutBoth') edit.both(node, peer, true);
  else if (kind === 'cutOut') edit.link(node, peer, { cutOutgoing: true });
  else if (kind === 'delay') edit.link(node, peer, { delayMs: amount });
  else if (kind === 'loss') edit.link(node, peer, { lossPerMille: amount });
  else if (kind === 'slowDisk') edit.disk(node, { syncDelayMs: amount });
  else if (kind === 'fullDisk') edit.disk(node, { error: 'full' });
  else if (kind === 'brokenDisk') edit.disk(node, { error: 'broken' });
  return edit.plan();
}

/** Returns the per-node settings that remove this fault and keep the others. */
export function planWithout(members: readonly RaftMemberView[], fault: ActiveFault): NodeFaults[] {
  const edit = new FaultEdit(members);
  const { kind, node, peer } = fault;
  if (kind === 'cutBoth') edit.both(node, peer, false);
  else if (kind === 'cutOut') edit.link(node, peer, { cutOutgoing: false });
  else if (kind === 'cutIn') edit.link(node, peer, { cutIncoming: false });
  else if (kind === 'delay') edit.link(node, peer, { delayMs: 0 });
  else if (kind === 'loss') edit.link(node, peer, { lossPerMille: 0 });
  else if (kind === 'slowDisk') edit.disk(node, { syncDelayMs: 0 });
  else if (kind === 'slowResponses') edit.of(node).responseDelayMs = 0;
  else if (kind === 'fullDisk' || kind === 'brokenDisk') edit.disk(node, { error: 'none' });
  return edit.plan();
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
    const { endsAtMs, links, disk, responseDelayMs = 0 } = faults;
    for (const { peer, cutOutgoing, cutIncoming, delayMs, lossPerMille } of links) {
      const cut = { node, peer, amount: 0, endsAtMs };
      if (cutOutgoing && cutIncoming) add({ kind: 'cutBoth', ...cut });
      else if (cutOutgoing) add({ kind: 'cutOut', ...cut });
      else if (cutIncoming) add({ kind: 'cutIn', ...cut });
      if (delayMs > 0) add({ kind: 'delay', node, peer, amount: delayMs, endsAtMs });
      if (lossPerMille > 0) add({ kind: 'loss', node, peer, amount: lossPerMille, endsAtMs });
    }
    const own = { node, peer: '', endsAtMs };
    if (disk.syncDelayMs > 0) add({ kind: 'slowDisk', ...own, amount: disk.syncDelayMs });
    if (responseDelayMs > 0) add({ kind: 'slowResponses', ...own, amount: responseDelayMs });
    if (disk.error === 'full') add({ kind: 'fullDisk', ...own, amount: 0 });
    if (disk.error === 'broken') add({ kind: 'brokenDisk', ...own, amount: 0 });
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
