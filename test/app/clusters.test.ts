import { readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { passes, until } from '#base/testing/wait.ts';
import { prepareDataDir } from '#supervisor/data-dir.ts';
import { InstanceLock } from '#supervisor/instance-lock.ts';
import { processInfo } from '#supervisor/processes/process-info.ts';
import { TestClient } from '../support/client.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { etcdctl } from '../support/tools.ts';
import { type Exit, type Raftdeck, raftdeck, requireBuild, tempDir } from './raftdeck.ts';

beforeAll(requireBuild);

interface Status {
  id: string;
  health: string;
  leader: string | null;
  upCount: number;
  endpoints: string[];
  nodes: { name: string; role: string; state: string; pid: number | null; clientUrl: string }[];
}

async function json<T = Status>(dir: string, ...args: string[]): Promise<T> {
  const { code, stdout, stderr } = await run(dir, ...args, '--json');
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout.split('\n')).toHaveLength(2);
  return JSON.parse(stdout) as T;
}

function run(dir: string, ...args: string[]): Promise<Exit> {
  return raftdeck([...args, '--data-dir', dir]).exit;
}

async function alive(status: Status): Promise<boolean[]> {
  const pids = status.nodes.map((node) => node.pid ?? 0);
  return Promise.all(pids.map(async (pid) => (await processInfo(pid)) !== null));
}

async function serve(dir: string): Promise<Raftdeck> {
  const app = raftdeck(['serve', '--no-open', '--data-dir', dir]);
  await app.firstLine();
  return app;
}

async function put(url: string | undefined, key: string, value: string): Promise<void> {
  const client = new TestClient(url ?? '');
  await client.put(key, value).finally(() => client.close());
}

async function get(url: string | undefined, key: string): Promise<string | undefined> {
  const client = new TestClient(url ?? '');
  const { kvs } = await client.get(key).finally(() => client.close());
  return kvs[0]?.value.toString();
}

/** proc(5): field 4 of stat. */
async function parentOf(pid: number | null | undefined): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'latin1');
  return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]);
}

