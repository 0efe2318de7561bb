interface Request<Item, Result> {
  item: Item;
  deliver: (result: Result) => void;
}

/**
 * Combines the requests of a list's visible rows into calls. Only one call is in flight, so rows that scroll past
 * meanwhile are never sent.
 */
export class RowRequests<Item, Result> {
  readonly #send: (items: Item[]) => Promise<Result[]>;
  readonly #fallback: (item: Item) => Result;
  readonly #maxItems: number;
  readonly #waiting = new Set<Request<Item, Result>>();
  #isSending = false;

  /** `fallback` gives the result of an item whose call has failed. */
  constructor(
    send: (items: Item[]) => Promise<Result[]>,
    fallback: (item: Item) => Result,
    maxItems = Number.POSITIVE_INFINITY,
  ) {
    this.#send = send;
    this.#fallback = fallback;
    this.#maxItems = maxItems;
  }

  /** Returns a function that withdraws the request. */
  add(item: Item, deliver: (result: Result) => void): () => void {
    const request = { item, deliver };
    this.#waiting.add(request);
    if (!this.#isSending) void this.#sendAll();
    return () => {
      this.#waiting.delete(request);
      request.deliver = () => {};
    };
  }

  async #sendAll(): Promise<void> {
    this.#isSending = true;
    // The other rows of this frame join the call meanwhile.
    await Promise.resolve();
    while (this.#waiting.size > 0) {
      const requests = [...this.#waiting].slice(0, this.#maxItems);
      for (const request of requests) this.#waiting.delete(request);
      const results = await this.#send(requests.map(({ item }) => item)).catch(() => []);
      for (const [i, { item, deliver }] of requests.entries()) {
        deliver(results[i] ?? this.#fallback(item));
      }
    }
    this.#isSending = false;
  }
}
