import { createServer, type RequestListener } from 'node:http';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { FakeClock } from '#base/testing/fake-clock.ts';
import { hasConsul, TestConsul } from '#test/support/consul.ts';
import { inFull } from '#test/support/full.ts';
import { hostAndPort } from '../endpoint.ts';
import { httpProxy } from '../testing/proxies.ts';
import { clientTlsContext } from '../tls/tls-context.ts';
import { ProxyTunnel } from '../tunnels/proxy-tunnel.ts';
import { ConsulStore } from './consul.ts';
import type { ConsulOptions } from './key-store.ts';
import {
  closedAfterTest,
  listed,
  listening,
  optionsFor,
  signal,
  values,
} from './testing/helpers.ts';

const open = (address: string, options: Partial<ConsulOptions> = {}) =>
  closedAfterTest(
    new ConsulStore({ ...optionsFor(address), ...options }, new FakeClock({ autoAdvance: true })),
  );

describe.skipIf(!hasConsul)('ConsulStore with a real server', inFull, () => {
  let consul: TestConsul;
  const asRoot = (options: Partial<ConsulOptions> = {}, address = consul.first.address) =>
    open(address, { token: consul.token, ...options });
  const trusted = () => ({ secureContext: clientTlsContext({ ca: consul.caPem }) });

  beforeAll(async () => {
    consul = await TestConsul.start({ acl: true, tls: true });
    await consul.put({ 'app/': '', 'app/a': '1', 'secret/b': '2' });
  });
  afterAll(() => consul?.dispose());

  it('keeps folder keys, and keys that no URL can name', async () => {
    const odd = ['/leading', 'odd/', 'odd/../up', 'odd//double', 'odd/sub/'];
    await consul.put(Object.fromEntries(odd.map((key) => [key, key])));
    const store = asRoot();
    expect((await listed(store)).keys).toEqual(expect.arrayContaining(odd));
    expect((await listed(store, 'odd/')).keys).toEqual(odd.slice(1));
    expect((await listed(store, '/')).keys).toEqual(['/leading']);
    expect(await values(store, ...odd)).toEqual(odd);
  });

  it('reports a name that is not UTF-8 as unreadable', async () => {
    await consul.first.write('kv/bytes/%ff', 'value');
    expect((await listed(asRoot(), 'bytes/')).unreadable).toEqual(['bytes/\ufffd']);
  });

  it('returns all 64 bits of the flags, the session and the indexes', async () => {
    const { ID } = await consul.first.write<{ ID: string }>('session/create', { Checks: [] });
    await consul.first.write('kv/lock', 'free');
    await consul.first.write(`kv/lock?flags=18446744073709551615&acquire=${ID}`, 'held');
    const [{ CreateIndex, ModifyIndex }] = (await (await consul.first.fetch('kv/lock')).json()) as [
      Record<string, number>,
    ];
    const indexes = { createIndex: CreateIndex, modifyIndex: ModifyIndex, lockIndex: 1 };
    expect(await asRoot().read([Buffer.from('lock')], { signal })).toMatchObject([
      { metadata: { flags: '18446744073709551615', session: ID, ...indexes } },
    ]);
  });

  it('shows a restricted token its own keys', async () => {
    const store = asRoot({
      token: await consul.tokenWith('key_prefix "app/" { policy = "read" }'),
    });
    expect(await store.probe(signal)).toEqual({ version: null });
    expect((await listed(store)).keys).toEqual(['app/', 'app/a']);
    expect(await values(store, 'secret/b', 'app/a', 'app/z')).toEqual(['denied', '1', 'missing']);
  });

  it('distinguishes a prefix that may not be read from an empty one', async () => {
    const store = asRoot({
      token: await consul.tokenWith('key_prefix "app/" { policy = "read" }'),
    });
    expect(await listed(store, 'secret/')).toEqual({ keys: [], unreadable: ['secret/'] });
    expect(await listed(store, 'app/none/')).toEqual({ keys: [], unreadable: [] });
    await expect(listed(asRoot({ token: undefined }), 'app/')).rejects.toMatchObject({
      code: 'Unauthenticated',
    });
  });

  it.each([undefined, 'unknown', 'line\nbreak'])('rejects the token %j', async (token) => {
    await expect(asRoot({ token }).probe(signal)).rejects.toMatchObject({
      code: 'Unauthenticated',
    });
  });

  it('sends the datacenter', async () => {
    expect(await values(asRoot({ datacenter: 'dc1' }), 'app/a')).toEqual(['1']);
    await expect(asRoot({ datacenter: 'dc2' }).probe(signal)).rejects.toMatchObject({
      code: 'NotFound',
    });
  });

  it('verifies the certificate, also through a proxy', async () => {
    const { tlsAddress } = consul.first;
    const proxy = await httpProxy(new Map([[tlsAddress, hostAndPort(tlsAddress).port]]));
    onTestFinished(() => proxy.close());
    const tunnel = new ProxyTunnel(proxy.url, 'test');
    const dial: ConsulOptions['dial'] = ({ host, port }) => tunnel.open(host, port);
    expect(await values(asRoot({ tls: trusted(), dial }, tlsAddress), 'app/a')).toEqual(['1']);
    expect(await values(asRoot({ tls: trusted() }, tlsAddress), 'app/a')).toEqual(['1']);
    for (const tls of [{}, { ...trusted(), servername: 'other.invalid' }]) {
      await expect(asRoot({ tls }, tlsAddress).probe(signal)).rejects.toThrow('TLS handshake');
    }
  });

  it('explains a mismatch of TLS and plain text', async () => {
    await expect(asRoot({}, consul.first.tlsAddress).probe(signal)).rejects.toThrow('only HTTPS');
    await expect(asRoot({ tls: trusted() }).probe(signal)).rejects.toMatchObject({
      hint: expect.stringContaining('does not use TLS'),
    });
  });

  it('reuses a connection, and replaces a broken one', async () => {
    const options = optionsFor(consul.first.address);
    const store = asRoot(options);
    await store.probe(signal);
    expect(options.sockets).toHaveLength(1);
    options.sockets[0]?.destroy();
    expect(await values(store, 'app/a')).toEqual(['1']);
  });

  it('lists a folder whose name Consul rejects in a URL', async () => {
    const key = 'spaces/my\u00a0team/k';
    await consul.put({ [key]: 'v', 'spaces/other': '' });
    expect((await listed(asRoot(), 'spaces/')).keys).toEqual([key, 'spaces/other']);
    expect((await listed(asRoot(), 'spaces/my\u00a0team/')).keys).toEqual([key]);
  });

  it('reads key by key from an agent that accepts no PUT from this address', async () => {
    const settings = { http_config: { allow_write_http_from: ['127.0.0.2/32'] } };
    const guarded = await TestConsul.start({ settings });
    onTestFinished(() => guarded.dispose());
    await expect(guarded.put({ a: '1' })).rejects.toThrow('403');
    expect(await values(open(guarded.first.address), 'a')).toEqual(['missing']);
  });
});

