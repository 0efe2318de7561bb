import type { Logger } from '#base/logger.ts';
import type { HeadTracker } from './head-tracker.ts';
import { bumpRevision, compareHistory, type Lineage } from './lineage.ts';
import { type ClusterIdentity, findSchema, openSchema, useSchema } from './schema.ts';
import type { Session } from './session.ts';
import { durabilityWarnings } from './session-settings.ts';
import { isSharded, ONE_CONNECTION_PER_WORKER, shardIfDue } from './sharded/convert.ts';

/** The state that a node passes to its replacement after a reset. */
export interface Handover extends Lineage {
  schema: string;
}

/** Checks each new connection before its first use: it must lead to the same tables, cluster and history as earlier ones. */
export class Admission {
  readonly #tracker: HeadTracker;
  readonly #logger: Logger;
  readonly #previous: Handover | undefined;
  readonly #warned = new Set<string>();
  #schema: string | undefined;
  #identity: ClusterIdentity | undefined;
  #instance = '';
  #isSharded = false;

  constructor(tracker: HeadTracker, logger: Logger, previous: Handover | undefined) {
    this.#tracker = tracker;
    this.#logger = logger;
    this.#previous = previous;
    this.#schema = previous?.schema;
  }

  /** Valid once the database is open. */
  get isSharded(): boolean {
    return this.#isSharded;
  }

  /** Undefined until the database is open. */
  get handover(): Handover | undefined {
    if (this.#identity === undefined || this.#schema === undefined) return undefined;
    const { head } = this.#tracker;
    return { ...this.#identity, schema: this.#schema, instance: this.#instance, head };
  }

  async admit(session: Session): Promise<void> {
    this.#schema ??= await findSchema(session);
    await useSchema(session, this.#schema);
    const [warnings] = await Promise.all([
      durabilityWarnings(session),
      this.verify(session),
      session.run(ONE_CONNECTION_PER_WORKER),
    ]);
    this.warnOnce(warnings);
  }

  warnOnce(warnings: readonly string[]): void {
    for (const warning of warnings) {
      if (!this.#warned.has(warning)) this.#logger.warn(warning);
      this.#warned.add(warning);
    }
  }

  /** Opens the tables. If the predecessor has seen commits that are gone, the revision is advanced first. */
  async open(session: Session, shouldShard: boolean): Promise<ClusterIdentity> {
    const previous = this.#previous;
    if (previous !== undefined && (await compareHistory(session, previous)).mismatch) {
      const revision = await bumpRevision(
        session,
        previous.head.revision,
        await isSharded(session),
      );
      if (revision !== undefined) {
        this.#logger.warn('advanced the revision and compacted all earlier ones', { revision });
      }
    }
    const identity = await openSchema(session);
    this.#isSharded = await shardIfDue(session, shouldShard, this.#logger);
    this.#identity = identity;
    return identity;
  }

  /** Resets the node and throws unless the database has everything that the node has seen. */
  async verify(session: Session): Promise<void> {
    const known = this.handover;
    if (known === undefined) return;
    const { instance, table, isSharded: isNow, mismatch } = await compareHistory(session, known);
    if (mismatch !== undefined) throw this.#tracker.reset(mismatch.reason, mismatch.cause);
    if (isNow !== this.#isSharded)
      throw this.#tracker.reset('the format of the tables has changed', 'replaced');
    this.#instance = instance;
    this.#tracker.acceptTable(table);
  }
}
