import { expect, it } from 'vitest';
import { environmentProxy } from './proxy-env.ts';

const proxied = (address: string, exceptions = '') =>
  environmentProxy(address, { https_proxy: 'http://box:3128', NO_PROXY: exceptions }) !== null;

it('names the variable that the proxy comes from', () => {
  expect(environmentProxy('etcd:2379', {})).toBeNull();
  expect(
    environmentProxy('etcd:2379', { HTTPS_PROXY: 'box:3128', https_proxy: 'http://b' }),
  ).toEqual({
    url: 'http://box:3128',
    variable: 'HTTPS_PROXY',
    isFallback: false,
  });
  const others = { ALL_PROXY: 'socks5://box', HTTP_PROXY: 'http://box', HTTPS_PROXY: ' ' };
  expect(environmentProxy('etcd:2379', others)).toMatchObject({
    variable: 'HTTP_PROXY',
    isFallback: true,
  });
  expect(environmentProxy('etcd:2379', { all_proxy: 'socks5://box' })?.isFallback).toBe(true);
  expect(environmentProxy('etcd:2379', { grpc_proxy: 'box', no_grpc_proxy: 'etcd' })).toBeNull();
  expect(environmentProxy('api:8080', others, 'HTTP_PROXY')).toMatchObject({
    url: 'http://box',
    isFallback: false,
  });
});

it.each([
  ['etcd.corp.example:2379', 'a.example, corp.example'],
  ['etcd.corp.example:2379', '*.corp.example'],
  ['etcd.corp.example:2379', '.corp.example'],
  ['etcd.corp.example:2379', 'localhost  CORP.example:2379'],
  ['corp.example:2379', 'corp.example'],
  ['10.2.3.4:2379', '10.0.0.0/8'],
  ['10.2.3.4:2379', '10.2.3.4'],
  ['[fd00::1]:2379', 'fd00::/8'],
  ['[fd00::1]:2379', '[fd00::1]:2379'],
  ['anything:1', '*'],
])('bypasses the proxy for %s if no_proxy is "%s"', (address, exceptions) => {
  expect(proxied(address, exceptions)).toBe(false);
});

it.each([
  ['mycorp.example:2379', 'corp.example'],
  ['corp.example:2379', '.corp.example'],
  ['etcd.corp.example:2379', 'corp.example:443'],
  ['10.2.3.4:2379', '10.2.3.0/33, 11.0.0.0/8, fd00::/8'],
])('uses the proxy for %s if no_proxy is "%s"', (address, exceptions) => {
  expect(proxied(address, exceptions)).toBe(true);
});
