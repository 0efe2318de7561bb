/**
 * Every way to end a pause of lease expiry, a node or a cluster, with Go's client. `etcdctl lease keep-alive` prints each
 * TTL that the client receives. It must get the real one back, or Raftdeck must name it.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { LONG_TTL, readLedgers } from '#base/lease-ledger.ts';
import { freeBasePort } from '#base/testing/free-ports.ts';
import { until } from '#base/testing/wait.ts';
import { inFull } from '../../support/full.ts';
import { has, programPath } from '../../support/programs/find.ts';
import { post } from '../gateway-calls.ts';
import { type Exit, type Raftdeck, raftdeck, requireBuild, tempDir } from '../raftdeck.ts';

const TTL = 600;
const WAIT_MS = 30_000;

interface Scene {
  endpoints: string[];
  /** The processes of the nodes, in the order of their names. */
  pids: number[];
  pauseFile: string;
  /** Only `raftdeck run` has one. */
  controlUrl: string;
  /** Runs a command that must succeed, and returns its stderr. */
  run(...args: string[]): Promise<string>;
  /** Interrupts the command that owns the cluster, and returns its stderr. */
  interrupt(signal?: NodeJS.Signals): Promise<string>;
}

type Owner = 'saved' | 'app' | 'up' | 'run';

async function startScene(owner: Owner, nodes: number): Promise<Scene> {
  const dir = await tempDir();
  const env = { RAFTDECK_DATA_DIR: dir, TMPDIR: dir, RAFTDECK_RUN_URL: '' };
  const call = async (...args: string[]): Promise<Exit> => {
    const exit = await raftdeck(args, env).exit;
    expect(exit.code, exit.stderr).toBe(0);
    return exit;
  };
  const count = ['--nodes', String(nodes)];
  let command: Raftdeck | undefined;
  let status: { endpoints: string[]; nodes?: { pid: number }[] };
  if (owner === 'up') {
    // With its own TMPDIR, it would not see the claims of other tests on the default ports.
    const ports = ['--base-port', String(await freeBasePort(2 * nodes))];
    command = raftdeck(['up', ...count, ...ports, '--json', '--pause-lease-expiry'], env);
    status = JSON.parse(await command.firstLine());
  } else if (owner === 'run') {
    const script = 'echo "$ETCD_ENDPOINTS $RAFTDECK_RUN_URL"; exec sleep 600';
    command = raftdeck(['run', ...count, '--pause-lease-expiry', '--', 'sh', '-c', script], env);
    const [endpoints = '', control = ''] = (await command.firstLine()).split(' ');
    env.RAFTDECK_RUN_URL = control;
    status = { endpoints: endpoints.split(',') };
  } else {
    status = JSON.parse((await call('clusters', 'create', 'dev', ...count, '--json')).stdout);
    await call('clusters', 'pause-leases', 'dev');
    if (owner === 'app') command = raftdeck(['serve', '--no-open'], env);
    await command?.firstLine();
  }
  const pauseFile = await until('the pause file', () => findPauseFile(dir), WAIT_MS);
  return {
    endpoints: status.endpoints,
    pids: status.nodes?.map(({ pid }) => pid) ?? [],
    pauseFile,
    controlUrl: env.RAFTDECK_RUN_URL,
    run: async (...args) => (await call(...args)).stderr,
    async interrupt(signal = 'SIGTERM') {
      command?.process.kill(signal);
      return (await command?.exit)?.stderr ?? '';
    },
  };
}

async function findPauseFile(dir: string): Promise<string | undefined> {
  const files = await readdir(dir, { recursive: true });
  const found = files.find((file) => basename(file) === 'lease-pause');
  return found && join(dir, found);
}

class Client {
  readonly process: ChildProcess;
  #output = '';

  constructor(endpoints: string[]) {
    const args = ['--endpoints', endpoints.join(), '--keepalive-time', '0'];
    this.process = spawn(programPath('etcdctl'), [...args, 'lease', 'keep-alive', '7']);
    this.process.stdout?.on('data', (text) => {
      this.#output += text;
    });
    onTestFinished(() => void this.process.kill('SIGKILL'));
  }

