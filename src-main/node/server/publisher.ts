import type { Clock } from '#base/clock.ts';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { InternalRequestBody, StateMachine } from '../apply/types.ts';
import type { Proposer } from './group/proposals.ts';

/** The pause between attempts to publish. */
const RETRY_MS = 200;

export interface PublisherDeps {
  memberId: bigint;
  name: string;
  clientUrls: string[];
  state: StateMachine;
  clock: Clock;
  logger: Logger;
  propose(request: InternalRequestBody, proposer: Proposer): Promise<unknown>;
}

/** Publishes this member's name and client URLs to the cluster, retrying until they are in the state. */
export class Publisher {
  readonly #deps: PublisherDeps;
  #stopped = false;

  constructor(deps: PublisherDeps) {
    this.#deps = deps;
  }

  /** Publishes immediately, and checks again after `caughtUp`, because the log may hold other URLs than the state on disk. */
  async run(caughtUp: Promise<void>): Promise<void> {
    await Promise.all([this.#publish(), caughtUp]);
    await this.#publish();
  }

  async #publish(): Promise<void> {
    const { memberId, name, clientUrls, clock, logger, propose } = this.#deps;
    // A joining member publishes before it has the state, so the entry may reach it inside the snapshot.
    const proposer: Proposer = { aborted: false, isInState: () => this.#isKnown() };
    while (!this.#stopped && !this.#isKnown()) {
      try {
        await propose({ $case: 'publish', value: { memberId, name, clientUrls } }, proposer);
      } catch (error) {
        logger.debug('not published yet', { reason: errorMessage(error) });
      }
      if (!this.#isKnown()) await new Promise<void>((resolve) => clock.setTimer(RETRY_MS, resolve));
    }
  }

  stop(): void {
    this.#stopped = true;
  }

  #isKnown(): boolean {
    const { memberId, name, clientUrls, state } = this.#deps;
    const self = state.members().find(({ ID }) => ID === memberId);
    return self?.name === name && self.clientURLs.join() === clientUrls.join();
  }
}
