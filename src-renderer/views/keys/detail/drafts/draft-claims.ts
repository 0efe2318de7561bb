/** Tracks which drafts are open in which tab, so that a new tab restores only the drafts that no other tab has open. */
export interface DraftClaims {
  /** Claims these drafts, named by their keys in hex, and releases all others. */
  hold(names: ReadonlySet<string>): void;
  /** Returns the drafts that only other tabs have open. */
  elsewhere(): Promise<ReadonlySet<string>>;
}

/** Uses Web Locks, which the browser releases even if the tab crashes. */
export class BrowserDraftClaims implements DraftClaims {
  readonly #prefix: string;
  readonly #releases = new Map<string, () => void>();

  constructor(clusterId: string) {
    this.#prefix = `raftdeck.draft.${clusterId}.`;
  }

  hold(names: ReadonlySet<string>): void {
    for (const [name, release] of this.#releases) {
      if (names.has(name)) continue;
      release();
      this.#releases.delete(name);
    }
    for (const name of names) if (!this.#releases.has(name)) this.#claim(name);
  }

  async elsewhere(): Promise<ReadonlySet<string>> {
    const { held = [] } = (await this.#locks?.query().catch(() => null)) ?? {};
    const names = held.flatMap(({ name = '' }) =>
      name.startsWith(this.#prefix) ? [name.slice(this.#prefix.length)] : [],
    );
    return new Set(names.filter((name) => !this.#releases.has(name)));
  }

  /** Undefined in an insecure context, such as plain HTTP from another machine. */
  get #locks(): LockManager | undefined {
    return globalThis.navigator?.locks;
  }

  #claim(name: string): void {
    const isOver = new Promise<void>((resolve) => this.#releases.set(name, resolve));
    // The lock is shared because two tabs may edit the same key.
    this.#locks?.request(this.#prefix + name, { mode: 'shared' }, () => isOver).catch(() => {});
  }
}
