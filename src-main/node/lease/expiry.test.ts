import { beforeEach, describe, expect, it } from 'vitest';
import type { Clock } from '#base/clock.ts';
import { seededRandom } from '#base/prng.ts';
import { LeaseClock, minimumTtlSeconds } from './expiry.ts';
import { DueHeap } from './heap.ts';
import type { LeaseView } from './types.ts';

let now = 0;
const clock: Clock = {
  nowMs: () => now,
  setTimer: () => {
    throw new Error('the lease clock sets no timers');
  },
};
const seconds = (n: number) => {
  now += n * 1_000;
};
const lease = (id: bigint, ttl: number, remainingTtl = 0): LeaseView => ({ id, ttl, remainingTtl });

let leases: LeaseClock;
beforeEach(() => {
  now = 1_000_000;
  leases = new LeaseClock(clock, 2);
});

describe('the minimum TTL', () => {
  it.each([
    [1_000, 2],
    [150, 1],
    [2_000, 3],
    [50_000, 75],
  ])('for an election timeout of %d ms is %d s', (electionTimeoutMs, ttl) => {
    expect(minimumTtlSeconds(electionTimeoutMs)).toBe(ttl);
  });
});

describe('lease expiry', () => {
  beforeEach(() => leases.promote([lease(1n, 10), lease(2n, 20)], 0));

  it('reports leases once their TTL has passed, longest expired first, up to the limit', () => {
    leases.granted(lease(3n, 5));
    leases.granted(lease(4n, 15));
    expect(leases.expired(10)).toEqual([]);
    seconds(9.999);
    expect(leases.expired(10)).toEqual([3n]);
    leases.revoked(3n);
    seconds(10.001);
    expect(leases.expired(2)).toEqual([1n, 4n]);
    expect(leases.expired(10)).toEqual([2n]);
  });

  it('reports a lease again after a delay until it is revoked', () => {
    seconds(10);
    expect(leases.expired(10)).toEqual([1n]);
    expect(leases.expired(10)).toEqual([]);
    seconds(3);
    expect(leases.expired(10)).toEqual([1n]);
    leases.revoked(1n);
    seconds(3);
    expect(leases.expired(10)).toEqual([]);
    expect(leases.timeToLive(1n)).toBeUndefined();
  });

  it('restarts the TTL on renewal, and does not renew an expired or unknown lease', () => {
    seconds(9);
    expect(leases.renew(1n)).toBe(10);
    seconds(9);
    expect(leases.expired(10)).toEqual([]);
    expect(leases.timeToLive(1n)).toEqual({ ttl: 1, grantedTtl: 10 });
    seconds(1);
    expect(leases.renew(1n)).toBeUndefined();
    expect(leases.timeToLive(1n)).toEqual({ ttl: 0, grantedTtl: 10 });
    expect(leases.renew(9n)).toBeUndefined();
  });

  it('raises a TTL below the minimum to the minimum', () => {
    leases.granted(lease(3n, 1));
    expect(leases.timeToLive(3n)).toEqual({ ttl: 2, grantedTtl: 2 });
  });
});

describe('an expired lease', () => {
  beforeEach(() => leases.promote([lease(1n, 10)], 0));
  const ended = (id: bigint): (() => boolean) => {
    let done = false;
    void leases.whenSettled(id).then(() => {
      done = true;
    });
    return () => done;
  };
  const settle = () => new Promise((resolve) => setImmediate(resolve));

  it('settles its waiters when it is revoked', async () => {
    expect(leases.isExpired(1n)).toBe(false);
    seconds(10);
    expect(leases.isExpired(1n)).toBe(true);
    const [first, second] = [ended(1n), ended(1n)];
    await settle();
    expect(first()).toBe(false);
    leases.revoked(1n);
    await settle();
    expect([first(), second(), leases.isExpired(1n)]).toEqual([true, true, false]);
    await leases.whenSettled(1n);
  });

  it('has a negative TTL until it is revoked', () => {
    seconds(13);
    expect(leases.timeToLive(1n)).toEqual({ ttl: -3, grantedTtl: 10 });
  });

  it('stays expired once reported, even if a pending renewal is then applied', () => {
    leases.promote([lease(1n, 10, 4)], 0);
    seconds(4);
    expect(leases.expired(1)).toEqual([1n]);
    leases.checkpointed(lease(1n, 10, 0));
    expect(leases.isExpired(1n)).toBe(true);
    expect(leases.renew(1n)).toBeUndefined();
    expect(leases.timeToLive(1n)).toEqual({ ttl: 0, grantedTtl: 10 });
    leases.granted(lease(1n, 10));
    expect(leases.renew(1n)).toBe(10);
  });

  it('is revived by a renewal that is applied before the expiry is reported', async () => {
    leases.promote([lease(1n, 10, 4)], 0);
    seconds(4);
    const done = ended(1n);
    leases.checkpointed(lease(1n, 10, 0));
    await settle();
    expect([done(), leases.isExpired(1n), leases.expired(1)]).toEqual([true, false, []]);
  });

  it('settles its waiters when the member loses leadership', async () => {
    seconds(10);
    const done = ended(1n);
    leases.demote();
    await settle();
    expect(done()).toBe(true);
  });
});

describe('leadership', () => {
  it('a non-leader does not renew, expire or report the TTL of leases', () => {
    leases.granted(lease(1n, 10));
    expect(leases.renew(1n)).toBeUndefined();
    leases.promote([lease(1n, 10)], 0);
    leases.demote();
    seconds(60);
    expect(leases.expired(10)).toEqual([]);
    expect(leases.timeToLive(1n)).toBeUndefined();
  });

  it('a new leader grants the remaining TTL plus the election time', () => {
    leases.promote([lease(1n, 100), lease(2n, 100, 30)], 1_500);
    expect(leases.timeToLive(1n)).toEqual({ ttl: 101, grantedTtl: 100 });
    expect(leases.timeToLive(2n)).toEqual({ ttl: 31, grantedTtl: 100 });
    expect(leases.renew(2n)).toBe(100);
  });
});

