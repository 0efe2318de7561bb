import type { Clock } from '#base/clock.ts';
import { numberOf } from './columns.ts';
import type { Connections } from './connections.ts';
import type { Deadlines, Expiring } from './deadlines.ts';
import { isLost } from './errors.ts';

const RETRY_MS = 50;

interface Renewal extends Expiring {
  id: bigint;
  isOver: boolean;
  renewed(ttl: number): void;
}

export interface TimeToLive {
  ttl: number;
  grantedTtl: number;
}

/** Renews leases and reads their TTLs, by the database's clock. Grants and revocations go through the writer. */
export class Leases {
  readonly #connections: Connections;
  readonly #deadlines: Deadlines;
  readonly #clock: Clock;
  #waiting: Renewal[] = [];
  #isRenewing = false;

  constructor(connections: Connections, deadlines: Deadlines, clock: Clock) {
    this.#connections = connections;
    this.#deadlines = deadlines;
    this.#clock = clock;
  }

  /** Returns the granted TTL in seconds, or 0 if the lease does not exist. For an expired lease, it waits until the keys are deleted. */
  renew(id: bigint): Promise<number> {
    return new Promise((resolve, reject) => {
      const renewal = {
        id,
        isOver: false,
        renewed: (ttl: number) => {
          end();
          resolve(ttl);
        },
        fail: (error: unknown) => {
          end();
          reject(error);
        },
      };
      const end = () => {
        renewal.isOver = true;
        this.#deadlines.remove(deadline);
      };
      const deadline = this.#deadlines.add(renewal);
      this.#enqueue(renewal);
    });
  }

  async timeToLive(id: bigint): Promise<TimeToLive | undefined> {
    // Matches the sweeper: after an outage, every lease gets its full TTL again.
    const text =
      "SELECT ceil(extract(epoch FROM greatest(expires, since + ttl * interval '1 second') - now())), " +
      'ttl, ending::int::int8 FROM lease, sweep WHERE id = $1';
    const statement = { name: 'lease', text, values: [id] };
    const [row] = await this.#connections.runWithRetry(statement, this.#clock);
    if (row === undefined) return undefined;
    // As in etcd, an expired lease exists until it is revoked, and its TTL becomes negative.
    const left = numberOf(row[0]);
    return { ttl: numberOf(row[2]) === 1 ? Math.min(0, left) : left, grantedTtl: numberOf(row[1]) };
  }

  #enqueue(renewal: Renewal): void {
    this.#waiting.push(renewal);
    if (!this.#isRenewing) void this.#renewAll();
  }

  /** Renewals that arrive while a statement is in flight share the next statement. */
  async #renewAll(): Promise<void> {
    this.#isRenewing = true;
    while (this.#waiting.length > 0) {
      const batch = this.#waiting.filter(({ isOver }) => !isOver);
      this.#waiting = [];
      try {
        const ttls = await this.#update(batch.map(({ id }) => id));
        const ending = await this.#existing(
          batch.map(({ id }) => id).filter((id) => !ttls.has(id)),
        );
        for (const one of batch) {
          if (ending.has(one.id)) this.#clock.setTimer(RETRY_MS, () => this.#enqueue(one));
          else one.renewed(ttls.get(one.id) ?? 0);
        }
      } catch (error) {
        if (isLost(error)) {
          this.#waiting.unshift(...batch);
          await new Promise<void>((resolve) => this.#clock.setTimer(RETRY_MS, resolve));
        } else for (const { fail } of batch) fail(error);
      }
    }
    this.#isRenewing = false;
  }

  async #existing(ids: bigint[]): Promise<Set<bigint>> {
    if (ids.length === 0) return new Set();
    const text = 'SELECT id FROM lease WHERE id = ANY($1::int8[])';
    const rows = await this.#connections.run({ text, values: [ids] });
    return new Set(rows.map(([id]) => BigInt(id ?? 0)));
  }

  async #update(ids: bigint[]): Promise<Map<bigint, number>> {
    const rows = await this.#connections.run({
      name: 'renew',
      // Every node locks the rows in ID order, which prevents deadlocks.
      text:
        'WITH due AS (SELECT id FROM lease WHERE id = ANY($1::int8[]) AND NOT ending ORDER BY id FOR UPDATE) ' +
        "UPDATE lease SET expires = now() + ttl * interval '1 second' FROM due " +
        'WHERE lease.id = due.id RETURNING lease.id, ttl',
      values: [ids],
    });
    return new Map(rows.map(([id, ttl]) => [BigInt(id ?? 0), numberOf(ttl)]));
  }
}
