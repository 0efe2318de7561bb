import { type LinkSpeed, SlowLink } from '#remote/testing/slow-link.ts';

export const NO_DELAY: Readonly<LinkSpeed> = {
  roundTripMs: 0,
  bitsPerSecond: Number.POSITIVE_INFINITY,
};

/** A group of slow links on the loopback interface, which all have the same speed. */
export class Relays {
  readonly #speed: LinkSpeed = { ...NO_DELAY };
  readonly #links: SlowLink[] = [];

  /** Also applies to open connections. */
  setSpeed(speed: Partial<LinkSpeed>): void {
    Object.assign(this.#speed, NO_DELAY, speed);
  }

  /** Returns a port that leads to the given one. */
  async open(port: number): Promise<number> {
    const link = await SlowLink.open(this.#speed);
    this.#links.push(link);
    link.leadsTo(`http://127.0.0.1:${port}`);
    return Number(new URL(link.url).port);
  }

  /** The bytes that have crossed the links in both directions. */
  get deliveredBytes(): number {
    return this.#links.reduce((sum, { deliveredBytes: { there, back } }) => sum + there + back, 0);
  }

  close(): void {
    for (const link of this.#links) link.close();
  }
}