describe('raftdeck clusters, while no app runs', () => {
  it('recovers a lost quorum from the last node, and forces it only once', inFull, async () => {
    const dir = await tempDir();
    const made = await json(dir, 'clusters', 'create', 'dev');
    onTestFinished(async () => void (await run(dir, 'clusters', 'stop', 'dev')));
    const url = made.nodes[2]?.clientUrl;
    await put(url, 'key', 'kept');
    const recover = (...flags: string[]) => run(dir, 'clusters', 'recover', 'dev', ...flags);
    expect((await recover('--yes')).stderr).toContain('has not lost its quorum');
    for (const name of ['n1', 'n2']) await run(dir, 'nodes', 'kill', 'dev', name);
    expect((await recover('--yes', '--node', 'n1')).stderr).toContain('n1 is not a running voter');
    expect(await recover()).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(
        'n3 will become the only member of dev; n1, n2 will be removed',
      ),
    });

    const recovered = await json(dir, 'clusters', 'recover', 'dev', '--yes');
    expect(recovered).toMatchObject({ health: 'healthy', leader: 'n3', endpoints: [url] });
    expect(await get(url, 'key')).toBe('kept');
    const folders = await readdir(join(dir, 'clusters', 'dev', 'nodes'));
    expect(folders.map((name) => name.replace(/\d{4,}/, ''))).toEqual([
      'n1.removed-',
      'n2.removed-',
      'n3',
    ]);
    const { nodes } = await json(dir, 'nodes', 'restart', 'dev', 'n3');
    expect(await readFile(`/proc/${nodes[0]?.pid}/cmdline`, 'utf8')).not.toContain(
      '--force-new-cluster',
    );
  });

  it('completes an interrupted recovery without starting the removed nodes', inFull, async () => {
    const dir = await tempDir();
    await json(dir, 'clusters', 'create', 'dev');
    onTestFinished(async () => void (await run(dir, 'clusters', 'stop', 'dev')));
    await json(dir, 'clusters', 'stop', 'dev');
    const file = join(dir, 'clusters', 'dev', 'cluster.json');
    const definition = JSON.parse(await readFile(file, 'utf8'));
    for (const node of definition.nodes) node.change = node.name === 'n3' ? 'forcing' : 'removing';
    await writeFile(file, JSON.stringify(definition));

    const started = await json(dir, 'clusters', 'start', 'dev');
    expect(started).toMatchObject({ health: 'healthy', leader: 'n3', nodeCount: 1 });
    expect(await readFile(file, 'utf8')).not.toContain('forcing');
    const folders = join(dir, 'clusters', 'dev', 'nodes');
    for (const name of await readdir(folders)) {
      const marker = await readFile(join(folders, name, 'data', 'raftdeck-node.json'), 'utf8');
      expect(marker).not.toContain('removed');
    }
  });

  it('starts nodes that outlive the command, and stops them', async () => {
    const dir = await tempDir();
    const nothing = await run(dir, 'clusters');
    expect(nothing).toMatchObject({ code: 0, stdout: '' });
    expect(nothing.stderr).toContain('raftdeck clusters create dev');

    const made = await json(dir, 'clusters', 'create', 'dev');
    expect(made).toMatchObject({ id: 'dev', health: 'healthy', upCount: 3 });
    expect(await alive(made)).toEqual([true, true, true]);
    const [endpoint] = made.endpoints;
    await put(endpoint, 'greeting', 'hello');

    const status = await json(dir, 'clusters', 'status', 'dev');
    expect(status.nodes.map((node) => node.pid)).toEqual(made.nodes.map((node) => node.pid));
    const table = await run(dir, 'clusters');
    expect(table.stdout).toMatch(/^CLUSTER .*\ndev +healthy +3 of 3 up +n\d +http:/);

    const stopped = await json(dir, 'clusters', 'stop', 'dev');
    expect(stopped).toMatchObject({ health: 'stopped', upCount: 0 });
    expect(await alive(made)).toEqual([false, false, false]);
    await json(dir, 'clusters', 'start', 'dev');
    expect(await get(endpoint, 'greeting')).toBe('hello');
  });

  it('kills, starts, pauses, resumes and restarts a single node', inFull, async () => {
    const dir = await tempDir();
    await json(dir, 'clusters', 'create', 'dev');
    const node = async (verb: string) => (await json(dir, 'nodes', verb, 'dev', 'n2')).nodes[1];
    expect(await node('kill')).toMatchObject({ role: 'down', state: 'stopped', pid: null });
    expect(await node('start')).toMatchObject({ name: 'n2', pid: expect.any(Number) });
    await until(
      'all nodes are up',
      passes(async () => (await json(dir, 'clusters', 'status', 'dev')).upCount === 3),
    );
    expect(await node('pause')).toMatchObject({ state: 'paused', pid: expect.any(Number) });
    const paused = await json(dir, 'clusters', 'status', 'dev');
    expect(paused).toMatchObject({ health: 'degraded', upCount: 2 });
    await node('resume');
    const before = (await json(dir, 'clusters', 'status', 'dev')).nodes[1]?.pid;
    expect((await node('restart'))?.pid).not.toBe(before);
  });

  it('saves a snapshot, and restores it as a new cluster', inFull, async () => {
    const dir = await tempDir();
    const { endpoints } = await json(dir, 'clusters', 'create', 'dev', '--nodes', '1');
    await put(endpoints[0], 'greeting', 'hello');
    const file = join(await tempDir(), 'dev.db');
    const saved = await json<{ bytes: number }>(dir, 'clusters', 'snapshot', 'dev', file);
    expect((await stat(file)).size).toBe(saved.bytes);
    expect(await run(dir, 'clusters', 'snapshot', 'dev', file)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('hint: choose a new file name'),
    });
    expect((await stat(file)).size).toBe(saved.bytes);

    const copy = await json(dir, 'clusters', 'restore', file, 'copy', '--nodes', '1');
    expect(copy.id).toBe('copy');
    expect(await get(copy.endpoints[0], 'greeting')).toBe('hello');
    expect(await run(dir, 'clusters', 'restore', file, 'dev')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('there is already a cluster dev'),
    });
    await writeFile(file, 'no snapshot');
    const refused = await run(dir, 'clusters', 'restore', file, 'other');
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain(`${file} is not an etcd snapshot`);
    expect(await json<Status[]>(dir, 'clusters')).toHaveLength(2);
  });

  it.runIf(has('etcdctl'))(
    'explains how to get access to a restored cluster that has authentication enabled',
    inFull,
    async () => {
      const dir = await tempDir();
      const { endpoints } = await json(dir, 'clusters', 'create', 'dev', '--nodes', '1');
      const file = join(await tempDir(), 'dev.db');
      for (const args of ['user add root:lost', 'user grant-role root root', 'auth enable']) {
        expect(etcdctl(endpoints, ...args.split(' ')).code).toBe(0);
      }
      expect(etcdctl(endpoints, '--user=root:lost', 'snapshot', 'save', file).code).toBe(0);
      const restored = await run(dir, 'clusters', 'restore', file, 'copy', '--nodes', '1');
      expect(restored).toMatchObject({
        code: 0,
        stderr: expect.stringContaining('raftdeck clusters secure copy --yes'),
      });
      const secured = await run(dir, 'clusters', 'secure', 'copy', '--yes');
      expect(secured).toMatchObject({ code: 0, stderr: '' });
    },
  );

  it(
    'does not kill a node of a guarded cluster unless --confirm gives its name',
    inFull,
    async () => {
      const dir = await tempDir();
      const made = await json(dir, 'clusters', 'create', 'dev', '--nodes', '1');
      const marks = JSON.stringify({ schemaVersion: 1, clusterIds: ['dev'] });
      await writeFile(join(dir, 'guarded.json'), marks);
      const refused = await run(dir, 'nodes', 'kill', 'dev', 'n1');
      expect(refused).toMatchObject({ code: 1, stdout: '' });
      expect(refused.stderr).toContain('dev requires its name as confirmation');
      expect(refused.stderr).toContain('hint: to confirm, add --confirm');
      expect(await alive(made)).toEqual([true]);
      await json(dir, 'nodes', 'kill', 'dev', 'n1', '--confirm', 'dev');
      expect(await alive(made)).toEqual([false]);
    },
  );

  it('describes the effect of a removal, and performs it only with --yes', inFull, async () => {
    const dir = await tempDir();
    const made = await json(dir, 'clusters', 'create', 'dev', '--nodes', '1');
    const asked = await run(dir, 'clusters', 'remove', 'dev');
    expect(asked).toMatchObject({ code: 2, stdout: '' });
    expect(asked.stderr).toContain('stops it, removes it from the list and deletes the data');
    expect(await alive(made)).toEqual([true]);
    expect(await json(dir, 'clusters', 'remove', 'dev', '--yes')).toEqual({
      removed: 'dev',
      dataDeleted: true,
      undoOperations: 0,
    });
    expect(await alive(made)).toEqual([false]);
    await expect(stat(join(dir, 'clusters', 'dev'))).rejects.toThrow('ENOENT');
  });
});

