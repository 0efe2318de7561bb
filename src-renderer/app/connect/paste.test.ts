import { describe, expect, it } from 'vitest';
import { readPasted } from './paste.ts';

const three = ['https://10.20.4.11:2379', 'https://10.20.4.12:2379', 'https://10.20.4.13:2379'];

describe('readPasted', () => {
  it.each([
    ['etcd-1', ['etcd-1']],
    ['a:2379, HTTP://b:2379/\nc', ['a:2379', 'HTTP://b:2379/', 'c']],
    ['curl -L http://10.0.0.1:2379/version', ['http://10.0.0.1:2379/version']],
    ['it is etcd.shop:2379 I think', ['etcd.shop:2379']],
    ['nothing that helps', []],
    ['etcd://a:2379,b:2379/service/db', ['a:2379', 'b:2379']],
    ['etcd://[::1]:2379', ['[::1]:2379']],
    ['the store is etcd3://a:2379,b:2379?timeout=5', ['a:2379', 'b:2379']],
    ['ETCD_ENDPOINTS=etcd://a:2379,etcd://b:2379/x', ['a:2379', 'b:2379']],
    [
      '8e9e05c52164694d, started, m0, https://a:2380, https://a:2379,https://b:2379, false\n' +
        '91bc3c398fb3c146, unstarted, , https://c:2380, , true\n',
      ['https://a:2379', 'https://b:2379'],
    ],
    [
      '+---+\n|        ID        | STATUS  | NAME | PEER ADDRS | CLIENT ADDRS | IS LEARNER |\n' +
        '| 8e9e05c52164694d | started | m0 | http://a:2380 | http://a:2379 | false |\n+---+\n',
      ['http://a:2379'],
    ],
    [
      '{"members":[{"ID":1,"name":"m0","peerURLs":["http://a:2380"],"clientURLs":["http://a:2379","http://b:2379"]}]}',
      ['http://a:2379', 'http://b:2379'],
    ],
    ['10.0.0.1：2379；10.0.0.2：2379', ['10.0.0.1:2379', '10.0.0.2:2379']],
    ['Etcd:\n  Hosts:\n  - a:2379\n  Key: user.rpc', ['a:2379']],
    [
      'Name: api\nHost: 0.0.0.0\nPort: 8888\nUserRpc:\n  Etcd:\n    Hosts:\n    - a:2379\n    Key: user.rpc',
      ['a:2379'],
    ],
    ['Name: api\nHost: 0.0.0.0\nPort: 8888\nRedis:\n  Host: r:6379', []],
    ['registry {\n nacos {\n  serverAddr = "n:8848"\n }\n eureka { url = "http://e:8761" }\n}', []],
    ['[redis]\naddr = "r:6379"', []],
    ['etcd.endpoints = 10.0.0.1:32379\nredis.addr = 10.0.0.2:6379', ['10.0.0.1:32379']],
    ['[etcd]\n10.0.0.1:12379\n[redis]\n10.0.0.2:6379', ['10.0.0.1:12379']],
    ['host: 0.0.0.0\nport: 2379', ['0.0.0.0:2379']],
    ['', []],
  ])('parses %j into the addresses %j', (text, addresses) => {
    expect(readPasted(text)).toEqual({ addresses });
  });

  it('reads the login and the certificate of go-zero', () => {
    const section =
      'Hosts: [a:1], User: u, Pass: p, CertFile: c, CertKeyFile: k, CACertFile: ca, Key: user.rpc';
    expect(readPasted(`Etcd: {${section}}`)).toEqual({
      addresses: ['a:1'],
      user: 'u',
      password: 'p',
      cert: 'c',
      key: 'k',
      ca: 'ca',
    });
  });

  it('splits PEM blocks into CA, client certificate and key', () => {
    const pem = (label: string, body: string) =>
      `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----`;
    const [ca, cert] = [pem('CERTIFICATE', 'a'), pem('CERTIFICATE', 'b')];
    const key = pem('RSA PRIVATE KEY', 'c');
    expect(readPasted(`$ cat\n${ca}\n${cert}\n${key}\n$`)).toEqual({
      addresses: [],
      ca,
      cert,
      key,
    });
    expect(readPasted(`${cert}\n${key}`)).toEqual({ addresses: [], cert, key });
    expect(readPasted(ca)).toEqual({ addresses: [], ca });
    const dump = 'Modulus:\n  00:b1:\n  ff:09\nSignature:\n  5a:01:3c:44:e1:0b:9d:27\n';
    for (const label of ['CA', 'ca.crt', dump])
      expect(readPasted(`${label}\n${ca}`)).toEqual({ addresses: [], ca });
  });

  it.each([
    ['10.20.4.11:2379\nPEM', { addresses: ['10.20.4.11:2379'] }],
    ['PEM\netcd.shop.example, etcd-2', { addresses: ['etcd.shop.example', 'etcd-2'] }],
    ['the cluster is https://a:1, with this CA:\nPEM', { addresses: ['https://a:1'] }],
    [
      'etcdctl --endpoints=a:1 --user=me:word --cert=/c.crt --key=/c.key get x\nPEM',
      { addresses: ['a:1'], user: 'me', password: 'word', cert: '/c.crt', key: '/c.key' },
    ],
    ['ETCDCTL_CACERT="PEM"\nETCDCTL_ENDPOINTS=a:1', { addresses: ['a:1'] }],
    ['CERT:\nPEM\nhttps://a:1', { addresses: ['https://a:1'] }],
  ])('finds a CA certificate next to other settings: %j', (text, found) => {
    const ca = '-----BEGIN CERTIFICATE-----\na\n-----END CERTIFICATE-----';
    expect(readPasted(text.replace('PEM', ca))).toEqual({ ...found, ca });
  });

  it('parses an etcdctl command that spans several lines', () => {
    const command = `ETCDCTL_API=3 etcdctl --endpoints=https://10.20.4.11:2379,
https://10.20.4.12:2379,https://10.20.4.13:2379 \\
  --user=ops:"a b" --cacert '/etc/my ca.crt' --cert=/c.crt --key /c.key --command-timeout=1m5s get /config --prefix`;
    expect(readPasted(command)).toEqual({
      addresses: three,
      user: 'ops',
      password: 'a b',
      ca: '/etc/my ca.crt',
      cert: '/c.crt',
      key: '/c.key',
      timeout: '65',
    });
  });

  it.each([
    [
      'bash',
      'export ETCDCTL_ENDPOINTS=a:1,b:2\nexport ETCDCTL_CACERT="/ca.crt"\nexport ETCDCTL_USER=me',
    ],
    [
      'PowerShell',
      '$env:ETCDCTL_ENDPOINTS = "a:1,b:2"\n$env:ETCDCTL_CACERT="/ca.crt"; $env:ETCDCTL_USER = \'me\'',
    ],
    ['cmd', 'set ETCDCTL_ENDPOINTS=a:1,b:2\r\nset ETCDCTL_CACERT=/ca.crt\r\nset ETCDCTL_USER=me'],
    [
      'compose',
      'environment:\n  ETCDCTL_ENDPOINTS: "a:1,b:2"\n  ETCDCTL_CACERT: /ca.crt\n  ETCDCTL_USER: me',
    ],
    [
      'a pod',
      'env:\n- name: ETCDCTL_ENDPOINTS\n  value: a:1,b:2\n- name: ETCDCTL_CACERT\n  value: /ca.crt\n- name: ETCDCTL_USER\n  value: me',
    ],
  ])('parses environment variables in the syntax of %s', (_, text) => {
    expect(readPasted(text)).toEqual({ addresses: ['a:1', 'b:2'], ca: '/ca.crt', user: 'me' });
  });

  it('parses kube-apiserver flags in YAML or JSON', () => {
    const found = {
      addresses: ['https://127.0.0.1:2379'],
      ca: '/pki/etcd/ca.crt',
      cert: '/pki/client.crt',
      key: '/pki/client.key',
    };
    const flags = [
      '--allow-privileged=true',
      '--etcd-cafile=/pki/etcd/ca.crt',
      '--etcd-certfile=/pki/client.crt',
      '--etcd-keyfile=/pki/client.key',
      '--etcd-servers=https://127.0.0.1:2379',
    ];
    expect(
      readPasted(`command:\n- kube-apiserver\n${flags.map((flag) => `    - ${flag}\n`).join('')}`),
    ).toEqual(found);
    expect(readPasted(JSON.stringify(flags, null, 2))).toEqual(found);
  });

  it.each(['etcd-1:99999', 'https://etcd.shop:0/', 'etcdctl --endpoints=[fd00::1]:237900'])(
    'reports a port that is out of range: %s',
    (text) => {
      expect(readPasted(text)).toMatchObject({ addresses: [], wrongPort: expect.any(String) });
    },
  );

  it('expands variables that the text defines, and reads credentials from a URL', () => {
    const text =
      'HOST_1=10.0.0.1\nENDPOINTS=$HOST_1:2379,b:2379\netcdctl --endpoints=$ENDPOINTS member list';
    expect(readPasted(text).addresses).toEqual(['10.0.0.1:2379', 'b:2379']);
    expect(readPasted('x http://root:secret@a:2379')).toEqual({
      addresses: ['http://a:2379'],
      user: 'root',
      password: 'secret',
    });
  });
});
