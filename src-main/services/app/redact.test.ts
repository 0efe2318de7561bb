import { describe, expect, it } from 'vitest';
import { REDACTED, Redactor } from './redact.ts';

const PEM = '-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBg\n-----END PRIVATE KEY-----';

describe('Redactor.text', () => {
  it.each([
    ['dial http://ada:s3cret@10.0.0.1:2379/v3: refused', 's3cret', 'ada'],
    ['dial https://ada@etcd.example.com', 'ada'],
    [`cannot read ${PEM} there`, 'MIIEvQ'],
    ['-----BEGIN CERTIFICATE-----\nMIIcutOff', 'MIIcutOff'],
    ['sent Authorization: Bearer abc.def-123', 'abc.def'],
    ['token eyJhbGciOi.eyJ1c2VyIjoi.c2ln is old', 'eyJ'],
    ['password=hunter2&x=1', 'hunter2'],
    ['{"password":"hunter2"}', 'hunter2'],
    ["password: 'hunter2'", 'hunter2'],
    ['etcdctl --user root:hunter2 get a', 'hunter2'],
    ['etcd --initial-cluster-token dev-5f0c --name n1', 'dev-5f0c'],
    ['request put key:"a" value:"my \\"plan\\"" took long', 'plan'],
    ['open /home/ada/.config/x: no such file', 'ada'],
    ['open /Users/ada/Library', 'ada'],
    ['open C:\\Users\\ada\\AppData', 'ada'],
    ['data in /srv/people/eve/raftdeck', 'eve'],
  ])('redacts %s', (text, ...secrets) => {
    const redactor = new Redactor('/srv/people/eve');
    const result = redactor.text(text);
    for (const secret of secrets) expect(result).not.toContain(secret);
    expect(redactor.count).toBeGreaterThan(0);
  });

  it('keeps harmless text, and replaces the home directory with ~', () => {
    const redactor = new Redactor('/home/eve');
    const text = 'became leader at term 4, listening on http://127.0.0.1:24790, /var/lib/etcd';
    expect(redactor.text(text)).toBe(text);
    expect(redactor.count).toBe(0);
    expect(redactor.text('in /home/eve/.local/share/raftdeck')).toBe('in ~/.local/share/raftdeck');
  });
});

describe('Redactor.data', () => {
  it('redacts secret fields at any depth, and keeps the others', () => {
    const redactor = new Redactor('/home/eve');
    const data = {
      name: 'dev',
      token: 'dev-5f0c',
      nodes: [{ port: 1, value: new Uint8Array([1, 2]), prevValue: 'x', clientPort: 24790 }],
      profile: { user: 'ada', hasPassword: true, password: '', cert: PEM, note: 'at /home/eve/x' },
      raw: new Uint8Array([104, 105]),
    };
    expect(redactor.data(data)).toEqual({
      name: 'dev',
      token: REDACTED,
      nodes: [{ port: 1, value: REDACTED, prevValue: REDACTED, clientPort: 24790 }],
      profile: { user: REDACTED, hasPassword: true, password: '', cert: REDACTED, note: 'at ~/x' },
      raw: REDACTED,
    });
  });
});
