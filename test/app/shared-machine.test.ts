// @module-tag full
/** Projects that share a machine: killed temporary clusters, and colliding peer ports. */
import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { TEMPORARY_MODE } from '#base/temporary-node.ts';
import { until } from '#base/testing/wait.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { findProgram } from '#test/support/programs/find.ts';
import { nodePids, type Raftdeck, requireBuild, tempDir } from './raftdeck.ts';
import { workspace } from './reset/workspace.ts';

beforeAll(requireBuild);

const ETCD = findProgram('etcd');
const ENGINES = { bundled: 'bundled', etcd: ETCD };

interface Summary {
  endpoints: string[];
  nodes: { pid: number; peerUrl: string }[];
}

async function ready(command: Raftdeck): Promise<Raftdeck & Summary> {
  return { ...command, ...JSON.parse(await command.firstLine()) };
}

async function stop(command: Raftdeck): Promise<void> {
  command.process.kill('SIGTERM');
  const { code, stderr } = await command.exit;
  expect([code, stderr.replace(/^Note: etcd's JSON gateway.*\nhint: .*\n/, '')]).toEqual([0, '']);
}

/** Listens on these ports until the returned function is called. */
async function occupy(ports: readonly number[]): Promise<() => void> {
  const servers = ports.map((port) =>
    createServer((socket) => socket.destroy()).listen(port, '127.0.0.1'),
  );
  const release = (): void => servers.forEach((server) => void server.close());
  onTestFinished(release);
  await Promise.all(servers.map((server) => once(server, 'listening')));
  return release;
}

function peerPortsIn(folder: string): number[] {
  const { nodes } = JSON.parse(readFileSync(join(folder, 'cluster.json'), 'utf8'));
  return nodes.map(({ peerPort }: { peerPort: number }) => peerPort);
}

async function untilNothingIn(temporary: string): Promise<void> {
  await until('the processes exit', async () => (await nodePids(temporary, '--')).length === 0);
  expect(readdirSync(temporary)).toEqual([]);
}

for (const [name, engine] of Object.entries(ENGINES)) {
  describe.skipIf(!engine)(`${name} nodes`, () => {
    it('exit, and their folder is deleted, if up --throw-away is killed', async () => {
      const [{ start }, TMPDIR] = [await workspace(), await tempDir()];
      const line = `up --throw-away --json --nodes 1 --engine ${engine}`;
      (await ready(start(line, { TMPDIR }))).process.kill('SIGKILL');
      await untilNothingIn(TMPDIR);
    });

    it('leave nothing if up --throw-away is killed while it starts', async () => {
      const [{ start }, TMPDIR] = [await workspace(), await tempDir()];
      for (const flag of ['.trial-node-', '--cert-file']) {
        const up = start(`up --throw-away --tls --seed keys.json --engine ${engine}`, { TMPDIR });
        await until(flag, async () => (await nodePids(TMPDIR, flag)).length > 0);
        up.process.kill('SIGKILL');
        await untilNothingIn(TMPDIR);
      }
    });

    it.each([1, 3])('keep their client ports if one of %i loses its peer port', async (count) => {
      const { folder, port, ok, mode } = await workspace();
      await ok(
        `clusters create shop --nodes ${count} --port ${port} --seed keys.json --engine ${engine}`,
      );
      await ok('clusters stop shop');
      await occupy(peerPortsIn(folder).slice(0, 1));
      const { stdout, stderr } = await ok('clusters start shop --other-ports --json');
      expect(stderr).toBe('');
      const status = JSON.parse(stdout);
      expect(status).toMatchObject({ health: 'healthy', nodeCount: count });
      expect(status.endpoints[0]).toBe(`http://127.0.0.1:${port}`);
      expect(await mode()).toBe('seeded');
    });

    it.each(['--port', '--base-port'])(
      'start after the hint about a peer port has been followed, if created with %s',
      async (flag) => {
        const { folder, port, ok, fails, mode } = await workspace();
        await ok(`clusters create shop ${flag} ${port} --seed keys.json --engine ${engine}`);
        await ok('nodes stop shop n3');
        await occupy(peerPortsIn(folder).slice(2));
        await fails('nodes start shop n3', '"clusters start" takes --other-ports');
        for (const _ of ['broken', 'healthy']) {
          expect((await ok('clusters start shop --other-ports')).stdout).toContain(
            '3 of 3 members respond',
          );
        }
        expect(await mode()).toBe('seeded');
      },
    );

    it('start with up after the hint about a peer port has been followed', async () => {
      const { port, start, fails } = await workspace();
      const runUp = async (flags: string) => {
        const up = start(`up --json --data-dir own ${flags}`);
        const { endpoints } = JSON.parse(await up.firstLine());
        up.process.kill('SIGTERM');
        await up.exit;
        return endpoints;
      };
      await runUp(`--nodes 1 --base-port ${port} --engine ${engine}`);
      await occupy([port + 1]);
      await fails('up --data-dir own', '"up" takes another --port');
      for (const _ of ['broken', 'healthy']) {
        expect(await runUp(`--port ${port + 2}`)).toEqual([`http://127.0.0.1:${port + 2}`]);
      }
    });

    it.skipIf(!findProgram('etcdctl'))(
      'name authentication if it keeps them on a peer port',
      async () => {
        const { folder, port, ok, fails, mode } = await workspace();
        // The first node is down while its peer port is in use.
        const ctl = (...args: string[]) => etcdctl(`--endpoints=127.0.0.1:${port + 2}`, ...args);
        await ok(`clusters create shop --port ${port} --seed keys.json --engine ${engine}`);
        enableAuth(ctl);
        await ok('clusters stop shop');
        await occupy(peerPortsIn(folder).slice(0, 1));
        await fails('clusters start shop', 'run "etcdctl auth disable" before the next start');
        ctl('--user=root:secret', 'auth', 'disable');
        expect((await ok('clusters start shop')).stdout).toContain('3 of 3 members respond');
        expect(await mode()).toBe('seeded');
      },
    );

    it('move one at a time if a postponed move still finds one port taken', async () => {
      const { folder, port, ok, fails, mode } = await workspace();
      await ok(`clusters create shop --port ${port} --seed keys.json --engine ${engine}`);
      await ok('clusters stop shop');
      const old = peerPortsIn(folder);
      await occupy(old.slice(0, 1));
      const release = await occupy(old.slice(1));
      await fails('clusters start shop', 'Stop that process, and start this cluster once.');
      release();
      for (const keptCount of [2, 0]) {
        expect((await ok('clusters start shop')).stdout).toContain('3 of 3 members respond');
        expect(peerPortsIn(folder).filter((one) => old.includes(one))).toHaveLength(keptCount);
        expect(await mode()).toBe('seeded');
        await ok('clusters stop shop');
      }
    });

    it('move off their peer ports after the hint has been followed', async () => {
      const { dir, port, start, ok, fails, mode } = await workspace();
      const line = `up --json --data-dir shop --port ${port} --engine ${engine}`;
      const target = `--endpoints 127.0.0.1:${port}`;
      const first = await ready(start(line));
      await ok(`keys put /mode kept ${target}`);
      await stop(first);
      const old = peerPortsIn(join(dir, 'shop'));
      const release = await occupy(old);
      await fails(line, 'Stop that process, and start this cluster once.');
      release();
      await stop(await ready(start(line)));
      await occupy(old);
      const moved = await ready(start(line));
      expect(moved.endpoints).toEqual(first.endpoints);
      expect(await mode(target)).toBe('kept');
      const { nodes } = JSON.parse((await ok(`clusters status --json ${target}`)).stdout);
      const peerUrls = (list: Summary['nodes']) => list.map(({ peerUrl }) => peerUrl).sort();
      expect(peerUrls(nodes)).toEqual(peerUrls(moved.nodes));
      await stop(moved);
    });
  });
}

it('deletes a temporary cluster whose standby was killed too at the next start', async () => {
  const [{ port, start }, TMPDIR] = [await workspace(), await tempDir()];
  const line = 'up --throw-away --json --nodes 1';
  const killed = await ready(start(`${line} --port ${port}`, { TMPDIR }));
  const standbys = await nodePids(TMPDIR, TEMPORARY_MODE);
  expect(standbys).toHaveLength(1);
  for (const pid of standbys) process.kill(pid, 'SIGKILL');
  killed.process.kill('SIGKILL');
  await killed.exit;
  await mkdir(join(TMPDIR, 'raftdeck-up-shop'));
  const next = await ready(start(`${line} --port ${port}`, { TMPDIR }));
  await stop(await ready(start(line, { TMPDIR })));
  expect(await nodePids(TMPDIR)).toEqual(next.nodes.map(({ pid }) => pid));
  await stop(next);
  expect(readdirSync(TMPDIR)).toEqual(['raftdeck-up-shop']);
});

it('starts temporary clusters together, each with its own TMPDIR', async () => {
  const { start } = await workspace();
  const folders = await Promise.all(Array.from({ length: 6 }, tempDir));
  const all = await Promise.all(
    folders.map((TMPDIR) => ready(start('up --throw-away --json --nodes 1', { TMPDIR }))),
  );
  expect(new Set(all.flatMap(({ endpoints }) => endpoints)).size).toBe(folders.length);
  await Promise.all(all.map(stop));
});

it('runs projects on neighbouring ports together, although each was created alone', async () => {
  const { dir, port, start } = await workspace();
  const lines = [0, 1, 2].map((i) => `up --json --nodes 1 --data-dir p${i} --port ${port + i}`);
  for (const line of lines) await stop(await ready(start(line)));
  const peerPorts = () => lines.flatMap((_, i) => peerPortsIn(join(dir, `p${i}`)));
  const chosen = peerPorts();
  const all = await Promise.all(lines.map((line) => ready(start(line))));
  expect(peerPorts()).toEqual(chosen);
  await Promise.all(all.map(stop));
});

it('gives saved clusters in two data folders different peer ports', async () => {
  const { dir, port, ok } = await workspace();
  const peers: number[] = [];
  for (const [i, folder] of ['one', 'two'].entries()) {
    const line = `clusters create shop --no-start --port ${port + i} --data-dir ${folder}`;
    await ok(line, { RAFTDECK_BASE_PORT: '' });
    peers.push(...peerPortsIn(join(dir, folder, 'clusters', 'shop')));
  }
  expect(new Set(peers).size).toBe(6);
});
