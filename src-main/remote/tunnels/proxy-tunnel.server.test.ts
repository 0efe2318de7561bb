import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { Access } from '../access.ts';
import { EtcdConnection } from '../connection.ts';
import { hasOpenssl } from '../testing/certificates.ts';
import { hasEtcd } from '../testing/etcd.ts';
import { httpProxy, socksProxy, type TestProxy } from '../testing/proxies.ts';
import { SecureEtcd } from '../testing/secure-etcd.ts';
import { ProxyTunnel } from './proxy-tunnel.ts';

/** A name that does not resolve on this machine, and that is in the member's certificate. */
const INSIDE = 'etcd.inside:2379';

describe.skipIf(!hasEtcd || !hasOpenssl)('ProxyTunnel', () => {
  let etcd: SecureEtcd;
  let members: Map<string, number>;
  let proxy: TestProxy | undefined;
  beforeAll(async () => {
    etcd = await SecureEtcd.start();
    const server = await etcd.authority.sign('inside', 'DNS:etcd.inside,IP:127.0.0.1');
    await etcd.restart({ server });
    members = new Map([[INSIDE, Number(etcd.address.split(':')[1])]]);
  });
  afterEach(() => proxy?.close());
  afterAll(() => etcd?.dispose());

  /** Reads through the proxy and returns the revision. */
  async function readThrough(url: string, member = INSIDE): Promise<number | undefined> {
    const tls = { ca: { kind: 'file', path: etcd.authority.ca } as const, skipVerify: false };
    const access = new Access({ tls, tunnel: new ProxyTunnel(url, 'a test') });
    const connection = new EtcdConnection([`https://${member}`], { access });
    try {
      const { header } = await connection.range({ key: Buffer.from('a') }, { timeoutMs: 5_000 });
      return header?.revision;
    } finally {
      connection.dispose();
      access.dispose();
    }
  }

  it('reaches a member through HTTP and SOCKS proxies, and verifies its host name', async () => {
    proxy = await httpProxy(members);
    expect(await readThrough(proxy.url)).toBeGreaterThan(0);
    expect(proxy.asked).toContain(INSIDE);
    members.set('other.inside:2379', members.get(INSIDE) ?? 0);
    await expect(readThrough(proxy.url, 'other.inside:2379')).rejects.toThrow(
      /TLS connection to .* failed/,
    );
    proxy.close();
    proxy = await socksProxy(members);
    expect(await readThrough(proxy.url)).toBeGreaterThan(0);
    expect(proxy.asked).toContain(INSIDE);
  });

  it("distinguishes a proxy's refusal from an unreachable proxy", async () => {
    proxy = await httpProxy(members, 'word');
    const { url } = proxy;
    await expect(readThrough(url)).rejects.toMatchObject({
      message: expect.stringMatching(/^the proxy 127.0.0.1:\d+ \(a test\) refused .*: 407/),
      hint: expect.stringContaining('user:password'),
    });
    expect(await readThrough(url.replace('//', '//me:word@'))).toBeGreaterThan(0);
    const unknownHost = readThrough(url.replace('//', '//me:word@'), 'nobody.inside:2379');
    await expect(unknownHost).rejects.toThrow(/refused nobody.inside:2379: 403/);
    proxy.close();
    await expect(readThrough(url)).rejects.toThrow(/is unreachable: connect ECONNREFUSED/);
    proxy = await socksProxy(members);
    await expect(readThrough(proxy.url, 'nobody.inside:2379')).rejects.toThrow(
      /refused nobody.inside:2379/,
    );
  });
});
