/** Runs real clients against real nodes, and reads their requests as the Clients view and the command do. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { request } from 'node:http';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { effectText, resultText, spanText } from '#common/clients/wording.ts';
import type { ClientList, RequestRow } from '#contract/clients/rows.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { ClusterOverview } from '#contract/overview/overview.ts';
import { Compare_CompareTarget as Target } from '#proto/etcd/rpc.ts';
import { removeDir, TestCluster, tempDir } from '#test/support/cluster.ts';
import { inFull } from '#test/support/full.ts';
import { hasPostgres } from '#test/support/postgres.ts';
import { has, programPath } from '#test/support/programs/find.ts';
import type { App } from '../app/app.ts';
import { bytes, openApp, TestClient, text } from '../testing/client.ts';
import { requestJsonLine } from './json-lines.ts';
import { etcdctl, post, reasons, record } from './testing/recording.ts';

const SECRET = '{"kind":"Secret","apiVersion":"v1","data":{"token":"aHVudGVyMg=="}}';
const dataDir = tempDir();
let app: App;
let client: TestClient;
const children: ChildProcess[] = [];
const streams: { close(): void }[] = [];

beforeAll(async () => {
  app = await openApp(dataDir);
  client = new TestClient(app);
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill('SIGKILL');
  for (const stream of streams.splice(0)) stream.close();
});
afterAll(async () => {
  await app.close('stop');
  removeDir(dataDir);
});

function inBackground(endpoint: string, ...args: string[]): ChildProcess {
  const child = spawn(programPath('etcdctl'), [`--endpoints=${endpoint}`, ...args]);
  children.push(child);
  return child;
}

function listWhere(clusterId: string, holds: (list: ClientList) => boolean): Promise<ClientList> {
  const stream = client.open('clients.follow', { clusterId });
  streams.push(stream);
  return until(`${holds}`, () => stream.items.find(holds));
}

const brief = ({ method, span, result }: RequestRow) =>
  `${method} ${span === null ? '' : spanText(span)} ${resultText(result)}`;
const effects = (row: RequestRow) => row.effects.map((effect) => effectText(effect));
const put = (key: string, value = 'new') => ({
  request: {
    $case: 'requestPut' as const,
    value: { key: Buffer.from(key), value: Buffer.from(value) },
  },
});
const modIs = (key: string, revision: number) => ({
  key: Buffer.from(key),
  target: Target.MOD,
  targetUnion: { $case: 'modRevision' as const, value: BigInt(revision) },
});
const valueIs = (key: string, value: string) => ({
  key: Buffer.from(key),
  target: Target.VALUE,
  targetUnion: { $case: 'value' as const, value: Buffer.from(value) },
});

describe.each([
  ['raftdeck', has('etcdctl'), {}],
  ['database', has('etcdctl') && hasPostgres, inFull],
] as const)('the requests of %s nodes', (engine, isAvailable, options) => {
  describe.skipIf(!isAvailable)('without authentication', options, () => {
    let cluster: TestCluster;
    let clusterId: string;
    let first: string;
    let second: string;
    beforeAll(async () => {
      const flags = engine === 'raftdeck' ? ['--enable-v2', '--election-timeout=2000'] : [];
      cluster = await TestCluster.start({ engine, count: 2, flags });
      [first = '', second = ''] = cluster.endpoints;
      const profile = { name: engine, endpoints: cluster.endpoints };
      clusterId = (await client.call('clusters.addRemote', profile)).id;
      // A node on a database is known only by its address until it has registered.
      const isNamed = ({ nodes }: ClusterOverview) =>
        nodes.filter(({ name }) => /^m\d$/.test(name)).length === cluster.endpoints.length;
      await client.overviewWhere(clusterId, isNamed, 'the nodes are named');
    });
    afterAll(() => cluster?.dispose());

    it('are available for a remote cluster of Raftdeck nodes', async () => {
      await client.overviewWhere(clusterId, (now) => can(now.cluster, 'clients'), 'the capability');
    });

    it("come from all nodes over gRPC and HTTP, without Raftdeck's own", async () => {
      await cluster.at(0).client.put('/a/before', '1');
      const { rows, where, nodes } = await record(client, clusterId, { prefix: bytes('/a/') });
      expect(nodes.map(({ problem }) => problem)).toEqual([null, null]);
      await client.call('keys.put', { clusterId, key: bytes('/a/own'), value: bytes('1') });
      await etcdctl(first, 'put', '/other', '1');
      const { header } = await cluster.at(0).client.put('/a/x', 'hello');
      await etcdctl(second, 'get', '--prefix', '/a');
      await post(
        `${second}/v3/kv/deleterange`,
        { key: btoa('/a/x') },
        { 'user-agent': 'script/1' },
      );
      const deletion = await where(({ method }) => method === 'DeleteRange');
      const written = await where(({ method }) => method === 'Put');
      expect(rows().map(brief).sort()).toEqual([
        'DeleteRange /a/x 1 deleted',
        'Put /a/x OK',
        'Range /a* 3 keys',
      ]);
      expect(written).toMatchObject({ node: 'm0', isHttp: false, revision: header?.revision });
      expect(written.durationMs).toBeGreaterThan(0);
      expect(deletion).toMatchObject({ node: 'm1', isHttp: true });
      expect(JSON.parse(requestJsonLine(written))).toMatchObject({
        method: 'Put',
        key: '/a/x',
        request: { key: '/a/x', value: 'hello' },
      });
    });

    it('name the false comparison with the value that the transaction saw', async () => {
      const { where } = await record(client, clusterId);
      const { client: program } = cluster.at(1);
      const stale = (await program.put('/cas', 'one')).header?.revision ?? 0;
      const actual = (await program.put('/cas', 'two')).header?.revision;
      // The failure branch overwrites the key, so a later read could not find the compared revision.
      const compare = [valueIs('/cas', 'two'), modIs('/cas', stale)];
      await program.txn({ compare, failure: [put('/cas', 'three')] });
      await program.txn({ compare: [valueIs('/cas', 'three\n')] });
      const nested = { $case: 'requestTxn' as const, value: { compare: [valueIs('/none', '')] } };
      await program.txn({ success: [put('/cas'), { request: nested }] });
      const txn = (position: string) => where((row) => reasons(row).join().includes(position));
      expect(reasons(await txn('Comparison 2 '))).toEqual([
        `Comparison 2 was false: it expected mod_revision = ${stale} for /cas, but the actual mod_revision was ${actual}.`,
      ]);
      expect(reasons(await txn('Comparison 1 '))[0]).toContain(
        'value = "three\\n" for /cas, but the actual value was "three"',
      );
      const outer = await txn('Comparison 2.1 ');
      expect([outer.isFailure, reasons(outer)[0]]).toEqual([
        false,
        expect.stringContaining('no such key'),
      ]);
    });

    it('show an expired lease with its holder, its last renewal and its keys', async () => {
      const { where } = await record(client, clusterId);
      const lease = { ID: 0xabc, TTL: 4 };
      await post(`${second}/v3/lease/grant`, lease);
      await post(`${second}/v3/kv/put`, { key: btoa('/session'), lease: lease.ID });
      await post(`${second}/v3/lease/keepalive`, { ID: lease.ID });
      const renewal = await where(
        ({ method, result }) => method === 'LeaseKeepAlive' && 'n' in result,
      );
      const expiry = await where(({ method }) => method === 'LeaseExpired');
      expect(expiry).toMatchObject({ lease: 'abc', client: renewal.client, isFailure: true });
      expect(brief(expiry)).toBe('LeaseExpired /session Expired');
      expect(reasons(expiry)[0]).toMatch(
        /last renewed \d+\.\d s earlier.*TTL was 4 s. Keys deleted: 1/,
      );
      await post(`${second}/v3/lease/keepalive`, { ID: lease.ID });
      await where(({ result }) => result.kind === 'noLease');
    });

    it.runIf(process.platform === 'linux')(
      'list processes with watches and locks from before the recording',
      async () => {
        const watcher = inBackground(second, 'watch', '--prefix', '/config/');
        const holder = inBackground(first, 'lock', '/lock');
        await once(holder.stdout as NodeJS.EventEmitter, 'data');
        const waiter = inBackground(second, 'lock', '/lock');
        const of = (list: ClientList, { pid }: ChildProcess) =>
          list.clients.find((one) => one.pid === pid);
        const list = await listWhere(
          clusterId,
          (now) => of(now, watcher)?.watches === 1 && of(now, waiter)?.locks === 1,
        );
        expect(list.isRecording).toBe(false);
        expect(of(list, holder)).toMatchObject({
          name: 'etcdctl',
          leases: 1,
          locks: 1,
          isConnected: true,
        });
        expect(of(list, holder)?.library).toMatch(/^grpc-go/);
        const detail = (child: ChildProcess) =>
          client.call('clients.detail', { clusterId, client: of(list, child)?.id ?? '' });
        expect((await detail(holder))?.locks).toMatchObject([{ isHolder: true }]);
        expect((await detail(waiter))?.locks).toMatchObject([{ isHolder: false }]);
        expect((await detail(watcher))?.watches).toMatchObject([{ events: 0, isEmpty: true }]);

        const { where } = await record(client, clusterId);
        const { header } = await cluster.at(0).client.txn({ success: [put('/config/a')] });
        await where(({ method }) => method === 'Txn');
        const about = (key: string) => client.call('clients.ofKey', { clusterId, key: bytes(key) });
        expect(await about('/config/a')).toMatchObject({
          watchers: [{ pid: watcher.pid }],
          writer: { client: { pid: process.pid }, revision: header?.revision },
        });
        expect(await about('/config0')).toMatchObject({ watchers: [], writer: null });
        await expect
          .poll(async () => (await detail(watcher))?.watches)
          .toMatchObject([{ events: 1, isEmpty: false }]);
        watcher.kill();
        await listWhere(clusterId, (now) => of(now, watcher)?.isConnected === false);
      },
    );

    it('include watches, rejected requests and a call whose deadline passed', async () => {
      const { where } = await record(client, clusterId, { onlyFailures: true });
      const { header } = await cluster.at(0).client.put('/w', '1');
      await cluster.at(0).client.compact(header?.revision ?? 0);
      await etcdctl(first, 'watch', '--rev=1', '/w');
      expect(brief(await where(({ method }) => method === 'Watch'))).toBe('Watch /w OutOfRange');
      await post(`${first}/v3/kv/put`, { key: 'not base64!' });
      expect(brief(await where(({ method }) => method === 'Put'))).toBe('Put  InvalidArgument');
      const lock = (headers = {}) =>
        post(`${first}/v3/lock/lock`, { name: btoa('/held') }, headers);
      await lock();
      await lock({ 'grpc-timeout': '200m' });
      expect(brief(await where(({ method }) => method === 'Lock'))).toBe(
        'Lock /held DeadlineExceeded',
      );
      if (engine !== 'raftdeck') return;
      await fetch(`${first}/v2/keys/missing%20key`);
      expect(brief(await where(({ method }) => method.includes('v2')))).toBe(
        'GET /v2/keys /missing key NotFound',
      );
    });

    it('are printed without secret values, and marked where they were truncated', async () => {
      const { where } = await record(client, clusterId);
      const { client: program } = cluster.at(0);
      await program.put('/registry/secrets/a/b', SECRET);
      await program.get('/registry/secrets/a/b');
      await program.txn({ compare: [valueIs('/registry/secrets/a/b', `${SECRET} `)] });
      for (const name of ['Put', 'Range', 'Txn']) {
        const line = requestJsonLine(await where(({ method }) => method === name));
        expect(line).toContain('Masked":true');
        expect(line).not.toContain('aHVudGVyMg');
      }
      await program.put('/large', 'x'.repeat(100_000));
      const large = await where(({ span }) => text(span?.key) === '/large');
      expect(JSON.parse(requestJsonLine(large))).toMatchObject({
        truncated: true,
        request: { value: { omitted_bytes: 100_000 } },
      });
    });

    it('list the operations of the branches that ran', async () => {
      const { where } = await record(client, clusterId, { prefix: bytes('/ran/') });
      const { client: program } = cluster.at(0);
      await post(`${first}/v3/lease/grant`, { ID: 0xb1, TTL: 600 });
      await program.put('/ran/old/a', '1');
      const b64 = (name: string) => ({ key: btoa(name) });
      const nested = {
        compare: [{ ...b64('/fence'), target: 'VERSION', version: 9 }],
        success: [{ request_put: b64('/ran/never') }],
        failure: [{ request_delete_range: { ...b64('/ran/old/'), range_end: btoa('/ran/old0') } }],
      };
      await post(`${second}/v3/kv/txn`, {
        compare: [{ ...b64('/fence'), target: 'MOD', mod_revision: 0 }],
        success: [{ request_put: { ...b64('/ran/new'), lease: 0xb1 } }, { request_txn: nested }],
        failure: [{ request_range: b64('/ran/new') }],
      });
      const txn = await where(({ method }) => method === 'Txn');
      expect(effects(txn)).toEqual(['put /ran/new (with lease)', 'delete /ran/old/* (1 key)']);
      expect(JSON.parse(requestJsonLine(txn))).toMatchObject({
        key: '/fence',
        effects: [
          { kind: 'put', key: '/ran/new', lease: 'b1' },
          { rangeEnd: '/ran/old0', count: 1 },
        ],
        moreEffects: 0,
      });
    });

    it('match a prefix by the keys of a revocation and the watches of a closed stream', async () => {
      const { where } = await record(client, clusterId, { prefix: bytes('/reg/') });
      await post(`${first}/v3/lease/grant`, { ID: 0xb2, TTL: 600 });
      for (const key of ['/a-first', '/reg/svc'])
        await post(`${first}/v3/kv/put`, { key: btoa(key), lease: 0xb2 });
      await etcdctl(second, 'lease', 'revoke', 'b2');
      const revocation = await where(({ method }) => method === 'LeaseRevoke');
      expect(effects(revocation)).toEqual(['delete /a-first', 'delete /reg/svc']);

      const watcher = inBackground(second, 'watch', '--prefix', '/reg/');
      const body = JSON.stringify({ create_request: { key: btoa('/reg/http') } });
      const overHttp = await fetch(`${first}/v3/watch`, { method: 'POST', body });
      await where(({ result, isHttp }) => result.kind === 'opened' && !isHttp);
      watcher.kill('SIGKILL');
      await overHttp.body?.cancel();
      const closed = (isHttp: boolean) =>
        where((row) => row.result.kind === 'closed' && row.isHttp === isHttp).then(effects);
      expect([await closed(false), await closed(true)]).toEqual([
        ['end watch /reg/*'],
        ['end watch /reg/http'],
      ]);
    });

    it('show who deleted a key, also among several deletions of its range', async () => {
      const { where } = await record(client, clusterId);
      const { client: program } = cluster.at(0);
      const range = { key: btoa('/del/'), range_end: btoa('/del0') };
      await post(`${first}/v3/lease/grant`, { ID: 0xb3, TTL: 600 });
      for (const name of ['a', 'b', 'c']) {
        await program.put(`/del/${name}`, '1');
        await post(`${first}/v3/kv/deleterange`, range);
      }
      await post(`${first}/v3/kv/put`, { key: btoa('/del/leased'), lease: 0xb3 });
      await post(`${first}/v3/lease/revoke`, { ID: 0xb3 });
      await program.put('/del/back', '1');
      await post(`${first}/v3/kv/deleterange`, { key: btoa('/del/back') });
      const last = (await program.put('/del/back', '2')).header?.revision ?? 0;
      await where(({ revision, method }) => revision === last && method === 'Put');
      const deleters = ['a', 'b', 'c', 'leased', 'back', 'never'].map(async (name) => {
        const key = bytes(`/del/${name}`);
        const author = await client.call('clients.deleterOf', { clusterId, key });
        return author && `${author.method} ${author.revision - last}`;
      });
      expect(await Promise.all(deleters)).toEqual([
        ...['DeleteRange -9', 'DeleteRange -7', 'DeleteRange -5', 'LeaseRevoke -3'],
        ...[null, null],
      ]);
      expect(await client.call('clients.authorOf', { clusterId, revision: last })).toMatchObject({
        method: 'Put',
      });
    });

    it('name a short-lived tool by its user agent, in one entry', async () => {
      const { rows } = await record(client, clusterId, { clientsLike: ['deploy-tool'] });
      // The node closes each connection with its response, before the app can look for the process.
      for (const url of [first, second, first]) {
        const headers = { 'user-agent': 'deploy-tool/2.1 (linux)', connection: 'close' };
        await new Promise((resolve) =>
          request(`${url}/v3/kv/put`, { method: 'POST', headers, agent: false }, (response) =>
            response.resume().on('end', resolve),
          ).end(JSON.stringify({ key: btoa('/tool') })),
        );
      }
      await until('three rows', () => rows().length === 3);
      const clients = new Set(rows().map((row) => `${row.client?.id} ${row.client?.name}`));
      expect([...clients]).toEqual([expect.stringMatching(/ deploy-tool\/2\.1$/)]);
    });

    it('have one row for an HTTP renewal, which can be folded unless it fails', async () => {
      const { rows, where } = await record(client, clusterId, { method: 'LeaseKeepAlive' });
      await post(`${first}/v3/lease/grant`, { ID: 0xb4, TTL: 600 });
      await client.call('clients.clear', { clusterId });
      for (const ID of [0xb4, 0xb4, 0xdead]) await post(`${first}/v3/lease/keepalive`, { ID });
      await where(({ result }) => result.kind === 'noLease');
      const all = rows().filter(({ isHttp }) => isHttp);
      expect(all.map(({ result }) => result.kind)).toEqual(['ttl', 'ttl', 'noLease']);
      const filter = { method: 'LeaseKeepAlive', client: all[0]?.client?.id };
      const folded = client.open('clients.requests', { clusterId, filter, foldsRenewals: true });
      streams.push(folded);
      expect(await until('the batch', () => folded.items[0])).toMatchObject({
        rows: [{ lease: 'dead' }],
        foldedRenewals: 2,
      });
    });

    it('explain why watches are silent', async () => {
      const { client: program } = cluster.at(0);
      for (const key of ['/quiet/a', '/quiet/a2']) await program.put(key, '1');
      const all = { key: btoa('/quiet/'), range_end: btoa('/quiet0') };
      const watches = [
        { key: all.key },
        { ...all, start_revision: 100_000 },
        { ...all, filters: ['NOPUT'] },
        { key: btoa('/quiet/a') },
      ];
      const body = watches.map((one) => JSON.stringify({ create_request: one })).join('\n');
      const response = await fetch(`${first}/v3/watch`, { method: 'POST', body });
      onTestFinished(() => response.body?.cancel());
      const hasAll = ({ watches: n }: { watches: number }) => n === watches.length;
      const { clients } = await listWhere(clusterId, (now) => now.clients.some(hasAll));
      const id = clients.find(hasAll)?.id ?? '';
      const detail = await client.call('clients.detail', { clusterId, client: id });
      expect(detail?.watches.map(({ causes }) => causes)).toMatchObject([
        [{ kind: 'oneKey', n: 2 }],
        [{ kind: 'future', startRevision: 100_000 }],
        [{ kind: 'noPut' }],
        [],
      ]);
    });

    it.runIf(engine === 'raftdeck')('show the writers, deleters and waits of v2 keys', async () => {
      const { where } = await record(client, clusterId, { prefix: bytes('/v2/keys/svc/') });
      const v2 = (method: string, path: string) =>
        fetch(`${first}/v2/keys/svc/${path}`, { method });
      const key = (path: string) => ({ clusterId, key: bytes(`/v2/keys/svc/${path}`) });
      await v2('PUT', 'leader?value=a&ttl=1');
      await v2('PUT', 'members/a?value=1');
      const wait = await v2('GET', 'members?wait=true&recursive=true');
      await where((row) => effects(row).includes('put /svc/members/a'));
      const about = await client.call('clients.ofKey', key('members/a'));
      expect([about.watchers.length, about.writer?.method]).toEqual([1, 'PUT /v2/keys']);

      await v2('DELETE', 'members?recursive=true');
      await wait.text();
      await where((row) => effects(row).includes('watch /svc/members/*'));
      const deletion = await where((row) => effects(row).includes('delete /svc/members/*'));
      expect(await client.call('clients.deleterOf', key('members/a'))).toMatchObject({
        method: 'DELETE /v2/keys',
        revision: deletion.revision,
      });
      expect(brief(await where(({ method }) => method === 'TtlExpired'))).toBe(
        'TtlExpired /svc/leader Expired',
      );
      expect(await client.call('clients.deleterOf', key('leader'))).toMatchObject({
        method: 'TtlExpired',
        client: about.writer?.client,
      });
    });

    it('match every prefix if the record lacks some of their keys', async () => {
      const { where } = await record(client, clusterId, { prefix: bytes('/late/') });
      const success = [put('/early', 'x'.repeat(40_000)), put('/late/a')];
      await cluster.at(0).client.txn({ success });
      expect(brief(await where(({ method }) => method === 'Txn'))).toBe('Txn /early OK');
    });

    it('do not quote the body of a rejected JSON request', async () => {
      // The leases of the clients that earlier tests killed may expire meanwhile.
      const exceptMethods = ['LeaseExpired', 'TtlExpired'];
      const { rows } = await record(client, clusterId, { onlyFailures: true, exceptMethods });
      await post(`${first}/v3/kv/put`, { key: btoa('/a'), value: 'not base64: hunter2' });
      await fetch(`${first}/v3/kv/put`, { method: 'POST', body: '{"value": hunter2}' });
      await until('both rejections', () => rows().length === 2);
      expect(rows().map(({ result }) => result)).toMatchObject([
        { message: 'invalid value for bytes field value' },
        { message: 'the request is not valid JSON' },
      ]);
    });

    it('are reported as missing while a node is down, and recorded again afterwards', async () => {
      const { where, items } = await record(client, clusterId);
      await cluster.at(1).kill();
      await until('the problem', () =>
        items.at(-1)?.nodes.some(({ problem }) => problem?.message.includes('node m1')),
      );
      await cluster.start();
      await until('the interruption', () => items.at(-1)?.interruptions === 1);
      await etcdctl(second, 'get', '/again');
      await where(({ span }) => text(span?.key) === '/again');
    });
  });
});
