import { type Hold, isCommand } from '#base/lease-ledger.ts';

/** Further leases are not tracked, so their clients get no long TTL. Unrenewed leases may take half of the limit. */
const MAX_HOLDS = 10_000;

/** This node's holds. Those of closed connections are kept as the evidence that their programs have exited. */
export class Holds {
  /** By peer, and then by lease. */
  readonly #open = new Map<string, Map<string, Hold>>();
  readonly #ended = new Map<string, Hold>();
  /** The time of each hold's latest request, and its key in `#ended` or `#open`. */
  readonly #all = new Map<Hold, { usedAtMs: number; key: string }>();

  get size(): number {
    return this.#all.size;
  }

  all(): Hold[] {
    return [...this.#all.keys()];
  }

  /** Returns the holds of each open connection. */
  byPeer(): [peer: string, holds: Hold[]][] {
    return [...this.#open].map(([peer, holds]) => [peer, [...holds.values()]]);
  }

  usedAtMs(hold: Hold): number {
    return this.#all.get(hold)?.usedAtMs ?? 0;
  }

  /** Notes a grant or renewal. Returns undefined if there are too many holds. */
  use(peer: string, id: string, ttl: number, isGrant: boolean, nowMs: number): Hold | undefined {
    let hold = this.#open.get(peer)?.get(id);
    if (hold !== undefined && isGrant) this.delete(hold);
    if (hold === undefined || isGrant) {
      if (this.size >= (isGrant ? MAX_HOLDS / 2 : MAX_HOLDS)) return undefined;
      hold = { id, ttl, sinceMs: nowMs, isGranter: isGrant, isRenewed: false };
      this.#open.getOrInsertComputed(peer, () => new Map()).set(id, hold);
    }
    hold.isRenewed ||= !isGrant;
    this.#all.set(hold, { usedAtMs: nowMs, key: peer });
    return hold;
  }

  /** Returns false if the connection held no lease. */
  end(peer: string, isClosedByClient: boolean, nowMs: number): boolean {
    const holds = this.#open.get(peer);
    this.#open.delete(peer);
    for (const hold of holds?.values() ?? []) {
      Object.assign(hold, { endedAtMs: nowMs, isClosedByClient });
      this.addEnded(hold, this.usedAtMs(hold));
    }
    return holds !== undefined;
  }

  /** A client that connects for each renewal leaves only its latest hold. */
  addEnded(hold: Hold, usedAtMs: number): void {
    const { id, client, sinceMs, endedAtMs = sinceMs, process, isGranter, extendedAtMs } = hold;
    const isProgram = hold.isClosedByClient && !isCommand(hold);
    const isDistinct = isProgram || isGranter || extendedAtMs !== undefined;
    const key = `${id} ${process?.pid} ${client} ${isDistinct ? `${sinceMs}-${endedAtMs}` : ''}`;
    const replaced = this.#ended.get(key);
    if (replaced !== undefined) this.#all.delete(replaced);
    this.#ended.set(key, hold);
    this.#all.set(hold, { usedAtMs, key });
  }

  delete(hold: Hold): void {
    const key = this.#all.get(hold)?.key;
    if (key === undefined) return;
    this.#all.delete(hold);
    if (this.#ended.delete(key)) return;
    const ofPeer = this.#open.get(key);
    ofPeer?.delete(hold.id);
    if (ofPeer?.size === 0) this.#open.delete(key);
  }
}
