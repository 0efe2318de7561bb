/** Runs nodes on one data folder, each as process 1 of its own pid, network and UTS namespaces, as containers do. */
import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import type { TestServer } from '#remote/testing/server.ts';
import { OUR_NODE, READY, Workplace } from '../compat/support/started.ts';
import { inFull } from '../support/full.ts';

const UNSHARE = ['--map-root-user', '--pid', '--net', '--uts', '--mount-proc', '--kill-child'];
const canUnshare = spawnSync('unshare', [...UNSHARE, 'true']).status === 0;

function container(workplace: Workplace, host: string, socket: string): TestServer {
  return workplace.start(
    ['unshare', ...UNSHARE, 'sh', '-c', 'hostname "$0" && exec "$@"', host, ...OUR_NODE],
    `--listen-client-urls unix://${socket} --listen-peer-urls unix://${socket}.peer
      --initial-advertise-peer-urls unix://peer`,
  );
}

describe.skipIf(!canUnshare)('containers on one volume', inFull, () => {
  test.each(['box1', 'box2'])('%s starts only after box1 has crashed', async (host) => {
    const workplace = new Workplace();
    const first = container(workplace, 'box1', 'first');
    await first.waitForLog(READY);
    const { code, stderr } = await container(workplace, host, 'second').exit;
    expect(stderr).toContain('is in use by process 1');
    expect(code).toBe(2);
    await workplace.call('unix://first', '/v3/kv/put', { key: 'aw==', value: 'dg==' });
    await first.kill();
    await container(workplace, host, 'second').waitForLog(READY);
    expect(await workplace.call('unix://second', '/v3/kv/range', { key: 'aw==' })).toMatchObject({
      kvs: [{ value: 'dg==' }],
    });
  });
});
