import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type TestDns, testDns } from '#remote/testing/dns.ts';
import { addressOf } from './address.ts';

describe('ETCDCTL_DISCOVERY_SRV', () => {
  const env = { ETCDCTL_DISCOVERY_SRV: 'shop.example', ETCDCTL_ENDPOINTS: 'old:2379' };
  let dns: TestDns;
  beforeAll(async () => {
    dns = await testDns({
      '_etcd-client._tcp.shop.example': [[0, 0, 2379, 'a.shop.example']],
      '_etcd-client-ssl-eu._tcp.shop.example': [[0, 0, 2381, 'eu.shop.example']],
    });
  });
  afterAll(() => dns.close());

  it('takes precedence over ETCDCTL_ENDPOINTS, as in etcdctl', async () => {
    const found = await addressOf({}, env, dns.lookUp);
    expect(found?.endpoints).toEqual(['http://a.shop.example:2379']);
  });

  it('selects a cluster with ETCDCTL_DISCOVERY_SRV_NAME', async () => {
    const one = { ...env, ETCDCTL_DISCOVERY_SRV_NAME: 'eu' };
    const found = await addressOf({}, one, dns.lookUp);
    expect(found?.endpoints).toEqual(['https://eu.shop.example:2381']);
  });

  it('is not resolved if --endpoints is given', async () => {
    const lookUp = () => Promise.reject(new Error('was asked'));
    const found = await addressOf({ endpoints: 'b' }, env, lookUp);
    expect(found?.endpoints).toEqual(['http://b:2379']);
  });
});
