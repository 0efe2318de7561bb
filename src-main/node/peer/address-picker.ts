import type { PeerAddress, PeerEndpoint } from './types.ts';

/** Chooses where to dial one member: at its registered address, and after a failure wherever else it may listen. */
export class AddressPicker {
  #registered: PeerAddress;
  #announced: PeerEndpoint | undefined;
  #current: PeerAddress;

  constructor(registered: PeerAddress) {
    this.#registered = registered;
    this.#current = registered;
  }

  /** The address of the connection, or of the next attempt. */
  get current(): PeerAddress {
    return this.#current;
  }

  /** Updates the registered address. Returns true if the member has moved away from the current one. */
  register(address: PeerAddress): boolean {
    const hasMoved = !isSame(address, this.#registered) && !isSame(address, this.#current);
    this.#registered = address;
    if (hasMoved) this.#current = address;
    return hasMoved;
  }

  /** Sets the endpoint from the member's own hello, which is the only correct one if this member missed a URL change. */
  announce(endpoint: PeerEndpoint | undefined): void {
    this.#announced = endpoint;
  }

  /** Rotates to the next distinct endpoint, unless the current address has changed since this one was dialled. */
  failed(address: PeerAddress): void {
    if (address !== this.#current) return;
    const known = [this.#registered, ...(this.#registered.alternatives ?? [])];
    if (this.#announced !== undefined) known.push(this.#announced);
    const indexOf = (endpoint: PeerEndpoint): number =>
      known.findIndex((one) => isSame(one, endpoint));
    const next = known.find((one) => indexOf(one) > indexOf(address)) ?? this.#registered;
    this.#current = { ...next, id: address.id };
  }
}

function isSame(a: PeerEndpoint, b: PeerEndpoint): boolean {
  return a.host === b.host && a.port === b.port && (a.secure ?? false) === (b.secure ?? false);
}
