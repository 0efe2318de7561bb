import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { startCluster } from '#hosts/testing/index.ts';
import { TestClient } from '../support/client.ts';
import { freeBasePort, removeDir, tempDir, type Up, up } from '../support/cluster.ts';

const dirs: string[] = [];
const running: { stop(): Promise<unknown> }[] = [];
const clients: TestClient[] = [];

afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  for (const cluster of running.splice(0)) await cluster.stop();
  for (const dir of dirs.splice(0)) removeDir(dir);
});

async function start(dir: string, port: number): Promise<Up> {
  const cluster = await up(dir, ['--nodes', '3', '--base-port', String(port)]);
  running.push(cluster);
  return cluster;
}

function connect(cluster: { endpoints: string[] }): TestClient[] {
  const made = cluster.endpoints.map((url) => new TestClient(url));
  clients.push(...made);
  return made;
}

/** Writes sequentially through any member that responds, and records the acknowledged puts. */
class Writer {
  readonly acknowledged = new Map<string, string>();
  readonly #members: TestClient[];
  #running = true;
  #done: Promise<void>;

  constructor(members: TestClient[], name: string) {
    this.#members = members;
    this.#done = this.#run(name);
  }

  async stop(): Promise<void> {
    this.#running = false;
    await this.#done;
  }

  async #run(name: string): Promise<void> {
    for (let i = 0; this.#running; i++) {
      const key = `/writer/${name}/${i}`;
      const member = this.#members[i % this.#members.length] as TestClient;
      try {
        await member.put(key, `value ${i}`, 2_000);
        this.acknowledged.set(key, `value ${i}`);
      } catch {
        // An unacknowledged put may or may not have been applied.
      }
    }
  }
}

test('kill -9 of the leader during a stream of puts loses no acknowledged put', async () => {
  const cluster = await startCluster({ nodes: 3 });
  running.push(cluster);
  const members = connect(cluster);
  const writers = ['a', 'b', 'c', 'd'].map((name) => new Writer(members, name));
  const count = () => writers.reduce((sum, writer) => sum + writer.acknowledged.size, 0);

  for (let round = 0; round < 2; round++) {
    const before = count();
    await until('the stream flows', () => count() > before + 100 || undefined);
    await cluster.fail('leader-dies');
    await cluster.leader();
    const after = count();
    await until('puts resume', () => count() > after + 100 || undefined);
    await cluster.heal();
  }
  await Promise.all(writers.map((writer) => writer.stop()));

  const expected = new Map(writers.flatMap((writer) => [...writer.acknowledged]));
  expect(expected.size).toBeGreaterThan(200);
  for (const member of members) {
    // Waits until the member's local state has all acknowledged puts.
    await until('the member serves a linearizable read', () =>
      member.get('/writer/').catch(() => undefined),
    );
    const found = await member.local('/writer/');
    expect([...expected].filter(([key, value]) => found.get(key) !== value)).toEqual([]);
  }
});

/** Reads the PIDs from the supervisor's files, because a restarted node has a new PID. */
async function pids(cluster: Up): Promise<number[]> {
  return Promise.all(
    cluster.nodes.map((node) =>
      until(`a pid of ${node.name}`, async () => {
        const file = join(dirname(node.dataDir), 'node.pid');
        const text = await readFile(file, 'utf8').catch(() => '{}');
        return (JSON.parse(text) as { pid?: number }).pid;
      }),
    ),
  );
}

test('a cluster whose processes are all killed restarts with its data', async () => {
  const dir = tempDir();
  dirs.push(dir);
  const port = await freeBasePort(6);
  const first = await start(dir, port);
  const [client] = connect(first);
  for (let i = 0; i < 50; i++) await client?.put(`/kept/${i}`, `v${i}`);
  for (const pid of await pids(first)) process.kill(pid, 'SIGSTOP');
  for (const pid of await pids(first)) process.kill(pid, 'SIGKILL');
  first.process.kill('SIGKILL');
  await new Promise((resolve) => first.process.once('exit', resolve));
  running.length = 0;

  const second = await start(dir, port);
  expect(second.endpoints).toEqual(first.endpoints);
  for (const member of connect(second)) {
    // Two running nodes are enough to elect a leader, so this one may still be starting.
    await until('the member serves a read', () => member.get('/kept/0').catch(() => undefined));
    for (let i = 0; i < 50; i += 7) {
      expect((await member.get(`/kept/${i}`)).kvs[0]?.value.toString()).toBe(`v${i}`);
    }
  }
});
