/** Clusters on an etcd binary that is a wrapper script: one that starts etcd late, and one that hides it. */
import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { FAILURES } from '#contract/raft/failures.ts';
import { REPORT_DUE_MS } from '#supervisor/readiness.ts';
import { etcdVersions } from '#test/support/etcd-versions.mjs';
import { inFull } from '#test/support/full.ts';
import { findProgram } from '#test/support/programs/find.mjs';
import { requireBuild } from './raftdeck.ts';
import { workspace } from './reset/workspace.ts';

beforeAll(requireBuild);

const ETCD = findProgram('etcd');

/** Returns a workspace whose ./etcd waits before it starts a node, for as long as the file `hold` exists. */
async function withSlowEtcd(etcd: string | undefined) {
  const space = await workspace();
  const [hold, held] = [join(space.dir, 'hold'), join(space.dir, 'held')];
  const wait = `while [ -e '${hold}' ]; do touch '${held}'; sleep 0.05; done`;
  const script = `#!/bin/sh\ncase "$*" in *--name*) ${wait};; esac\nexec '${etcd}' "$@"\n`;
  await writeFile(join(space.dir, 'etcd'), script, { mode: 0o755 });

  /** Runs a command while another cluster takes the port, and expects it to fail once etcd has continued. */
  const losePort = async (line: string, meanwhile: () => Promise<unknown>, otherFlags = '') => {
    await writeFile(hold, '');
    const slow = space.start(line);
    await until('etcd is held', () => existsSync(held));
    const other = space.start(
      `up --json --nodes 1 --data-dir other --port ${space.port}${otherFlags}`,
    );
    await other.firstLine();
    await meanwhile();
    await rm(hold);
    const { code, stderr } = await slow.exit;
    expect({ code, stderr }).toMatchObject({ code: 1, stderr: expect.stringContaining('in use') });
    other.process.kill('SIGTERM');
    await other.exit;
  };
  const create = `clusters create shop --nodes 1 --port ${space.port} --engine ./etcd`;
  return { ...space, create, losePort };
}

describe.each(etcdVersions())('etcd $version', inFull, ({ path }) => {
  it('is not mistaken for the server that takes its port after a kill', async () => {
    const { ok, folder, create, losePort } = await withSlowEtcd(path);
    await ok(create);
    await ok('nodes kill shop n1');
    // Without this file, every start would be a second late.
    expect(existsSync(join(folder, 'nodes/n1/data/member/wal/0.tmp'))).toBe(true);
    await losePort('clusters start shop', async () => {
      const { nodes } = JSON.parse((await ok('clusters status shop --json')).stdout);
      expect(nodes).toMatchObject([{ state: 'starting', version: null }]);
    });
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

describe.skipIf(!ETCD)('an etcd binary', inFull, () => {
  it.each(['bundled', ETCD])(
    'is not mistaken for a cluster of %s on its port once its report is overdue',
    async (engine) => {
      const { create, losePort } = await withSlowEtcd(ETCD);
      const untilOverdue = () => {
        const overdueAtMs = performance.now() + REPORT_DUE_MS + 3_000;
        return until('the report is overdue', () => performance.now() > overdueAtMs, 30_000);
      };
      await losePort(create, untilOverdue, ` --engine ${engine}`);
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
