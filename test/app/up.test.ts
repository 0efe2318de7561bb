import { execSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { type ChannelCredentials, credentials } from '@grpc/grpc-js';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { ETCD_RELEASE } from '#base/etcd-release.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { passes, until } from '#base/testing/wait.ts';
import { PutRequest, RangeRequest } from '#proto/etcd/rpc.ts';
import { KVClient, MaintenanceClient } from '#remote/clients.ts';
import { processInfo } from '#supervisor/processes/process-info.ts';
import { inFull } from '../support/full.ts';
import { nodePids, type Raftdeck, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

interface Summary {
  endpoints: string[];
  certificates?: { ca: string; client: string };
  nodes: { name: string; pid: number; clientUrl: string; peerUrl: string; dataDir: string }[];
}

async function up(dir: string, ...args: string[]): Promise<Raftdeck & { summary: Summary }> {
  const started = raftdeck(['up', '--json', '--data-dir', dir, ...args]);
  return { ...started, summary: JSON.parse(await started.firstLine()) as Summary };
}

function call<R>(make: (done: (error: Error | null, response: R) => void) => unknown): Promise<R> {
  return new Promise((resolve, reject) => {
    make((error, response) => (error === null ? resolve(response) : reject(error)));
  });
}

async function put(endpoint: string, key: string, value: string): Promise<void> {
  const client = new KVClient(new URL(endpoint).host, credentials.createInsecure());
  const request = PutRequest.fromPartial({ key: Buffer.from(key), value: Buffer.from(value) });
  await call((done) => client.put(request, done)).finally(() => client.close());
}

async function get(endpoint: string, key: string): Promise<string | undefined> {
  const client = new KVClient(new URL(endpoint).host, credentials.createInsecure());
  const request = RangeRequest.fromPartial({ key: Buffer.from(key) });
  const { kvs } = await call<{ kvs: { value: Uint8Array }[] }>((done) =>
    client.range(request, done),
  ).finally(() => client.close());
  return kvs[0] && Buffer.from(kvs[0].value).toString();
}

async function leaderOf(endpoint: string): Promise<bigint> {
  const client = new MaintenanceClient(new URL(endpoint).host, credentials.createInsecure());
  const status = await call<{ leader: bigint }>((done) => client.status({}, done)).finally(() =>
    client.close(),
  );
  return status.leader;
}

/** A zombie counts as dead, because there may be no process to reap an orphan. */
async function isAlive(pid: number): Promise<boolean> {
  return (await processInfo(pid)) !== null;
}

/** proc(5): field 5 of stat. */
async function processGroup(pid: number): Promise<string | undefined> {
  const stat = await readFile(`/proc/${pid}/stat`, 'latin1');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[2];
}

/** Returns the PID that is currently in a node's PID file. */
async function pidFromFile(dir: string, name: string): Promise<number> {
  const text = await readFile(join(dir, 'nodes', name, 'node.pid'), 'utf8');
  return (JSON.parse(text) as { pid: number }).pid;
}

async function stop(cluster: Raftdeck & { summary: Summary }): Promise<void> {
  cluster.process.kill('SIGINT');
  const { code, stderr } = await cluster.exit;
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  for (const { pid } of cluster.summary.nodes) expect(await isAlive(pid)).toBe(false);
}

/** Starts three nodes, and holds n1 before it binds its ports. After `resume`, n1 first runs `script`. */
async function upWithLateNode(script = '') {
  const [dir, hook] = [await tempDir(), join(await tempDir(), 'hold.cjs')];
  const port = String(await freeBasePort(6));
  await writeFile(
    hook,
    `if (process.argv.includes('n1')) {
      const fs = require('node:fs');
      const sleep = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
      fs.writeFileSync(__filename + '.held', '');
      while (fs.existsSync(__filename + '.held')) sleep(10);
      ${script}
    }`,
  );
  const env = { NODE_OPTIONS: `--require ${JSON.stringify(hook)}` };
  const command = raftdeck(['up', '--json', '--data-dir', dir, '--base-port', port], env);
  await until('n1 is held', () => existsSync(`${hook}.held`));
  return { command, dir, port, resume: () => rm(`${hook}.held`) };
}

describe('raftdeck up', () => {
  it('prints one JSON line with the running nodes once there is a leader', inFull, async () => {
    const dir = await tempDir();
    const cluster = await up(dir);
    const { endpoints, nodes } = cluster.summary;
    expect(nodes.map((node) => node.name)).toEqual(['n1', 'n2', 'n3']);
    expect(endpoints).toEqual(nodes.map((node) => node.clientUrl));
    const base = Number(new URL(endpoints[0] ?? '').port);
    for (const [i, node] of nodes.entries()) {
      expect(node.clientUrl).toBe(`http://127.0.0.1:${base + 2 * i}`);
      expect(node.peerUrl).toBe(`http://127.0.0.1:${base + 2 * i + 1}`);
      expect(node.dataDir.startsWith(dir)).toBe(true);
      expect(await isAlive(node.pid)).toBe(true);
    }
    const leaders = await Promise.all(endpoints.map(leaderOf));
    expect(new Set(leaders).size).toBe(1);
    expect(leaders).not.toContain(0n);
    await stop(cluster);
    expect(cluster.stdout().split('\n')).toHaveLength(2);
  });

  it('keeps data and ports across a restart, and rejects a different node count', async () => {
    const dir = await tempDir();
    // Another test could take the default ports while this cluster is stopped.
    const first = await up(dir, '--nodes', '3', '--base-port', String(await freeBasePort(6)));
    await put(first.summary.endpoints[0] ?? '', 'k', 'kept');
    await stop(first);
    const refused = await raftdeck(['up', '--data-dir', dir, '--nodes', '5']).exit;
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain('holds a cluster of 3 nodes, not of 5');
    const second = await up(dir);
    expect(second.summary.endpoints).toEqual(first.summary.endpoints);
    for (const endpoint of second.summary.endpoints) expect(await get(endpoint, 'k')).toBe('kept');
    await stop(second);
  });

  it('restarts a killed node, which then catches up', inFull, async () => {
    const dir = await tempDir();
    const cluster = await up(dir);
    const [victim, other] = cluster.summary.nodes;
    if (victim === undefined || other === undefined) throw new Error('three nodes');
    process.kill(victim.pid, 'SIGKILL');
    await until(
      'a write succeeds',
      passes(() => put(other.clientUrl, 'k', 'while it was down')),
    );
    await until(
      'the node is restarted',
      passes(async () => {
        const pid = await pidFromFile(dir, victim.name);
        expect(pid).not.toBe(victim.pid);
        expect(await isAlive(pid)).toBe(true);
      }),
    );
    await until(
      'the node catches up',
      passes(async () => expect(await get(victim.clientUrl, 'k')).toBe('while it was down')),
    );
    expect(cluster.stderr()).toContain(`node ${victim.name} killed by SIGKILL; restarting it`);
    const restarted = await pidFromFile(dir, victim.name);
    cluster.process.kill('SIGTERM');
    expect((await cluster.exit).code).toBe(0);
    expect(await isAlive(restarted)).toBe(false);
  });

  it('rejects clients without a cluster certificate with --tls', inFull, async () => {
    const cluster = await up(await tempDir(), '--tls', '--nodes', '1');
    const { endpoints, certificates } = cluster.summary;
    const [ca, own] = await Promise.all(
      [certificates?.ca, certificates?.client].map((file) => readFile(file ?? '')),
    );
    const asked = (creds: ChannelCredentials) => {
      const client = new MaintenanceClient(`localhost:${new URL(endpoints[0] ?? '').port}`, creds);
      const status = call<{ version: string }>((done) => client.status({}, done));
      return status.finally(() => client.close());
    };
    expect(await asked(credentials.createSsl(ca, own, own))).toMatchObject({
      version: ETCD_RELEASE,
    });
    await expect(asked(credentials.createSsl(ca))).rejects.toMatchObject({ code: 14 });
    await stop(cluster);
  });

  it('adopts the nodes that a killed parent left', inFull, async () => {
    const dir = await tempDir();
    const killed = await up(dir);
    await put(killed.summary.endpoints[0] ?? '', 'k', 'v');
    killed.process.kill('SIGKILL');
    await killed.exit;
    for (const { pid } of killed.summary.nodes) expect(await isAlive(pid)).toBe(true);
    const heir = await up(dir);
    expect(heir.summary).toEqual(killed.summary);
    expect(await get(heir.summary.endpoints[2] ?? '', 'k')).toBe('v');
    await stop(heir);
  });

  it.runIf(process.platform === 'linux')(
    "runs its nodes in another process group, so that a terminal's Ctrl-C does not reach them",
    async () => {
      const cluster = await up(await tempDir(), '--nodes', '1');
      const parentGroup = await processGroup(cluster.process.pid ?? 0);
      for (const { pid } of cluster.summary.nodes) {
        expect(await processGroup(pid)).not.toBe(parentGroup);
      }
      await stop(cluster);
    },
  );

  it.skipIf(process.platform === 'win32')(
    'kills a hanging node on the second signal',
    inFull,
    async () => {
      const cluster = await up(await tempDir(), '--nodes', '1');
      const pid = cluster.summary.nodes[0]?.pid ?? 0;
      // A stopped process cannot handle the shutdown signal.
      process.kill(pid, 'SIGSTOP');
      // The command exits once the node is gone, and another signal would interrupt that.
      const signals = setInterval(async () => {
        if (await isAlive(pid)) cluster.process.kill('SIGINT');
      }, 100);
      const { code, stderr } = await cluster.exit.finally(() => clearInterval(signals));
      expect({ code, stderr }).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('killed'),
      });
      expect(await isAlive(pid)).toBe(false);
    },
  );

  it('rejects a second instance on the same data folder', inFull, async () => {
    const dir = await tempDir();
    const cluster = await up(dir, '--nodes', '1');
    const second = await raftdeck(['up', '--data-dir', dir]).exit;
    expect(second.code).toBe(1);
    expect(second.stderr).toContain(`already in use by process ${cluster.process.pid}`);
    if (process.platform === 'win32') return stop(cluster);
    execSync(/^hint: .*run: (.*)$/m.exec(second.stderr)?.[1] ?? 'false');
    expect(await cluster.exit).toMatchObject({ code: 0 });
  });

  it('runs alongside another cluster on different ports', inFull, async () => {
    const env = { RAFTDECK_DATA_DIR: await tempDir() };
    const first = raftdeck(['up', '--json', '--nodes', '1'], env);
    const one = JSON.parse(await first.firstLine()) as Summary;
    expect(one.nodes[0]?.dataDir.startsWith(join(env.RAFTDECK_DATA_DIR, 'up'))).toBe(true);
    const second = await up(await tempDir(), '--nodes', '1');
    expect(second.summary.endpoints).not.toEqual(one.endpoints);
    await stop(second);
    await stop({ ...first, summary: one });
  });

  // A quorum waits three seconds for the responses of the other nodes.
  for (const [delayMs, options] of [
    [0, {}],
    [6_000, inFull],
  ] as const) {
    it(
      `fails despite a quorum if another server takes the port of a node that is ${delayMs} ms late`,
      options,
      async () => {
        const { command, dir, port, resume } = await upWithLateNode(`sleep(${delayMs});`);
        const other = createServer((socket) => socket.destroy()).listen(Number(port), '127.0.0.1');
        onTestFinished(() => void other.close());
        await once(other, 'listening');
        await resume();
        await expect(command.firstLine()).rejects.toThrow(
          `client port ${port} of node n1 is in use`,
        );
        expect(await command.exit).toMatchObject({ code: 1, stdout: '' });
        expect(await nodePids(dir)).toEqual([]);
      },
    );
  }

  it('serves with a quorum if a node fails to start for another reason', inFull, async () => {
    const { command, resume } = await upWithLateNode('process.exit(2);');
    await resume();
    const { endpoints } = JSON.parse(await command.firstLine()) as Summary;
    await put(endpoints[1] ?? '', 'k', 'v');
    expect(await get(endpoints[2] ?? '', 'k')).toBe('v');
    command.process.kill('SIGTERM');
    expect(await command.exit).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('n1 exited'),
    });
  });

  it('prints a table and an export line without --json', inFull, async () => {
    const cluster = raftdeck(['up', '--nodes', '1', '--data-dir', await tempDir()]);
    await until(
      'the banner is printed',
      passes(() => expect(cluster.stdout()).toContain('Ctrl-C')),
    );
    expect(cluster.stdout()).toMatch(/n1 +http:\/\/127\.0\.0\.1:\d+ .*leader, term \d+/);
    expect(cluster.stdout()).toMatch(/^export ETCDCTL_ENDPOINTS=http:\/\/127\.0\.0\.1:\d+$/m);
    cluster.process.kill('SIGTERM');
    expect((await cluster.exit).code).toBe(0);
  });
});
