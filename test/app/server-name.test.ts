// @module-tag full
/** Each certificate is verified against the name or address that the user gave for its server. */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hasOpenssl } from '#remote/testing/certificates.ts';
import { hasEtcd } from '#remote/testing/etcd.ts';
import { httpProxy } from '#remote/testing/proxies.ts';
import { SecureEtcd } from '#remote/testing/secure-etcd.ts';
import { requireBuild } from './raftdeck.ts';
import { workspace } from './reset/workspace.ts';

beforeAll(requireBuild);

async function startEtcd(): Promise<SecureEtcd> {
  const etcd = await SecureEtcd.start();
  onTestFinished(() => etcd.dispose());
  return etcd;
}

describe.skipIf(!hasEtcd || !hasOpenssl)('a certificate', () => {
  it('of etcd is verified against a server name that is an IP address', async () => {
    const [etcd, { ok, fails, start }] = await Promise.all([startEtcd(), workspace()]);
    await etcd.restart({ server: await etcd.authority.sign('forwarded', 'IP:127.0.0.5') });
    const add = `connections add fwd --endpoints ${etcd.url} --cacert ${etcd.authority.ca}`;
    await fails(`${add} --server-name 127.0.0.6`, 'IP Address:127.0.0.5');
    await ok(`${add} --server-name 127.0.0.5`);
    const { checks } = JSON.parse((await start('doctor --cluster fwd --json').exit).stdout);
    // The first check needs the TLS probe, and the second the metrics.
    for (const id of ['certificate-expiry', 'descriptors'])
      expect(checks).toContainEqual({ id, result: 'passed' });
  });

  it("of an HTTPS proxy is verified against the proxy's address, and not the cluster's name", async () => {
    const [etcd, { ok, start }] = await Promise.all([startEtcd(), workspace()]);
    const { port } = new URL(etcd.url);
    const addThrough = async (names: string) => {
      const { cert, key } = await etcd.authority.sign('proxy', names);
      const members = new Map([[`localhost:${port}`, Number(port)]]);
      const proxy = await httpProxy(members, undefined, {
        cert: readFileSync(cert),
        key: readFileSync(key),
      });
      onTestFinished(() => proxy.close());
      return `connections add far --endpoints https://localhost:${port} --proxy ${proxy.url}`;
    };
    const env = { SSL_CERT_FILE: etcd.authority.ca };
    expect(await start(await addThrough('DNS:localhost'), env).exit).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("does not match certificate's altnames: IP: 127.0.0.1"),
    });
    await ok(await addThrough('IP:127.0.0.1'), env);
    await ok('keys put /mode proxied --cluster far', env);
    expect(etcd.ctl('get', '/mode')).toContain('proxied');
  });
});
