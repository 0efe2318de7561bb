/** Clusters on an etcd binary, which may be a wrapper script, beside other servers that take their ports. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { cp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { FAILURES } from '#contract/raft/failures.ts';
import { probePort } from '#supervisor/ports/ports.ts';
import { etcdVersions } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { findProgram, programPath } from '#test/support/programs/find.ts';
import { url } from '#test/support/tools.ts';
import { requireBuild } from './raftdeck.ts';
import { workspace } from './reset/workspace.ts';

beforeAll(requireBuild);

const ETCD = findProgram('etcd');
const OLDEST_AND_NEWEST = etcdVersions().filter((_, i, all) => i === 0 || i === all.length - 1);
const OTHER_SERVER = 'was not started with the arguments of node n1';
const ADVICE = 'add it as a connection';
const REFUSED = { code: 1, stderr: expect.stringMatching(`${OTHER_SERVER}[^]*${ADVICE}`) };
/** Half of the time for which a command waits for a leader. */
const REFUSAL_MS = 30_000;

/** Waits for as long as the file `etcd.hold` exists. */
const SLOW = `while [ -e "$0.hold" ]; do touch "$0.held"; sleep 0.05; done
exec "$ETCD" "$@"`;
/** Stays alive after its etcd has exited. */
const OUTLIVING = `"$ETCD" "$@" &
echo $! > "$0.pid"
while sleep 0.1; do :; done`;

/** Starts etcd in another session, on another port and in another folder, and forwards the node's port to it. */
const forwardingWrapper = (etcd: string) => `#!${process.execPath}
const { spawn } = require('node:child_process');
const net = require('node:net');
const args = process.argv.slice(2);
const valueAt = (flag) => args.indexOf(flag) + 1;
if (args.includes('--name')) {
  const port = Number(new URL(args[valueAt('--listen-client-urls')]).port);
  args[valueAt('--listen-client-urls')] = 'http://127.0.0.1:' + (port + 1);
  args[valueAt('--data-dir')] += '-elsewhere';
  net.createServer((client) => {
    const server = net.connect(port + 1, '127.0.0.1');
    client.pipe(server).pipe(client);
    for (const end of [client, server]) end.on('error', () => client.destroy());
  }).listen(port, '127.0.0.1');
}
const etcd = spawn(${JSON.stringify(etcd)}, args, { detached: true, stdio: 'inherit' });
etcd.on('exit', (code) => process.exit(code ?? 1));
process.on('SIGTERM', () => etcd.kill());
`;

/** Passes the arguments on as variables, so that etcd's command line has none of them. */
const variablesWrapper = (etcd: string) => `#!${process.execPath}
const line = process.argv.slice(2).join('\\0');
const env = {};
for (const [, name, value] of line.matchAll(/--([\\w-]+)[=\\0]([^\\0]*)/g)) {
  env['ETCD_' + name.toUpperCase().replaceAll('-', '_')] = value;
}
const args = line.includes('--name') ? [] : process.argv.slice(2);
process.execve(${JSON.stringify(etcd)}, ['etcd', ...args], env);
`;

/** Returns a script that starts a node with `body`, and runs etcd directly for other uses, such as --version. */
function shellWrapper(etcd: string, body = 'exec "$ETCD" "$@"'): string {
  return `#!/bin/sh\nETCD='${etcd}'\ncase "$*" in *--name*) ;; *) exec "$ETCD" "$@";; esac\n${body}\n`;
}

/** Returns a workspace in which ./etcd is this script. */
async function withWrapper(script: string) {
  const space = await workspace();
  const wrapper = join(space.dir, 'etcd');
  await writeFile(wrapper, script, { mode: 0o755 });
  const options = `--port ${space.port} --engine ./etcd`;
  /** Starts a command, and waits until the slow wrapper holds its etcd back. */
  const runHeld = async (line: string) => {
    await writeFile(`${wrapper}.hold`, '');
    const { exit } = space.start(line);
    await until('etcd is held', () => existsSync(`${wrapper}.held`));
    return { exit };
  };
  const expectUsable = async () => {
    await space.ok('keys put /mode own --cluster shop');
    expect(await space.mode()).toBe('own');
  };
  const create = `clusters create shop --nodes 1 ${options}`;
  const release = () => rm(`${wrapper}.hold`);
  return { ...space, wrapper, options, create, runHeld, release, expectUsable };
}

type Space = Awaited<ReturnType<typeof withWrapper>>;

