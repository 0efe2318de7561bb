import { expect, it } from 'vitest';
import { program } from './typescript.ts';

it.each([
  ['https://127.0.0.1:2379', null, true],
  ['https://127.0.0.1:2379', 'etcd.example', false],
  ['https://127.0.0.1:2379', '127.0.0.5', true],
  ['https://etcd.example:2379', 'fd00::5', true],
  ['https://etcd.example:2379', null, false],
])(
  'the code for %s with the server name %s asks for a DNS name: %s',
  (url, serverName, isAsked) => {
    const tls = { ca: null, cert: null, key: null, serverName, skipVerify: false };
    expect(program([], { endpoints: [url], tls }).includes('with a DNS name')).toBe(isAsked);
  },
);
