import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { discover } from './discovery.ts';
import { type TestDns, testDns } from './testing/dns.ts';

describe('DNS SRV discovery', () => {
  let dns: TestDns;
  const found = (domain: string, name?: string) => discover(domain, name, dns.lookUp);

  beforeAll(async () => {
    dns = await testDns({
      '_etcd-client._tcp.plain.example': [
        [10, 0, 2379, 'late.plain.example'],
        [0, 5, 2379, 'second.plain.example'],
        [0, 9, 2381, 'first.plain.example'],
      ],
      '_etcd-client._tcp.both.example': [[0, 0, 2379, 'a.both.example']],
      '_etcd-client-ssl._tcp.both.example': [[0, 0, 2379, 'a.both.example']],
      '_etcd-client-ssl-shop._tcp.both.example': [[0, 0, 2389, 'shop.both.example']],
    });
  });
  afterAll(() => dns.close());

  it('orders the endpoints by priority and weight', async () => {
    expect(await found('plain.example')).toEqual([
      'http://first.plain.example:2381',
      'http://second.plain.example:2379',
      'http://late.plain.example:2379',
    ]);
  });

  it('prefers the TLS records, and supports a service name', async () => {
    expect(await found('both.example')).toEqual(['https://a.both.example:2379']);
    expect(await found('both.example', 'shop')).toEqual(['https://shop.both.example:2389']);
  });

  it('names the missing records if the domain has none', async () => {
    await expect(found('none.example')).rejects.toMatchObject({
      code: 'NotFound',
      hint: expect.stringContaining('_etcd-client-ssl._tcp'),
    });
  });

  it('reports a DNS timeout as Unavailable, not as NotFound', async () => {
    const silent = Object.assign(new Error('no answer'), { code: 'ETIMEOUT' });
    const lookUp = () => Promise.reject(silent);
    await expect(discover('a.example', '', lookUp)).rejects.toMatchObject({ code: 'Unavailable' });
  });
});
