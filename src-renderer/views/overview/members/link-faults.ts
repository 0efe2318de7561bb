/** Finds what is wrong with the link between two members, from the diagnosis and from the injected faults. */
import type { NodeView } from '#contract/overview/overview.ts';
import type { FaultsView, NodeFaults } from '#contract/raft/raft.ts';

export interface LinkFaults {
  /** `forward` drops the messages from the first member to the second, and `backward` the others. */
  cut: 'none' | 'both' | 'forward' | 'backward';
  delayMs: number;
  lossPerMille: number;
}

type Link = FaultsView['links'][number];

export function linkFaults(a: NodeView, b: NodeView, injected: readonly NodeFaults[]): LinkFaults {
  const linkOf = (from: NodeView, to: NodeView): Link | undefined =>
    injected
      .find(({ node }) => node === from.name)
      ?.faults.links.find(({ peer }) => peer === to.name);
  const [ab, ba] = [linkOf(a, b), linkOf(b, a)];
  const isObserved = a.cutFrom.includes(b.name) || b.cutFrom.includes(a.name);
  const isForward = Boolean(ab?.cutOutgoing || ba?.cutIncoming);
  const isBackward = Boolean(ba?.cutOutgoing || ab?.cutIncoming);
  // The diagnosis cannot see the direction of a cut.
  let cut: LinkFaults['cut'] = isForward || isObserved ? 'both' : 'none';
  if (isForward !== isBackward) cut = isForward ? 'forward' : 'backward';
  return {
    cut,
    delayMs: Math.max(ab?.delayMs ?? 0, ba?.delayMs ?? 0),
    lossPerMille: Math.max(ab?.lossPerMille ?? 0, ba?.lossPerMille ?? 0),
  };
}
