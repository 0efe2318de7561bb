import { describe, expect, it } from 'vitest';
import { isLoopback, parseEndpoint } from './endpoint.ts';

describe('parseEndpoint', () => {
  it.each([
    ['localhost:2379', 'http://localhost:2379'],
    ['localhost', 'http://localhost:2379'],
    [' http://10.0.0.1:2379/ ', 'http://10.0.0.1:2379'],
    ['HTTPS://Etcd.Example:443', 'https://etcd.example:443'],
    ['https://etcd.example/v3/kv/range?x=1', 'https://etcd.example:2379'],
    ['http://etcd.example:80', 'http://etcd.example:80'],
    ['etcd_1.shop', 'http://etcd_1.shop:2379'],
    ['Bücher.example:1', 'http://xn--bcher-kva.example:1'],
    ['[::1]:2379', 'http://[::1]:2379'],
    ['::1', 'http://[::1]:2379'],
    ['https://[FD00::0001]', 'https://[fd00::1]:2379'],
  ])('parses %s', (text, url) => {
    expect(parseEndpoint(text)).toMatchObject({ url, secure: url.startsWith('https:') });
  });

  it.each(['', '2379', 'host:0', 'host:65536', 'unix://', 'a b:1', 'a:b', '[::1', 'me@host:1'])(
    'rejects %j',
    (text) => {
      expect(() => parseEndpoint(text)).toThrow(/is not an endpoint/);
    },
  );

  it('parses a Unix socket, and rejects a path that the system would truncate', () => {
    expect(parseEndpoint('unixs:/run/x:1')).toEqual({
      url: 'unixs:///run/x:1',
      address: '/run/x:1',
      secure: true,
    });
    expect(parseEndpoint('unix:2379').url).toBe('http://unix:2379');
    expect(() => parseEndpoint(`unix:///${'x'.repeat(107)}`)).toThrow(/longer than 107 bytes/);
  });

  it('recognizes loopback addresses, but not a host name that starts like one', () => {
    expect(isLoopback(parseEndpoint('127.0.0.1:1'))).toBe(true);
    expect(isLoopback(parseEndpoint('[::1]:1'))).toBe(true);
    expect(isLoopback(parseEndpoint('127.0.0.1.evil.example:1'))).toBe(false);
  });
});
