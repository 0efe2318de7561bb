/** Scans real servers through a link with delay. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { PutRequest, type RequestOp } from '#proto/etcd/rpc.ts';
import { Access } from '#remote/access.ts';
import { EtcdConnection } from '#remote/connection.ts';
import { responseBytesOf } from '#remote/range-response.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { enableAuth, etcdctl } from '#remote/testing/etcdctl.ts';
import { SlowLink } from '#remote/testing/slow-link.ts';
import { type ClusterOptions, startMember, type TestMember } from '#test/support/cluster.ts';
import { builtEtcd } from '#test/support/etcd-versions.ts';
import { inFull } from '#test/support/full.ts';
import { type ScanPage, scanPages } from './paged-scan.ts';

const KEYS = 3_000;
const NAMES = Array.from({ length: KEYS }, (_, i) => `/app/${String(i).padStart(4, '0')}`);
const VALUE = Buffer.alloc(2_000, 'v');

const SERVERS: [name: string, options: ClusterOptions | false, canStream: boolean][] = [
  ['our node', { engine: 'raftdeck' }, true],
  ['etcd 3.7', etcdOf('3.7.4'), true],
  ['etcd 3.5', etcdOf('3.5.37'), false],
];

function etcdOf(version: string): ClusterOptions | false {
  const program = builtEtcd(version);
  return program !== undefined && { engine: 'etcd', command: [program] };
}

for (const [name, options, canStream] of SERVERS) {
  describe.skipIf(options === false)(`a scan of ${name} at a distance`, inFull, () => {
    let member: TestMember;
    let direct: EtcdConnection;

    beforeAll(async () => {
      const { engine, ...rest } = options as ClusterOptions;
      member = await startMember(engine, [], rest);
      direct = new EtcdConnection([member.clientUrl]);
      for (let at = 0; at < KEYS; at += 100) {
        const success = NAMES.slice(at, at + 100).map((key): RequestOp => {
          const value = { ...PutRequest.create(), key: Buffer.from(key), value: VALUE };
          return { request: { $case: 'requestPut', value } };
        });
        await direct.txn({ success });
      }
    });
    afterAll(async () => {
      direct?.dispose();
      await member?.dispose();
    });

    async function connect(access = new Access()) {
      const link = await SlowLink.open({ roundTripMs: 20 });
      link.leadsTo(member.clientUrl);
      const etcd = new EtcdConnection([link.url], { access });
      onTestFinished(() => {
        etcd.dispose();
        link.close();
      });
      const scan = async (afterPage: (pages: number) => unknown = () => {}, prefix = '/app/') => {
        const range = { prefix: Buffer.from(prefix), keysOnly: false, revision: 0, mayMix: false };
        const pages: ScanPage[] = [];
        for await (const page of scanPages(etcd, range, new AbortController().signal)) {
          await afterPage(pages.push(page));
        }
        expect(pages.flatMap(({ rows }) => rows.map(({ key }) => key.toString()))).toEqual(NAMES);
        return pages;
      };
      return { link, scan, ranges: vi.spyOn(etcd, 'range') };
    }

    it('reads one revision with few requests, while keys are deleted', async () => {
      const { scan, ranges } = await connect();
      const key = Buffer.from(NAMES.at(-1) as string);
      const pages = await scan((n) => n === 1 && direct.deleteRange({ key }));
      await direct.put({ key, value: VALUE });
      expect(ranges.mock.calls.length).toBeLessThanOrEqual(canStream ? 1 : 9);
      // A search skips a page if these bytes lack its text.
      for (const { rows } of pages.filter((page) => page.rows.length > 0)) {
        const [bytes, last] = [responseBytesOf(rows), rows.at(-1)];
        expect(bytes?.includes(rows[0]?.key as Buffer)).toBe(true);
        expect(bytes?.includes(last?.value as Buffer, bytes.indexOf(last?.key as Buffer))).toBe(
          true,
        );
        expect(bytes?.length).toBeLessThan(1.1 * 1024 * 1024);
      }
    });

    it.runIf(canStream)('continues after the connection of its stream is cut', async () => {
      const { link, scan, ranges } = await connect();
      await scan((n) => n === 2 && link.cut());
      expect(ranges.mock.calls.length).toBeGreaterThan(1);
    });

    it.skipIf(!hasEtcd)('reads only what the user may read', async () => {
      enableAuth((...args) => etcdctl('--endpoints', member.clientUrl, ...args));
      const user = { name: 'somebody', password: 'word' };
      const { scan, ranges } = await connect(new Access({ user }));
      await scan();
      expect(ranges.mock.calls.length).toBeLessThanOrEqual(canStream ? 1 : 9);
      await expect(scan(() => {}, '/')).rejects.toMatchObject({ code: 'PermissionDenied' });
    });
  });
}
