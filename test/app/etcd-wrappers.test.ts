/** Clusters on an etcd binary that is a wrapper script: one that starts etcd late, and some that hide it. */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { cp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { FAILURES } from '#contract/raft/failures.ts';
import { probePort } from '#supervisor/ports/ports.ts';
import { REPORT_DUE_MS } from '#supervisor/readiness.ts';
import { etcdVersions } from '#test/support/etcd-versions.mjs';
import { inFull } from '#test/support/full.ts';
import { findProgram } from '#test/support/programs/find.mjs';
import { url } from '#test/support/tools.ts';
import { requireBuild } from './raftdeck.ts';
import { workspace } from './reset/workspace.ts';

beforeAll(requireBuild);

const ETCD = findProgram('etcd');
const PORT_IN_USE = { code: 1, stderr: expect.stringContaining('in use') };
const SLOW_TO_STOP = `trap 'touch "$0.stopping"; sleep 2; exit' TERM`;

/** Returns a workspace whose ./etcd waits before it starts a node, for as long as the file `hold` exists. */
async function withSlowEtcd(etcd: string | undefined, trap = '') {
  const space = await workspace();
  const [hold, held] = [join(space.dir, 'hold'), join(space.dir, 'held')];
  const wait = `while [ -e '${hold}' ]; do echo $$ > '${held}'; sleep 0.05; done`;
  const script = `#!/bin/sh\n${trap}\ncase "$*" in *--name*) ${wait};; esac\nexec '${etcd}' "$@"\n`;
  await writeFile(join(space.dir, 'etcd'), script, { mode: 0o755 });

  /** Starts a command, and waits until its etcd is held. */
  const runHeld = async (line: string) => {
    await writeFile(hold, '');
    const slow = space.start(line);
    await until('etcd is held', () => existsSync(held));
    return slow;
  };
  /** Starts a command, and lets another cluster take the port while etcd is held. */
  const takePort = async (line: string, otherEngine = 'bundled') => {
    const slow = await runHeld(line);
    const other = space.start(
      `up --json --nodes 1 --data-dir other --port ${space.port} --engine ${otherEngine}`,
    );
    await other.firstLine();
    const stopOther = async () => {
      other.process.kill('SIGTERM');
      await other.exit;
    };
    return { exit: slow.exit, interrupt: () => slow.process.kill('SIGINT'), stopOther };
  };
  const create = `clusters create shop --nodes 1 --port ${space.port} --engine ./etcd`;
  return { ...space, create, runHeld, takePort, release: () => rm(hold) };
}

describe.each(etcdVersions())('etcd $version', inFull, ({ path }) => {
  it('is not mistaken for the server that takes its port after a kill', async () => {
    const { ok, fails, folder, create, takePort, release } = await withSlowEtcd(path);
    await ok(create);
    await ok('nodes kill shop n1');
    // Without this file, every start would be a second late.
    expect(existsSync(join(folder, 'nodes/n1/data/member/wal/0.tmp'))).toBe(true);
    const { exit, stopOther } = await takePort('clusters start shop');
    await fails('keys put /mode misdirected --cluster shop', 'connection refused');
    await release();
    expect(await exit).toMatchObject(PORT_IN_USE);
    await stopOther();
  });

  it('writes to its database at a start without a quorum, which shows an etcd whose log is elsewhere', async () => {
    const { ok, dir, folder, port } = await workspace();
    const script = `#!/bin/sh\nexec '${path}' "$@" --wal-dir "$0-$2"\n`;
    await writeFile(join(dir, 'etcd'), script, { mode: 0o755 });
    await ok(`clusters create shop --nodes 3 --port ${port} --engine ./etcd`);
    await ok('clusters stop shop');
    const modifiedMs = () => statSync(join(folder, 'nodes/n1/data/member/snap/db')).mtimeMs;
    const beforeMs = modifiedMs();
    await ok('nodes start shop n1');
    try {
      await until('the database is modified', () => modifiedMs() !== beforeMs);
    } finally {
      await ok('clusters stop shop');
    }
  });
});

/** Starts etcd in another session, on another port and in another folder, and forwards the node's port to it. */
const HIDING_WRAPPER = `#!${process.execPath}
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
const etcd = spawn(${JSON.stringify(ETCD)}, args, { detached: true, stdio: 'inherit' });
etcd.on('exit', (code) => process.exit(code ?? 1));
process.on('SIGTERM', () => etcd.kill());
`;

/** Runs etcd silently, with another token and another data folder. With `isService`, etcd is not its descendant. */
function anonymousWrapper(isService: boolean): string {
  const run = `'${ETCD}' $(echo "$@" | sed 's/-token [^ ]*/-token own/; s/--data-dir [^ ]*//') --data-dir "$0-$2" >/dev/null 2>&1`;
  const service = `pid=$(setsid ${run} & echo $!)
trap 'kill $pid; exit' TERM
while sleep 0.1; do :; done`;
  return `#!/bin/sh
case "$*" in *--name*) echo "$2" >> "$0.launches";; *) exec '${ETCD}' "$@";; esac
${isService ? service : `exec ${run}`}
`;
}

async function withAnonymousEtcd(isService: boolean) {
  const space = await workspace();
  await writeFile(join(space.dir, 'etcd'), anonymousWrapper(isService), { mode: 0o755 });
  const launches = () => readFileSync(join(space.dir, 'etcd.launches'), 'utf8').trim().split('\n');
  return { ...space, launches };
}

describe.skipIf(!ETCD)('an etcd binary', inFull, () => {
  it.each(['bundled', ETCD])('is not mistaken for a cluster of %s', async (engine) => {
    const { create, takePort, release } = await withSlowEtcd(ETCD);
    const { exit, stopOther } = await takePort(create, engine);
    await release();
    expect(await exit).toMatchObject(PORT_IN_USE);
    await stopOther();
  });

  it.runIf(process.platform === 'linux').each(['clusters create shop', 'up'])(
    'fails %s if another server has its port for the entire wait',
    async (command) => {
      const { takePort, release, port, start } = await withSlowEtcd(ETCD);
      const line = `${command} --nodes 1 --port ${port} --engine ./etcd`;
      const { exit, stopOther } = await takePort(line, ETCD);
      const result = await exit;
      await start('clusters stop shop').exit;
      await Promise.all([release(), stopOther()]);
      expect(result).toMatchObject(PORT_IN_USE);
    },
  );

  it.runIf(process.platform === 'linux')(
    'keeps starting after Ctrl-C during the restart that identifies the server on its port',
    async () => {
      const { ok, dir, port, create, takePort, release } = await withSlowEtcd(ETCD, SLOW_TO_STOP);
      const { exit, interrupt, stopOther } = await takePort(create, ETCD);
      await until('the wrapper is stopping', () => existsSync(join(dir, 'etcd.stopping')), 120_000);
      interrupt();
      expect(await exit).toMatchObject({
        signal: 'SIGINT',
        stderr: expect.stringContaining('Finishing the restart'),
      });
      await stopOther();
      await release();
      try {
        await until('etcd serves', () => fetch(`${url(port)}/version`).catch(() => false));
        await ok('keys put /mode own --cluster shop');
      } finally {
        await ok('clusters stop shop');
      }
    },
  );

  it('is not mistaken for a copy of its data that is started by hand', async () => {
    const { ok, fails, dir, folder, port, create, runHeld, release } = await withSlowEtcd(ETCD);
    await ok(create);
    await ok('clusters stop shop');
    await cp(join(folder, 'nodes/n1/data'), join(dir, 'copy'), { recursive: true });
    const slow = await runHeld('clusters start shop');
    const [client, peer] = [url(port), url(port + 1)];
    const flags = `--listen-client-urls ${client} --advertise-client-urls ${client} --listen-peer-urls ${peer}`;
    const copy = spawn(ETCD ?? '', ['--data-dir', join(dir, 'copy'), ...flags.split(' ')], {
      stdio: 'ignore',
    });
    onTestFinished(() => void copy.kill('SIGKILL'));
    await until('the copy serves', () => fetch(`${client}/version`).catch(() => false));
    await fails('keys put /mode misdirected --cluster shop', 'connection refused');
    await release();
    expect(await slow.exit).toMatchObject(PORT_IN_USE);
  });

  it('sends no write to the server that takes its port after nodes start has exited', async () => {
    const { ok, fails, mode, port, create, takePort, release } = await withSlowEtcd(ETCD);
    await ok(create);
    await ok('nodes stop shop n1');
    const { exit, stopOther } = await takePort('nodes start shop n1', ETCD);
    await exit;
    const overdueAtMs = performance.now() + REPORT_DUE_MS;
    await until('the report is overdue', () => performance.now() > overdueAtMs);
    await fails('keys put /mode misdirected --cluster shop', 'connection refused');
    expect(await mode(`--endpoints 127.0.0.1:${port}`)).toBe('');
    await stopOther();
    await release();
    await ok('clusters start shop');
    await ok('keys put /mode own --cluster shop');
  });

  it('is not mistaken for a member of the same name that has no quorum yet', async () => {
    const { ok, start, mode, port, create, runHeld, release } = await withSlowEtcd(ETCD);
    const inOther = (line: string) => ok(`${line} --data-dir other`);
    await inOther(`clusters create other --no-start --port ${port} --engine ${ETCD}`);
    const slow = await runHeld(create);
    try {
      await inOther('nodes start other n1');
      await inOther('clusters start other');
      await start('keys put /mode misdirected --cluster shop').exit;
      await release();
      expect(await slow.exit).toMatchObject(PORT_IN_USE);
      expect(await mode(`--endpoints 127.0.0.1:${port}`)).toBe('');
    } finally {
      await inOther('clusters stop other');
    }
  });

  it('starts with one launch if its wrapper replaces the token and the data folder', async () => {
    const { port, ok, launches } = await withAnonymousEtcd(false);
    await ok(`clusters create shop --nodes 1 --port ${port} --engine ./etcd`);
    await ok('clusters stop shop');
    expect(launches()).toEqual(['n1']);
  });

  it.runIf(process.platform === 'linux')(
    'starts such nodes as services, and restarts them only the first time',
    async () => {
      const count = 3;
      const { port, ok, mode, launches } = await withAnonymousEtcd(true);
      const created = await ok(
        `clusters create shop --nodes ${count} --port ${port} --engine ./etcd`,
      );
      try {
        expect(created.stdout).toContain(`healthy, ${count} of ${count} nodes up`);
        expect(launches()).toHaveLength(3 * count);
        await ok('keys put /mode service --cluster shop');
        await ok('nodes stop shop n1');
        await until('the service has stopped', async () => (await probePort(port)) === null);
        await ok('nodes start shop n1');
        await until('the key is served', async () => (await mode()) === 'service');
        await ok('clusters start shop');
        expect(launches()).toHaveLength(3 * count + 1);
      } finally {
        await ok('clusters stop shop');
      }
    },
  );

  it('starts behind a forwarded port, with its data in another folder', async () => {
    const { dir, port, ok, mode } = await workspace();
    await writeFile(join(dir, 'etcd'), HIDING_WRAPPER, { mode: 0o755 });
    await ok(`clusters create shop --nodes 1 --port ${port} --engine ./etcd`);
    try {
      await ok('keys put /mode forwarded --cluster shop');
      expect(await mode()).toBe('forwarded');
      expect(JSON.parse((await ok('clusters status shop --json')).stdout).health).toBe('healthy');
    } finally {
      await ok('clusters stop shop');
    }
  });

  it("gets an error that names Raftdeck's nodes for the features that need them", async () => {
    const { port, ok, fails } = await workspace();
    await ok(`clusters create shop --nodes 1 --port ${port} --engine ${ETCD}`);
    for (const failure of FAILURES) {
      await fails(`fault ${failure} shop`, "this needs Raftdeck's own Raft nodes");
    }
    await fails('clusters pause-leases shop', 'this needs Raftdeck nodes');
  });
});
