import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { DEFAULT_STOP_DEADLINE_MS } from '#supervisor/node-supervisor.ts';
import { TestCluster, type TestMember } from '../support/cluster.ts';
import { inFull } from '../support/full.ts';

let cluster: TestCluster;
afterEach(() => cluster.dispose());

/** Writes sequentially through one member until stopped. */
class Putter {
  puts = 0;
  longestMs = 0;
  readonly failures: unknown[] = [];
  #running = true;
  readonly #done: Promise<void>;

  constructor(member: TestMember, label: string) {
    this.#done = this.#run(member, label);
  }

  async stop(): Promise<void> {
    this.#running = false;
    await this.#done;
  }

  async #run(member: TestMember, label: string): Promise<void> {
    while (this.#running) {
      const started = performance.now();
      try {
        await member.client.put(`/${label}/${this.puts}`, 'value');
        this.puts++;
      } catch (error) {
        this.failures.push(error);
      }
      this.longestMs = Math.max(this.longestMs, performance.now() - started);
    }
  }
}

test(
  'a leader transfers leadership on SIGTERM, and no write through the other members fails',
  inFull,
  async () => {
    // The timeout is long enough that an election cannot be mistaken for a leadership transfer, even on a busy machine.
    const electionMs = 10_000;
    const flags = ['--election-timeout', String(electionMs)];
    cluster = await TestCluster.start({ count: 3, fastElections: true, flags });
    for (let round = 0; round < 2; round++) {
      const leader = await cluster.leader();
      const others = cluster.others(leader);
      const putters = others.flatMap((one) =>
        ['a', 'b', 'c'].map((name) => new Putter(one, `${round}/${one.name}${name}`)),
      );
      const watch = leader.client.watch({ key: 'anything' }, () => {});
      await until('puts flow', () => putters.every(({ puts }) => puts > 20) || undefined);

      const asked = performance.now();
      const exit = leader.kill('SIGTERM');
      const successor = await cluster.leader(others);
      const electedMs = performance.now() - asked;
      expect(await exit).toMatchObject({ code: 0, signal: null });
      const stoppedMs = performance.now() - asked;
      const seen = putters.map(({ puts }) => puts);
      await until('puts resume', () => putters.every((p, i) => p.puts > (seen[i] ?? 0) + 20));
      await Promise.all(putters.map((putter) => putter.stop()));
      watch.cancel();

      expect(successor).not.toBe(leader);
      expect(Math.max(electedMs, stoppedMs)).toBeLessThan(electionMs);
      for (const { failures, longestMs } of putters) {
        expect(failures).toEqual([]);
        expect(longestMs).toBeLessThan(electionMs);
      }
      await leader.start();
      // The member must rejoin, or the next leadership transfer has no target.
      await until('the restarted member catches up', async () => {
        const key = `/${round}/${others[0]?.name}a/1`;
        const response = await leader.client.get(key).catch(() => undefined);
        return response?.kvs[0];
      });
    }
  },
);

test(
  'a follower stops within the deadline on SIGTERM, and its acknowledged writes are kept',
  inFull,
  async () => {
    cluster = await TestCluster.start({ count: 3, fastElections: true });
    const leader = await cluster.leader();
    const [follower] = cluster.others(leader) as [TestMember];
    const puts = Array.from({ length: 200 }, (_, i) => follower.client.put(`/last/${i}`, 'v'));
    await puts[0];
    const asked = performance.now();
    expect((await follower.kill('SIGTERM'))?.code).toBe(0);
    expect(performance.now() - asked).toBeLessThan(DEFAULT_STOP_DEADLINE_MS);
    const outcomes = await Promise.allSettled(puts);
    const acknowledged = outcomes.flatMap(({ status }, i) => (status === 'fulfilled' ? [i] : []));
    expect(acknowledged.length).toBeGreaterThan(0);
    for (const i of acknowledged) {
      expect((await leader.client.get(`/last/${i}`)).kvs).toHaveLength(1);
    }
  },
);

test('a leader stops within the deadline even if no follower can take over', inFull, async () => {
  cluster = await TestCluster.start({ count: 3, fastElections: true });
  const leader = await cluster.leader();
  for (const other of cluster.others(leader)) other.signal('SIGSTOP');
  const asked = performance.now();
  const exit = await leader.kill('SIGTERM');
  expect(exit?.code).toBe(0);
  expect(performance.now() - asked).toBeLessThan(DEFAULT_STOP_DEADLINE_MS);
});

test('a second signal makes a stopping node exit immediately', inFull, async () => {
  cluster = await TestCluster.start({ count: 3, fastElections: true });
  for (const second of ['SIGTERM', 'SIGINT'] as const) {
    const leader = await cluster.leader();
    await leader.client.put(second, 'v');
    const others = cluster.others(leader);
    // The leader waits for a successor that does not respond.
    for (const other of others) other.signal('SIGSTOP');
    void leader.kill('SIGTERM');
    await leader.process.waitForLog('"stopping"');
    // Signals that are closer together count as the same Ctrl-C.
    await new Promise((resolve) => setTimeout(resolve, 150));
    const exit = await leader.kill(second);
    expect(exit).toMatchObject({ code: 1, signal: null });
    expect(exit?.stderr).toContain('exiting immediately after a second signal');

    for (const other of others) other.signal('SIGCONT');
    await leader.start();
    // The channel fails calls until it has reconnected.
    const kept = await until('the key', async () => {
      const response = await leader.client.get(second).catch(() => undefined);
      return response?.kvs[0];
    });
    expect(kept.value.toString()).toBe('v');
  }
});