/** These responses follow the API documentation of releases after the one that the tests install. */
describe('ConsulStore with a fake newer agent', () => {
  const standIn = async (respond: RequestListener, options?: Partial<ConsulOptions>) =>
    open(await listening(createServer(respond)), options);

  it('sends the token only in a header, and reports a list that ACLs filtered', async () => {
    const seen: unknown[] = [];
    const store = await standIn(
      ({ url, headers }, response) => {
        seen.push([url, headers['x-consul-token']]);
        response.writeHead(200, { 'X-Consul-Results-Filtered-By-ACLs': 'true' }).end('["app/a"]');
      },
      { token: 'secret' },
    );
    expect(await listed(store, 'app/')).toEqual({ keys: ['app/a'], unreadable: ['app/'] });
    expect(seen).toEqual([['/v1/kv/app/?keys', 'secret']]);
  });

  it('reports a key that a transaction rejects for its ACL', async () => {
    const Errors = [{ OpIndex: 0, What: "Permission denied: token lacks permission 'key:read'" }];
    const store = await standIn((_, response) =>
      response.writeHead(409).end(JSON.stringify({ Errors })),
    );
    expect(await values(store, 'a')).toEqual(['denied']);
  });

  it('retries after a rate limit, but not indefinitely', async () => {
    let rejections = 3;
    const store = await standIn((_, response) =>
      response.writeHead(rejections-- > 0 ? 429 : 200).end('["a"]'),
    );
    expect((await listed(store)).keys).toEqual(['a']);
    rejections = Number.POSITIVE_INFINITY;
    await expect(listed(store)).rejects.toThrow('rate limit');
  });

  it.each([200, 302, 404])(
    'recognizes another web server that responds with %i',
    async (status) => {
      const store = await standIn((_, response) => response.writeHead(status).end('<html>'));
      await expect(store.probe(signal)).rejects.toThrow('does not respond like Consul');
    },
  );

  it('times out if a response stalls', async () => {
    const store = await standIn((_, response) => response.write('['), { timeoutMs: 50 });
    await expect(listed(store)).rejects.toMatchObject({ code: 'Timeout' });
  });
});
