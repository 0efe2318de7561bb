import { describe, expect, it } from 'vitest';
import type { RemoteProfile } from './profiles.ts';
import { profilesAsFile, profilesFromFile } from './profiles-file.ts';

const prod: RemoteProfile = {
  id: 'r-1',
  name: 'prod',
  endpoints: ['https://a:2379', 'https://b:2379'],
  user: 'root',
  tls: {
    ca: { kind: 'file', path: '/etc/ca.pem' },
    cert: { kind: 'file', path: '/etc/client.pem' },
    key: { kind: 'kept' },
    skipVerify: false,
  },
  timeoutSeconds: 30,
};
const plain: RemoteProfile = { id: 'r-2', name: 'plain', endpoints: ['http://c:2379'] };

describe('the import of a connections file', () => {
  it('restores everything except secrets, and lists the incomplete connections', () => {
    const text = profilesAsFile([prod, plain]);
    expect(text).not.toContain('r-1');
    const { profiles, incomplete } = profilesFromFile(text, new Set(['plain', 'plain-2']));
    expect(incomplete).toEqual(['prod']);
    expect(profiles[0]).toMatchObject({
      name: 'prod',
      endpoints: prod.endpoints,
      timeoutSeconds: 30,
      user: { name: 'root' },
      tls: { ca: { kind: 'file', path: '/etc/ca.pem' }, skipVerify: false },
    });
    // A certificate without its key would prevent the connection from opening.
    expect(profiles[0]?.tls?.cert).toBeUndefined();
    expect(profiles[1]).toMatchObject({ name: 'plain-3', endpoints: ['http://c:2379'] });
  });

  it.each([
    ['invalid JSON', '{'],
    ['an unrelated JSON file', '{"version":1}'],
    ['a newer format version', '{"raftdeckProfiles":2,"clusters":[]}'],
    [
      'an invalid endpoint',
      '{"raftdeckProfiles":1,"clusters":[{"name":"x","endpoints":["no where"]}]}',
    ],
  ])('rejects %s', (_, text) => {
    expect(() => profilesFromFile(text, new Set())).toThrow('this is not a valid connections file');
  });
});