/** Returns the flags of an etcd that is started by hand on the node's client port, with the data in `./other`. */
function otherFlags({ dir, port }: Pick<Space, 'dir' | 'port'>): string[] {
  const [client, peer] = [url(port), url(port + 1)];
  return [
    ...[
      '--data-dir',
      join(dir, 'other'),
      '--listen-client-urls',
      client,
      '--advertise-client-urls',
      client,
    ],
    ...[
      '--listen-peer-urls',
      peer,
      '--initial-advertise-peer-urls',
      peer,
      '--initial-cluster',
      `default=${peer}`,
    ],
  ];
}

/** Starts such an etcd, and returns a function that kills it. */
async function startOther(etcd: string, space: Space): Promise<() => Promise<unknown>> {
  const other = spawn(etcd, otherFlags(space), { stdio: 'ignore' });
  onTestFinished(() => void other.kill('SIGKILL'));
  await until('the other etcd serves', () =>
    fetch(`${url(space.port)}/version`).catch(() => false),
  );
  return () => Promise.all([once(other, 'exit'), other.kill('SIGKILL')]);
}

/** Tries every route by which a command writes to the cluster. */
async function expectNoWrite({ fails, mode, port }: Space): Promise<void> {
  await fails('keys put /mode misdirected --cluster shop', OTHER_SERVER);
  await fails('keys put /mode misdirected --cluster shop --user root:secret', OTHER_SERVER);
  await fails(
    `exec --cluster shop -- ${programPath('etcdctl')} put /mode misdirected`,
    OTHER_SERVER,
  );
  expect(await mode(`--endpoints 127.0.0.1:${port}`)).not.toBe('misdirected');
}

