/** Tests the listen URLs beyond one scheme on one port, on our node and on etcd 3.7. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { freePorts } from '#base/testing/free-ports.ts';
import type { Command } from '#remote/testing/server.ts';
import { builtEtcd } from '../support/etcd-versions.ts';
import { inFull } from '../support/full.ts';
import { has } from '../support/programs/find.ts';
import { etcdctl, RAFTDECK, url } from '../support/tools.ts';
import { OUR_NODE, READY, Workplace } from './support/started.ts';

const ETCD = builtEtcd('3.7.4');
const SERVERS: [string, Command | undefined, object][] = [
  ['raftdeck', OUR_NODE, {}],
  ['etcd 3.7', ETCD === undefined ? undefined : [ETCD], inFull],
];

function flagsOf(name: string, client: string, peer: string, advertised = client): string {
  return `--name ${name} --listen-client-urls ${client} --advertise-client-urls ${advertised}
    --listen-peer-urls ${peer} --initial-advertise-peer-urls ${peer} --heartbeat-interval 50 --election-timeout 500`;
}

for (const [title, found, tier] of SERVERS) {
  const command = found as Command;
  describe.skipIf(found === undefined || process.platform === 'win32')(title, tier, () => {
    test.runIf(has('etcdctl'))('serves http and https on one port', async () => {
      const [plain, peer] = (await freePorts(2)).map(url) as [string, string];
      const secure = plain.replace('http', 'https');
      const workplace = new Workplace();
      await workplace
        .start(command, `${flagsOf('a', `${plain},${secure}`, peer)} --auto-tls`)
        .waitForLog(READY);
      expect(etcdctl([plain], 'put', 'k', 'v').stdout).toBe('OK\n');
      const overTls = ['--insecure-skip-tls-verify', '--insecure-transport=false'];
      expect(etcdctl([secure], ...overTls, 'get', 'k').stdout).toBe('k\nv\n');
      for (const one of [plain, secure]) {
        expect(await workplace.call(one, '/health')).toMatchObject({ health: 'true' });
      }
    });

    test.runIf(has('etcdctl'))(
      'replaces the sockets of a killed process, and removes its own',
      async () => {
        const workplace = new Workplace();
        const socket = join(workplace.dir, 'client.sock');
        const flags = flagsOf('a', `unix://${socket}`, 'unix://localhost:1');
        const first = workplace.start(command, flags);
        await first.waitForLog(READY);
        expect(etcdctl([`unix://${socket}`], 'put', 'k', 'v').stdout).toBe('OK\n');
        await first.kill();
        expect(existsSync(socket)).toBe(true);
        const second = workplace.start(command, flags);
        await second.waitForLog(READY);
        expect(etcdctl([`unix://${socket}`], 'get', 'k').stdout).toBe('k\nv\n');
        await second.kill('SIGTERM');
        expect([socket, join(workplace.dir, 'localhost:1')].filter(existsSync)).toEqual([]);
      },
    );

    // etcd's members dial unixs:// with TLS but listen without it, so they cannot reach each other.
    const schemes = command === OUR_NODE ? ['unix', 'unixs'] : ['unix'];
    test.for(schemes)('a learner joins over %s://', inFull, async (scheme) => {
      const workplace = new Workplace();
      const at = (n: number): string => `${scheme}://localhost:${n}`;
      const [port] = (await freePorts(1)) as [number];
      const tls = scheme === 'unixs' ? '--auto-tls --peer-auto-tls' : '';
      await workplace
        .start(command, `${flagsOf('a', `${at(1)},${url(port)}`, at(2), at(1))} ${tls}`)
        .waitForLog(READY);
      await workplace.call(url(port), '/v3/kv/put', { key: 'aw==', value: 'dg==' });
      await workplace.call(url(port), '/v3/cluster/member/add', {
        peerURLs: [at(4)],
        isLearner: true,
      });
      const joins = `--initial-cluster a=${at(2)},b=${at(4)} --initial-cluster-state existing ${tls}`;
      await workplace.start(command, `${flagsOf('b', at(3), at(4))} ${joins}`).waitForLog(READY);
      const read = () => workplace.call(at(3), '/v3/kv/range', { key: 'aw==', serializable: true });
      await expect.poll(read).toMatchObject({ kvs: [{ value: 'dg==' }] });

      // The command line reaches the cluster through the TCP port, which no member advertises.
      const args = [
        RAFTDECK,
        'keys',
        'get',
        'k',
        '--endpoints',
        url(port),
        '--data-dir',
        join(workplace.dir, 'app'),
      ];
      expect(spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout.trim()).toBe('v');
    });
  });
}