  /** Returns the last TTL that the client received, or 0 once it has given up its lease. */
  ttl(): number | undefined {
    if (this.#output.includes('expired or revoked')) return 0;
    return [...this.#output.matchAll(/TTL\((\d+)\)/g)].map(([, ttl]) => Number(ttl)).at(-1);
  }
}

/** Resolves once the client has the long TTL, and a node has found its process. */
async function connect({ pauseFile }: Scene, endpoints: string[]): Promise<Client> {
  await post({ endpoint: endpoints[0] ?? '' }, 'lease/grant', { ID: 7, TTL });
  const client = new Client(endpoints);
  const isKnown = () =>
    readLedgers(pauseFile).some(({ holds }) =>
      holds.some(({ process }) => process?.pid === client.process.pid),
    );
  await until('the long TTL', () => client.ttl() === LONG_TTL && isKnown(), WAIT_MS);
  return client;
}

interface Path {
  title: string;
  owner: Owner;
  nodes?: number;
  /** The TTL that the client has at the end. If that is the long one, Raftdeck must have named the client. */
  ttl: number;
  /** Returns what Raftdeck printed. The client is connected to the first node. */
  end(scene: Scene): Promise<string>;
}

const command =
  (...lines: string[]) =>
  async (scene: Scene): Promise<string> => {
    let printed = '';
    for (const line of lines) printed += await scene.run(...line.split(' '));
    return printed;
  };
const interrupt = (scene: Scene): Promise<string> => scene.interrupt();
const after =
  (line: string, end: Path['end']) =>
  async (scene: Scene): Promise<string> =>
    (await command(line)(scene)) + (await end(scene));

const RESUME = 'clusters resume-leases dev';
const REMOVE = 'clusters remove dev --yes';
const KILL = 'nodes kill dev n1';

const PATHS: Path[] = [
  { title: 'Resume', owner: 'saved', ttl: TTL, end: command(RESUME) },
  { title: 'Resume in up', owner: 'up', ttl: TTL, end: command('clusters resume-leases up') },
  { title: 'a stop of the node', owner: 'saved', ttl: TTL, end: command('nodes stop dev n1') },
  {
    title: 'a pause of the node, and Resume',
    owner: 'saved',
    ttl: TTL,
    end: command('nodes pause dev n1', RESUME),
  },
  {
    title: 'the removal of the member',
    owner: 'saved',
    nodes: 3,
    ttl: TTL,
    end: command('members remove n1 --cluster dev --yes'),
  },
  {
    title: 'a stop of the cluster',
    owner: 'saved',
    nodes: 3,
    ttl: TTL,
    end: command('clusters stop dev'),
  },
  { title: 'the removal of the cluster', owner: 'saved', ttl: TTL, end: command(REMOVE) },
  {
    title: 'a restore in place of the cluster',
    owner: 'saved',
    ttl: TTL,
    async end(scene) {
      const file = join(await tempDir(), 'dev.db');
      const port = new URL(scene.endpoints[0] ?? '').port;
      const restore = `clusters restore ${file} copy --nodes 1 --base-port ${port}`;
      return command(`clusters snapshot dev ${file}`, REMOVE, restore)(scene);
    },
  },
  {
    title: 'a reset of a test cluster',
    owner: 'run',
    ttl: 0,
    end: async ({ controlUrl }) => {
      expect((await fetch(`${controlUrl}/reset`, { method: 'POST' })).status).toBe(200);
      return '';
    },
  },
  { title: 'the end of up', owner: 'up', ttl: TTL, end: interrupt },
  { title: 'the end of run', owner: 'run', ttl: TTL, end: interrupt },
  { title: 'a kill of run', owner: 'run', ttl: TTL, end: (scene) => scene.interrupt('SIGKILL') },
  { title: 'quitting the app', owner: 'app', ttl: TTL, end: interrupt },
  {
    title: 'Resume while the node hangs',
    owner: 'saved',
    ttl: LONG_TTL,
    end(scene) {
      process.kill(scene.pids[0] as number, 'SIGSTOP');
      return command(RESUME)(scene);
    },
  },
  {
    title: 'a kill of the node, and Resume',
    owner: 'saved',
    ttl: LONG_TTL,
    end: command(KILL, RESUME),
  },
  {
    title: 'a kill of the node, and a stop',
    owner: 'saved',
    ttl: LONG_TTL,
    end: command(KILL, 'clusters stop dev'),
  },
  {
    title: 'a kill of the node, and the removal',
    owner: 'saved',
    ttl: LONG_TTL,
    end: command(KILL, REMOVE),
  },
  {
    title: 'a kill of the node, and quitting',
    owner: 'app',
    ttl: LONG_TTL,
    end: after(KILL, interrupt),
  },
  {
    title: 'a kill of the node, and the end of run',
    owner: 'run',
    ttl: LONG_TTL,
    end: after('fault kill --node n1', interrupt),
  },
];

describe.skipIf(!has('etcdctl') || process.platform !== 'linux')(
  'the long TTL',
  { ...inFull, timeout: 120_000 },
  () => {
    beforeAll(requireBuild);

    it.each(PATHS)(
      'is withdrawn, or its client is named, on $title',
      async ({ owner, nodes = 1, ttl, end }) => {
        const scene = await startScene(owner, nodes);
        const client = await connect(scene, scene.endpoints.slice(0, 1));
        const printed = await end(scene);
        await expect.poll(() => client.ttl(), { timeout: WAIT_MS }).toBe(ttl);
        const [, named] = /could not notify (.*) that .* Restart/.exec(printed) ?? [];
        expect(named).toBe(ttl === LONG_TTL ? `etcdctl (pid ${client.process.pid})` : undefined);
      },
    );

    it('is withdrawn from a client that is at a breakpoint when its cluster is removed', async () => {
      const scene = await startScene('saved', 1);
      const client = await connect(scene, scene.endpoints);
      client.process.kill('SIGSTOP');
      expect(await command(REMOVE)(scene)).not.toContain('notify');
      client.process.kill('SIGCONT');
      await expect.poll(() => client.ttl(), { timeout: WAIT_MS }).toBe(TTL);
    });

    it('is withdrawn from a client that has left a killed node for another', async () => {
      const scene = await startScene('saved', 3);
      const client = await connect(scene, scene.endpoints);
      const ledgers = () => readLedgers(scene.pauseFile);
      const node = ledgers().find(({ holds }) => holds.some((hold) => hold.extendedAtMs));
      await scene.run('nodes', 'kill', 'dev', `n${scene.pids.indexOf(node?.pid ?? 0) + 1}`);
      const hasMoved = () => ledgers().some(({ heirs = [] }) => heirs.some((heir) => heir.process));
      await until('the client to reconnect', hasMoved, WAIT_MS);
      expect(await command(REMOVE)(scene)).not.toContain('notify');
      await expect.poll(() => client.ttl(), { timeout: WAIT_MS }).toBe(TTL);
    });

    it('is not reported for a client that has exited', async () => {
      const scene = await startScene('saved', 1);
      const client = await connect(scene, scene.endpoints);
      await command(KILL)(scene);
      client.process.kill('SIGKILL');
      await once(client.process, 'exit');
      expect(await command(REMOVE)(scene)).not.toContain('notify');
    });
  },
);
