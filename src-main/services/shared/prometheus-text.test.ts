// @module-tag integration
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { makeCertificate } from '#certificates/certificate.ts';
import { Access } from '#remote/access.ts';
import { Metrics, readText } from './prometheus-text.ts';

const TEXT = [
  '# HELP etcd_server_quota_backend_bytes Current backend storage quota size in bytes.',
  '# TYPE etcd_server_quota_backend_bytes gauge',
  'etcd_server_quota_backend_bytes 2.147483648e+09',
  'grpc_server_handled_total{grpc_code="OK",grpc_method="Put"} 5',
  'grpc_server_handled_total{grpc_code="NotFound",grpc_method="Put"} 2',
  'etcd_debugging_mvcc_compact_revision -1',
  'broken NaN',
].join('\n');

describe('Metrics', () => {
  it('returns plain values, sums over labels, and values by label', () => {
    const metrics = new Metrics(TEXT);
    expect(metrics.value('etcd_server_quota_backend_bytes')).toBe(2_147_483_648);
    expect(metrics.value('etcd_debugging_mvcc_compact_revision')).toBe(-1);
    expect(metrics.value('grpc_server_handled_total')).toBe(7);
    expect([...metrics.by('grpc_server_handled_total', 'grpc_code')]).toEqual([
      ['OK', 5],
      ['NotFound', 2],
    ]);
    expect(metrics.value('broken')).toBeNull();
    expect(metrics.by('etcd_server_quota_backend_bytes', 'grpc_code').size).toBe(0);
  });

  it('does not keep a scrape in memory through the labels that it returns', () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const [scrapes, scrapeBytes] = [40, 500_000];
    collect();
    const beforeBytes = process.memoryUsage().heapUsed;
    const peers = Array.from({ length: scrapes }, (_, i) => {
      const text = `# ${String(i % 10).repeat(scrapeBytes)}\npeers{Remote="8e9e05c52164694d"} 1`;
      return new Metrics(text).by('peers', 'Remote');
    });
    collect();
    expect(process.memoryUsage().heapUsed - beforeBytes).toBeLessThan((scrapes * scrapeBytes) / 2);
    expect([...(peers[0] ?? [])]).toEqual([['8e9e05c52164694d', 1]]);
  });
});

async function answering(body: Buffer, headers: Record<string, string>) {
  const server = createServer((_, response) => response.writeHead(200, headers).end(body));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  try {
    return new Metrics(await readText(url, '/metrics', new Access()));
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

describe('readText', () => {
  it('verifies a server name that is an IP address, and keeps the connection for the next request', async () => {
    const { certPem: cert, keyPem: key } = makeCertificate({ hosts: ['127.0.0.5'], days: 1 });
    const server = createTlsServer({ cert, key }, (_, response) => response.end(TEXT));
    const onConnection = vi.fn();
    await once(server.on('connection', onConnection).listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const accessAs = (serverName?: string) =>
      new Access({ tls: { ca: { kind: 'pem', pem: cert }, serverName, skipVerify: false } });
    const access = accessAs('127.0.0.5');
    expect(await readText(url, '/metrics', access)).toBe(TEXT);
    expect(await readText(url, '/metrics', access)).toBe(TEXT);
    expect(onConnection).toHaveBeenCalledOnce();
    for (const other of ['127.0.0.6', undefined]) {
      await expect(readText(url, '/metrics', accessAs(other))).rejects.toMatchObject({
        code: 'ERR_TLS_CERT_ALTNAME_INVALID',
      });
    }
  });

  it('decompresses gzip, and rejects a truncated or oversized response', async () => {
    const packed = { 'content-encoding': 'gzip' };
    const metrics = await answering(gzipSync(TEXT), packed);
    expect(metrics.value('grpc_server_handled_total')).toBe(7);
    await expect(answering(gzipSync(TEXT).subarray(0, 40), packed)).rejects.toThrow();
    await expect(answering(gzipSync(Buffer.alloc(5 * 1024 * 1024, 'a')), packed)).rejects.toThrow(
      'larger',
    );
  });
});
