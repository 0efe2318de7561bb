import { beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '#base/logger.ts';
import { FakeClock } from '#base/testing/fake-clock.ts';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { SignedTokens } from '../auth/types.ts';
import type { CallContext } from '../rpc/service.ts';
import { Authenticator } from './authenticator.ts';
import { LiveBackend } from './testing/live-backend.ts';
import { TEST_SECRETS } from './testing/secrets.ts';

let backend: LiveBackend;
let clock: FakeClock;
beforeEach(() => {
  backend = new LiveBackend();
  clock = new FakeClock();
  const options = { noPassword: true };
  for (const name of ['root', 'ann']) {
    backend.machine.do('userAdd', { name, password: '', hashedPassword: '', options });
  }
  backend.machine.do('userGrantRole', { user: 'root', role: 'root' });
  backend.machine.do('authEnable', {});
});

const authenticatorWith = (signed?: SignedTokens) =>
  new Authenticator(backend, {
    clock,
    logger: silentLogger,
    secrets: { ...TEST_SECRETS, signed },
    watchProgressIntervalMs: 600_000,
  });

function context(metadata: Record<string, string>, commonName?: string): CallContext {
  const { signal } = new AbortController();
  const get = (name: string) => metadata[name];
  return { metadata: { get }, signal, aborted: false, deadline: undefined, peer: 'x', commonName };
}

const current = (user: string): Principal => ({
  user,
  authRevision: backend.state.users.revision,
  isMember: false,
});

describe('simple tokens', () => {
  it('are accepted in either header, and expire when unused for their TTL', async () => {
    const authenticator = authenticatorWith();
    const token = await authenticator.logIn('ann', backend.state.users.revision);
    expect(authenticator.of(context({ token }))).toEqual(current('ann'));
    expect(authenticator.of(context({ authorization: `Bearer ${token}` }))).toEqual(current('ann'));
    for (let i = 0; i < 3; i++) {
      clock.advance(TEST_SECRETS.tokenTtlMs - 1);
      expect(authenticator.of(context({ token }))).toEqual(current('ann'));
    }
    clock.advance(TEST_SECRETS.tokenTtlMs);
    expect(() => authenticator.of(context({ token }))).toThrow('invalid auth token');
  });

  it('are invalidated by a password change and by disabling auth', async () => {
    const authenticator = authenticatorWith();
    const logIn = () => authenticator.logIn('ann', backend.state.users.revision);
    const first = await logIn();
    backend.machine.do('userChangePassword', { name: 'ann', password: '', hashedPassword: '' });
    expect(() => authenticator.of(context({ token: first }))).toThrow('invalid auth token');
    const second = await logIn();
    backend.machine.do('authDisable', {});
    expect(authenticator.of(context({ token: second }))).toBeUndefined();
    backend.machine.do('authEnable', {});
    expect(() => authenticator.of(context({ token: second }))).toThrow('invalid auth token');
  });

  it('wait for a read barrier only if their index is valid and not yet applied', async () => {
    const authenticator = authenticatorWith();
    await authenticator.resolveToken(context({ token: `abc.${backend.state.appliedIndex}` }));
    await authenticator.resolveToken(context({ token: 'abc.99999999999999999999' }));
    await authenticator.resolveToken(context({ token: 'no token' }));
    expect(backend.quorumReads).toBe(0);
    await authenticator.resolveToken(context({ token: `abc.${backend.state.appliedIndex + 1}` }));
    expect(backend.quorumReads).toBe(1);
  });
});

describe('signed tokens', () => {
  it('are verified once, carry the auth revision of the login, and expire', async () => {
    let checks = 0;
    const authenticator = authenticatorWith({
      sign: async (user, authRevision) => `${user}:${authRevision}`,
      verify: async (token) => {
        checks++;
        const [user = '', revision] = token.split(':');
        if (revision === undefined) return undefined;
        const authRevision = Number(revision);
        return { user, authRevision, isMember: false, expiresAtMs: clock.nowMs() + 10 };
      },
    });
    const call = context({ token: await authenticator.logIn('ann', 3) });
    expect(() => authenticator.of(call)).toThrow('invalid auth token');
    await authenticator.resolveToken(call);
    await authenticator.resolveToken(call);
    expect(authenticator.of(call)).toMatchObject({ user: 'ann', authRevision: 3 });
    expect(checks).toBe(1);
    clock.advance(11);
    expect(() => authenticator.of(call)).toThrow('invalid auth token');
    await authenticator.resolveToken(context({ token: 'ann' }));
    expect(() => authenticator.of(context({ token: 'ann' }))).toThrow('invalid auth token');
  });
});

describe('the common name in a client certificate', () => {
  it('identifies the user only if the call has no token', async () => {
    const authenticator = authenticatorWith();
    expect(authenticator.of(context({}, 'ann'))).toEqual(current('ann'));
    expect(authenticator.of(context({}, ''))).toBeUndefined();
    expect(() => authenticator.of(context({ token: 'none' }, 'ann'))).toThrow('invalid auth token');
  });

  it('is ignored if the call comes through the gRPC gateway', () => {
    const call = context({ 'grpcgateway-accept': '*/*' }, 'root');
    expect(authenticatorWith().of(call)).toBeUndefined();
  });
});
