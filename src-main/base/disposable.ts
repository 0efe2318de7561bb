/** Something that holds a resource until it is disposed. Disposing twice is harmless. */
export interface Disposable {
  dispose(): void;
}

/** Prepares a resource for a `using` declaration, which disposes of it when the block ends. */
export function scoped<T extends Disposable>(resource: T): T & globalThis.Disposable {
  return Object.assign(resource, { [Symbol.dispose]: () => resource.dispose() });
}

/** Returns one disposable that disposes of the given ones, in their order. */
export function combined(...items: (Disposable | null)[]): Disposable {
  return {
    dispose: () => {
      for (const item of items) item?.dispose();
    },
  };
}

/** Collects disposables and disposes of them in reverse order. */
export class DisposableStore implements Disposable {
  #items: Disposable[] = [];
  #disposed = false;

  add<T extends Disposable>(item: T): T {
    if (this.#disposed) item.dispose();
    else this.#items.push(item);
    return item;
  }

  dispose(): void {
    this.#disposed = true;
    for (const item of this.#items.splice(0).reverse()) item.dispose();
  }
}
