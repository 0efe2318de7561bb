import { beforeEach, describe, expect, it } from 'vitest';
import { silentLogger } from '../../base/logger.ts';
import { FakeClock } from '../../base/testing/fake-clock.ts';
import type { Asker } from '../../proto/raftdeck/internal.ts';
import type { SignedTokens } from '../auth/types.ts';
import type { CallContext } from '../rpc/service.ts';
import { Askers } from './askers.ts';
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

const askersWith = (signed?: SignedTokens) =>
  new Askers(backend, {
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

const current = (user: string): Asker => ({
  user,
  authRevision: backend.state.users.revision,
  isMember: false,
});

describe('simple tokens', () => {
  it('are known by either header, until they are not used for a while', async () => {
    const askers = askersWith();
    const token = await askers.logIn('ann', backend.state.users.revision);
    expect(askers.of(context({ token }))).toEqual(current('ann'));
    expect(askers.of(context({ authorization: `Bearer ${token}` }))).toEqual(current('ann'));
    for (let i = 0; i < 3; i++) {
      clock.advance(TEST_SECRETS.tokenTtlMs - 1);
      expect(askers.of(context({ token }))).toEqual(current('ann'));
    }
    clock.advance(TEST_SECRETS.tokenTtlMs);
    expect(() => askers.of(context({ token }))).toThrow('invalid auth token');
  });

  it('end with the password, the user, and access control', async () => {
    const askers = askersWith();
    const logIn = () => askers.logIn('ann', backend.state.users.revision);
    const first = await logIn();
    backend.machine.do('userChangePassword', { name: 'ann', password: '', hashedPassword: '' });
    expect(() => askers.of(context({ token: first }))).toThrow('invalid auth token');
    const second = await logIn();
    backend.machine.do('authDisable', {});
    expect(askers.of(context({ token: second }))).toBeUndefined();
    backend.machine.do('authEnable', {});
    expect(() => askers.of(context({ token: second }))).toThrow('invalid auth token');
  });

  it('are waited for if this member has yet to hear of them, and no others', async () => {
    const askers = askersWith();
    await askers.meet(context({ token: `abc.${backend.state.appliedIndex}` }));
    await askers.meet(context({ token: 'abc.99999999999999999999' }));
    await askers.meet(context({ token: 'no token' }));
    expect(backend.quorumReads).toBe(0);
    await askers.meet(context({ token: `abc.${backend.state.appliedIndex + 1}` }));
    expect(backend.quorumReads).toBe(1);
  });
});

describe('signed tokens', () => {
  it('are checked once, and count with the revision of their login', async () => {
    let checks = 0;
    const askers = askersWith({
      sign: async (user, authRevision) => `${user}:${authRevision}`,
      verify: async (token) => {
        checks++;
        const [user = '', revision] = token.split(':');
        if (revision === undefined) return undefined;
        const authRevision = Number(revision);
        return { user, authRevision, isMember: false, expiresAtMs: clock.nowMs() + 10 };
      },
    });
    const call = context({ token: await askers.logIn('ann', 3) });
    expect(() => askers.of(call)).toThrow('invalid auth token');
    await askers.meet(call);
    await askers.meet(call);
    expect(askers.of(call)).toMatchObject({ user: 'ann', authRevision: 3 });
    expect(checks).toBe(1);
    clock.advance(11);
    expect(() => askers.of(call)).toThrow('invalid auth token');
    await askers.meet(context({ token: 'ann' }));
    expect(() => askers.of(context({ token: 'ann' }))).toThrow('invalid auth token');
  });
});

describe('the name in a certificate', () => {
  it('counts where there is no token', async () => {
    const askers = askersWith();
    expect(askers.of(context({}, 'ann'))).toEqual(current('ann'));
    expect(askers.of(context({}, ''))).toBeUndefined();
    expect(() => askers.of(context({ token: 'none' }, 'ann'))).toThrow('invalid auth token');
  });

  it('is that of a gateway, not of who asks it, if the gateway says so', () => {
    const call = context({ 'grpcgateway-accept': '*/*' }, 'root');
    expect(askersWith().of(call)).toBeUndefined();
  });
});