describe.each(OLDEST_AND_NEWEST)('etcd $version', inFull, ({ path = '', version }) => {
  it('is usable after a restart with data, with an added member, and once it is secured', async () => {
    const { ok, mode, create, expectUsable } = await withWrapper(shellWrapper(path));
    await ok(create);
    await expectUsable();
    await ok('clusters stop shop');
    await ok('clusters start shop');
    await ok('members add --cluster shop');
    await ok('clusters secure shop --yes');
    const read = await ok(`exec --cluster shop --node n2 -- ${programPath('etcdctl')} get /mode`);
    expect([await mode(), read.stdout]).toEqual(['own', '/mode\nown\n']);
    await ok('clusters stop shop');
  });

  it('shows as running if it starts without a quorum, and is usable once it has one', async () => {
    const { ok, start, fails, options, expectUsable } = await withWrapper(shellWrapper(path));
    await ok(`clusters create shop --nodes 3 --no-start ${options}`);
    await ok('nodes start shop n1');
    const state = async () =>
      JSON.parse((await start('clusters status shop --json').exit).stdout).nodes[0].state;
    await until('the node is running', async () => (await state()) === 'running');
    await fails('exec --cluster shop -- true', 'is not responding');
    await ok('clusters start shop');
    await expectUsable();
    await ok('clusters stop shop');
  });

  it('is usable after the recovery from a lost quorum', async () => {
    const { ok, options, expectUsable } = await withWrapper(shellWrapper(path));
    await ok(`clusters create shop --nodes 3 ${options}`);
    for (const node of ['n2', 'n3']) await ok(`nodes kill shop ${node}`);
    await ok('clusters recover shop --node n1 --yes');
    await expectUsable();
    await ok('clusters stop shop');
  });

  it.each([
    ['forwards its port and moves its data', forwardingWrapper],
    ['turns its arguments into variables', variablesWrapper],
  ])('is usable behind a wrapper that %s', async (_, wrapperOf) => {
    const { ok, create, expectUsable } = await withWrapper(wrapperOf(path));
    await ok(create);
    await expectUsable().finally(() => ok('clusters stop shop'));
  });

  it.each(['http://localhost:3000', '*'])("is usable with a user's --cors=%s", async (origin) => {
    const { ok, port, create, expectUsable } = await withWrapper(shellWrapper(path));
    await ok(`${create} --node-flag cors=${origin}`);
    await expectUsable();
    const { headers } = await fetch(`${url(port)}/version`, { headers: { origin } });
    expect(headers.get('access-control-allow-origin')).toBe(origin);
    await ok('clusters stop shop');
  });

  it('is usable if 0.12.0 has left it running with its constant origin', async () => {
    const asReleased = `exec "$ETCD" $(echo "$@" | sed 's|//[^ ]*[.]invalid|//none.invalid|')`;
    const { ok, folder, create, expectUsable } = await withWrapper(shellWrapper(path, asReleased));
    await ok(`${create} --no-start`);
    await ok('nodes start shop n1');
    const pidFile = join(folder, 'nodes/n1/node.pid');
    await writeFile(
      pidFile,
      (await readFile(pidFile, 'utf8')).replace(/[\w-]+\.invalid/, 'none.invalid'),
    );
    await ok('clusters start shop');
    await expectUsable();
    await ok('clusters stop shop');
  });

  it.each(['another etcd', 'a copy of its data'])(
    'sends no write to %s that takes the port of a slow wrapper',
    async (kind) => {
      const space = await withWrapper(shellWrapper(path, SLOW));
      const { ok, dir, folder, create, runHeld, release, expectUsable } = space;
      await ok(create);
      await ok('clusters stop shop');
      if (kind !== 'another etcd')
        await cp(join(folder, 'nodes/n1/data'), join(dir, 'other'), { recursive: true });
      const { exit } = await runHeld('clusters start shop');
      const killOther = await startOther(path, space);
      expect(await exit).toMatchObject(REFUSED);
      await expectNoWrite(space);
      await killOther();
      await release();
      await ok('clusters start shop');
      await expectUsable();
      await ok('clusters stop shop');
    },
  );

  it('sends no write to the etcd that takes the port after its own has exited, while the app is open', async () => {
    const space = await withWrapper(shellWrapper(path, OUTLIVING));
    const { ok, start, port, wrapper, create, expectUsable } = space;
    await ok(create);
    const app = start('serve --no-open');
    await app.firstLine();
    await expectUsable();
    process.kill(Number(await readFile(`${wrapper}.pid`, 'utf8')), 'SIGKILL');
    await until('the port is free', async () => (await probePort(port)) === null);
    await startOther(path, space);
    await expectNoWrite(space);
    app.process.kill('SIGTERM');
    await app.exit;
  });

  it('is refused within seconds if its wrapper ignores the arguments, and works as a connection', async () => {
    const space = await withWrapper('');
    const { ok, start, mode, port, wrapper, options, create } = space;
    await writeFile(wrapper, shellWrapper(path, `exec "$ETCD" ${otherFlags(space).join(' ')}`));
    for (const line of [`up --nodes 1 --data-dir up ${options}`, create]) {
      const startedAtMs = performance.now();
      expect(await start(line).exit).toMatchObject(REFUSED);
      expect(performance.now() - startedAtMs).toBeLessThan(REFUSAL_MS);
    }
    await expectNoWrite(space);
    await ok(`connections add service --endpoints ${url(port)}`);
    await ok('keys put /mode remote --cluster service');
    expect(await mode('--cluster service')).toBe('remote');
    await ok('clusters stop shop');
  });

  it.skipIf(version.startsWith('3.4'))(
    'is refused if its wrapper moves HTTP to another port',
    async () => {
      const { ok, start, port, wrapper, create } = await withWrapper('');
      await writeFile(
        wrapper,
        shellWrapper(path, `exec "$ETCD" "$@" --listen-client-http-urls ${url(port + 1)}`),
      );
      expect(await start(create).exit).toMatchObject(REFUSED);
      await ok('clusters stop shop');
    },
  );
});

describe.skipIf(!ETCD)('an etcd binary', inFull, () => {
  it.each(['bundled', ETCD])(
    'is not mistaken for the first node of a cluster of %s',
    async (engine) => {
      const space = await withWrapper(shellWrapper(ETCD ?? '', SLOW));
      const { ok, port, create, runHeld } = space;
      const { exit } = await runHeld(create);
      await ok(`clusters create other --data-dir other --port ${port} --engine ${engine}`);
      expect(await exit).toMatchObject(REFUSED);
      await expectNoWrite(space);
      await ok('clusters stop other --data-dir other');
      await ok('clusters stop shop');
    },
  );

  it("gets an error that names Raftdeck's nodes for the features that need them", async () => {
    const { port, ok, fails } = await workspace();
    await ok(`clusters create shop --nodes 1 --port ${port} --engine ${ETCD}`);
    for (const failure of FAILURES) {
      await fails(`fault ${failure} shop`, "this needs Raftdeck's own Raft nodes");
    }
    await fails('clusters pause-leases shop', 'this needs Raftdeck nodes');
  });
});