describe('checkpoints', () => {
  beforeEach(() => leases.promote([lease(1n, 300), lease(2n, 1_000), lease(3n, 2_000)], 0));

  it('are due every five minutes for leases that last longer', () => {
    expect(leases.checkpointsDue(10)).toEqual([]);
    seconds(300);
    expect(leases.checkpointsDue(1)).toEqual([{ ID: 2n, remainingTTL: 700 }]);
    expect(leases.checkpointsDue(10)).toEqual([{ ID: 3n, remainingTTL: 1_700 }]);
    expect(leases.checkpointsDue(10)).toEqual([]);
    leases.checkpointed(lease(2n, 1_000, 700));
    seconds(300);
    expect(leases.checkpointsDue(10)).toContainEqual({ ID: 2n, remainingTTL: 400 });
  });

  it('are reset immediately by a renewal', () => {
    seconds(300);
    leases.checkpointsDue(10);
    leases.checkpointed(lease(2n, 1_000, 700));
    leases.renew(2n);
    expect(leases.checkpointsDue(10)).toEqual([{ ID: 2n, remainingTTL: 0 }]);
    leases.checkpointed(lease(2n, 1_000, 0));
    leases.renew(2n);
    expect(leases.checkpointsDue(10)).toEqual([]);
  });

  it('are reset if they are applied after a renewal', () => {
    seconds(300);
    expect(leases.checkpointsDue(1)).toEqual([{ ID: 2n, remainingTTL: 700 }]);
    leases.renew(2n);
    leases.checkpointed(lease(2n, 1_000, 700));
    expect(leases.isCheckpointed(2n)).toBe(true);
    expect(leases.checkpointsDue(10)).toContainEqual({ ID: 2n, remainingTTL: 0 });
  });

  it('count from when they are proposed, because a renewal may overtake them', () => {
    seconds(300);
    expect(leases.isCheckpointed(2n)).toBe(false);
    expect(leases.checkpointsDue(1)).toEqual([{ ID: 2n, remainingTTL: 700 }]);
    expect(leases.isCheckpointed(2n)).toBe(true);
    leases.checkpointed(lease(2n, 1_000, 0));
    expect(leases.isCheckpointed(2n)).toBe(false);
  });

  it('restore the full TTL on a new leader if they are a reset, but never shorten it', () => {
    leases.promote([lease(2n, 1_000, 400)], 0);
    seconds(10);
    leases.checkpointed(lease(2n, 1_000, 0));
    expect(leases.timeToLive(2n)).toEqual({ ttl: 1_000, grantedTtl: 1_000 });
    leases.checkpointed(lease(2n, 1_000, 300));
    expect(leases.timeToLive(2n)).toEqual({ ttl: 1_000, grantedTtl: 1_000 });
    leases.checkpointed(lease(9n, 1_000, 300));
  });

  it('are not due for a revoked or expired lease', () => {
    leases.revoked(2n);
    seconds(2_000);
    expect(leases.checkpointsDue(10)).toEqual([]);
  });
});

it('the heap returns the earliest item after random reschedules and removals', () => {
  const random = seededRandom(11);
  const heap = new DueHeap<{ dueMs: number; heapIndex: number }>();
  const items = Array.from({ length: 200 }, () => ({ dueMs: 0, heapIndex: -1 }));
  const inside = new Set<(typeof items)[number]>();
  for (let step = 0; step < 5_000; step++) {
    const item = items[random.below(items.length)] as (typeof items)[number];
    if (random.below(3) > 0) {
      heap.schedule(item, random.below(1_000));
      inside.add(item);
    } else {
      heap.remove(item);
      inside.delete(item);
    }
    expect(heap.size).toBe(inside.size);
    const first = Math.min(...[...inside].map(({ dueMs }) => dueMs));
    expect(heap.peek()?.dueMs ?? Number.POSITIVE_INFINITY).toBe(first);
  }
});

describe('pausing lease expiry', () => {
  let resumedAtMs: number | undefined;
  beforeEach(() => {
    resumedAtMs = Number.NEGATIVE_INFINITY;
    leases = new LeaseClock(clock, 2, () => resumedAtMs ?? now);
    leases.promote([lease(1n, 10), lease(2n, 400)], 0);
  });

  it('keeps every lease renewable, also under a new leader', () => {
    resumedAtMs = undefined;
    seconds(600);
    expect(leases.renew(1n)).toBe(10);
    expect(leases.checkpointsDue(10)).toEqual([]);
    expect(leases.expired(10)).toEqual([]);
    leases.promote([lease(1n, 10), lease(2n, 400, 3)], 0);
    seconds(600);
    expect(leases.expired(10)).toEqual([]);
    expect(leases.timeToLive(2n)).toEqual({ ttl: 400, grantedTtl: 400 });
  });

  it.each([9.9, 600])('gives a lease its full TTL when it ends after %d s', (length) => {
    seconds(length);
    resumedAtMs = now;
    seconds(9.9);
    expect(leases.expired(10)).toEqual([]);
    seconds(0.2);
    expect(leases.expired(10)).toEqual([1n]);
  });

  it('does not revive a lease whose revocation may be in the log', () => {
    seconds(10);
    expect(leases.expired(10)).toEqual([1n]);
    resumedAtMs = undefined;
    expect(leases.renew(1n)).toBeUndefined();
  });
});