describe('raftdeck clusters, while the app runs', () => {
  it('delegates commands to the running app, which adopts existing nodes', inFull, async () => {
    const dir = await tempDir();
    await json(dir, 'clusters', 'create', 'dev', '--nodes', '1');
    const before = await json(dir, 'clusters', 'status', 'dev');
    const app = await serve(dir);
    // The app adopted the nodes without restarting them.
    const adopted = await json(dir, 'clusters', 'status', 'dev');
    expect(adopted.nodes[0]?.pid).toBe(before.nodes[0]?.pid);
    const other = await json(dir, 'clusters', 'create', 'other', '--nodes', '1');
    expect(await parentOf(other.nodes[0]?.pid)).toBe(app.process.pid);
    app.process.kill('SIGINT');
    expect((await app.exit).code).toBe(0);
    expect(await alive(other)).toEqual([false]);
    expect(await alive(adopted)).toEqual([false]);
  });

  it(
    'gives a hint if the data folder is locked by a process that does not respond',
    inFull,
    async () => {
      const dir = await tempDir();
      await prepareDataDir(dir, 'app');
      const lock = await InstanceLock.acquire(dir);
      const { code, stderr } = await run(dir, 'clusters', 'start', 'dev');
      await lock.release();
      expect(code).toBe(1);
      expect(stderr).toContain(`in use by process ${process.pid}, which does not respond`);
      expect(stderr).toContain('hint: use that Raftdeck instance, or close it');
    },
  );
});

describe('invalid arguments', () => {
  it.each([
    [['clusters', 'start', 'nope'], 1, 'there is no cluster nope', 'raftdeck clusters lists'],
    [['nodes', 'kill', 'nope', 'n1'], 1, 'there is no cluster nope', 'raftdeck clusters lists'],
    [['clusters', 'stat', 'dev'], 2, "unknown command 'stat'", 'did you mean'],
    [['clusters', 'start'], 2, "missing required argument 'cluster'", 'see raftdeck clusters'],
    [['clusters', 'create', 'x', '--nodes', '2'], 2, 'one of 1, 3, 5, 7', 'see raftdeck clusters'],
  ])('%j exit with code %i, the error "%s" and a hint', async (args, exitCode, message, hint) => {
    const dir = await tempDir();
    const { code, stdout, stderr } = await raftdeck(args, { RAFTDECK_DATA_DIR: dir }).exit;
    expect({ code, stdout }).toEqual({ code: exitCode, stdout: '' });
    expect(stderr).toContain(message);
    expect(stderr).toContain(`hint: ${hint}`);
  });

  it('an ambiguous cluster name is rejected with the matching ids', inFull, async () => {
    const dir = await tempDir();
    for (const _ of [1, 2]) {
      await run(dir, 'clusters', 'create', 'My test', '--nodes', '1', '--no-start');
    }
    const statusOf = async (name: string) => {
      const { code, stdout } = await run(dir, 'clusters', 'status', name, '--json');
      return { code, ...JSON.parse(stdout) };
    };
    expect((await statusOf('My test')).id).toBe('my-test');
    // Earlier releases saved the same name twice.
    const file = join(dir, 'clusters', 'my-test-2', 'cluster.json');
    await writeFile(file, (await readFile(file, 'utf8')).replace('My test-2', 'My test'));
    const { code, stderr } = await run(dir, 'clusters', 'status', 'My test');
    expect(code).toBe(1);
    expect(stderr).toContain('hint: select one by its id: my-test, my-test-2');
    expect(await statusOf('my-test')).toMatchObject({ code: 1, health: 'stopped' });
  });
});
