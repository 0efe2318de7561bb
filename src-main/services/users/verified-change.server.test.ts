// @module-tag full
/** Every `users.*` call that changes a cluster, with each fault at each of its requests. */
import { describe, expect, it } from 'vitest';
import { USER_CALLS } from '#contract/users/users.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { AuthRig, permission, SERVERS } from './testing/auth-rig.ts';
import type { Fault } from './testing/faulty-proxy.ts';

interface Case {
  call: keyof typeof USER_CALLS;
  when: string;
  prepare(rig: AuthRig): Promise<unknown>;
  input: object;
  /** Reads the result as another client sees it. */
  observe(rig: AuthRig): Promise<unknown>;
  expected: unknown;
}

async function withMia(rig: AuthRig, password: string | null = 'word'): Promise<void> {
  await rig.addRole('a', permission('both', '/a'), permission('both', '/a*'));
  await rig.addRole('b');
  await rig.addUser('mia', password, 'a');
}

async function enabledWithMia(rig: AuthRig): Promise<void> {
  await withMia(rig);
  await rig.enable();
}

const enabling = (when: string, prepare: Case['prepare'], roles = ['root']): Case => ({
  call: 'users.enable',
  when,
  prepare,
  input: { password: 'new' },
  observe: async (rig) => {
    const login = await rig.login('root', 'new');
    // Whatever the call reported, neither the owner nor the app may be locked out.
    expect(login).not.toBe('refused');
    const { me } = await rig.call('users.table', {});
    return [login, me, await rig.rolesOf('root')];
  },
  expected: ['accepted', 'root', roles],
});

const CASES: Case[] = [
  {
    call: 'users.add',
    when: 'with roles',
    prepare: enabledWithMia,
    input: { name: 'zoe', password: 'new', roles: ['a', 'b'] },
    observe: async (rig) => [await rig.login('zoe', 'new'), await rig.rolesOf('zoe')],
    expected: ['accepted', ['a', 'b']],
  },
  {
    call: 'users.setPassword',
    when: "for the app's own user",
    prepare: async (rig) => {
      await rig.enable();
      await rig.call('users.logIn', { name: 'root', password: 'secret' });
    },
    input: { name: 'root', password: 'new' },
    observe: async (rig) => [
      await rig.login('root', 'new'),
      (await rig.call('users.table', {})).me,
    ],
    expected: ['accepted', 'root'],
  },
  {
    call: 'users.setPassword',
    when: 'for a user without one while access control is off',
    prepare: (rig) => withMia(rig, null),
    input: { name: 'mia', password: 'new' },
    observe: async (rig) => {
      await rig.enable();
      return [await rig.login('mia', 'new'), await rig.rolesOf('mia')];
    },
    expected: ['accepted', ['a']],
  },
  {
    call: 'users.setRoles',
    when: 'for another user',
    prepare: enabledWithMia,
    input: { name: 'mia', roles: ['b'] },
    observe: (rig) => rig.rolesOf('mia'),
    expected: ['b'],
  },
  {
    call: 'users.setRoles',
    when: "without the app's own root role",
    prepare: async (rig) => {
      await enabledWithMia(rig);
      await rig.addRole('z');
      await rig.addUser('boss', 'word', 'root', 'z');
      await rig.call('users.logIn', { name: 'boss', password: 'word' });
    },
    input: { name: 'boss', roles: ['b'] },
    observe: (rig) => rig.rolesOf('boss'),
    expected: ['b'],
  },
  {
    call: 'users.remove',
    when: "for the app's own user",
    input: { name: 'boss' },
    prepare: async (rig) => {
      await rig.enable();
      await rig.addUser('boss', 'word', 'root');
      await rig.call('users.logIn', { name: 'boss', password: 'word' });
    },
    observe: (rig) => rig.rolesOf('boss'),
    expected: null,
  },
  {
    call: 'users.setRole',
    when: 'for a new role',
    prepare: (rig) => rig.enable(),
    input: { name: 'c', permissions: [permission('read', '/c')] },
    observe: (rig) => rig.permissionsOf('c'),
    expected: ['read /c'],
  },
  {
    call: 'users.setRole',
    when: 'for ranges with one start key',
    prepare: enabledWithMia,
    input: { name: 'a', permissions: [permission('read', '/a'), permission('read', '/a*')] },
    observe: (rig) => rig.permissionsOf('a'),
    expected: ['read /a', 'read /a*'],
  },
  {
    call: 'users.removeRole',
    when: 'in use',
    prepare: enabledWithMia,
    input: { name: 'a' },
    observe: async (rig) => [await rig.permissionsOf('a'), await rig.rolesOf('mia')],
    expected: [null, []],
  },
  enabling('without root', async () => {}),
  enabling('with a root who has no password', (rig) => rig.addUser('root', null, 'root')),
  enabling(
    'with a root who lacks the root role and has an unknown password',
    (rig) => rig.addRole('a').then(() => rig.addUser('root', 'forgotten', 'a')),
    ['a', 'root'],
  ),
  {
    call: 'users.disable',
    when: 'as root',
    prepare: (rig) => rig.enable(),
    input: {},
    observe: (rig) => rig.login('root', 'secret'),
    expected: 'off',
  },
];

it('covers every call that changes a cluster', () => {
  const changing = Object.entries(USER_CALLS).filter(
    ([, { effect }]) => !['read', 'app'].includes(effect),
  );
  expect(new Set(CASES.map(({ call }) => call))).toEqual(new Set(changing.map(([name]) => name)));
});

for (const [server, options, command] of SERVERS) {
  describe(server, options, () => {
    const rig = new AuthRig(command);

    /** Runs the case with a fault at one request, and returns the number of requests. */
    async function run(one: Case, fault?: Fault, at?: number): Promise<number> {
      await one.prepare(rig);
      const { error, writes } = await rig.proxy.during(
        () => rig.call(one.call, one.input),
        (index) => (index === at ? fault : undefined),
      );
      const label = `${fault} at request ${at}`;
      const observed = await one.observe(rig);
      if (error === null) expect(observed, label).toEqual(one.expected);
      if (fault === undefined || fault === 'lost response') expect(error, label).toBeNull();
      await rig.reset();
      return writes;
    }

    for (const one of CASES) {
      it(`${one.call} ${one.when} succeeds only if it took effect`, async () => {
        await run(one, 'ignored', (await run(one)) - 1);
      });

      it(`${one.call} ${one.when} handles each fault at each request`, async () => {
        const writes = await run(one);
        for (const fault of ['ignored', 'lost request', 'lost response'] as const) {
          for (let at = 0; at < writes; at++) await run(one, fault, at);
        }
      });
    }

    it('reports the state after a change that stopped halfway', async () => {
      await withMia(rig);
      const permissions = [permission('read', '/a'), permission('both', '/a*')];
      const { error } = await rig.proxy.during(
        () => rig.call('users.setRole', { name: 'a', permissions }),
        (index) => (index === 1 ? 'lost request' : undefined),
      );
      const message = /step 2 of 2 .*: role a has the permissions readwrite \[\/a, \/b\)$/;
      expect(error).toMatchObject({ code: 'Unavailable', message: expect.stringMatching(message) });
    });

    it.each([
      ['users.setPassword', { name: 'mia', password: 'new' }],
      ['users.setPassword', { name: 'root', password: 'new' }],
      ['users.enable', { password: 'new' }],
    ] as const)(
      '%s %j fails for a user without a password while access control is on',
      async (call, input) => {
        await withMia(rig, null);
        await rig.enable(null);
        await expect(rig.call(call, input)).rejects.toMatchObject({
          code: 'FailedPrecondition',
          hint: expect.stringContaining('created without a password'),
        });
        expect(await rig.rolesOf('mia')).toEqual(['a']);
        expect(await rig.call('users.table', {})).toMatchObject({ me: 'operator' });
      },
    );

    it('keeps root if the server rejects the password, and otherwise accepts that password', async () => {
      await rig.addUser('root', 'old', 'root');
      // Some versions reject a password of more than 72 bytes.
      const password = 'é'.repeat(72);
      const isEnabled = await rig.call('users.enable', { password }).then(Boolean, () => false);
      expect(await rig.login('root', password)).toBe(isEnabled ? 'accepted' : 'off');
      expect(await rig.rolesOf('root')).toEqual(['root']);
    });

    it('leaves the app logged in after two simultaneous calls to enable', async () => {
      await Promise.all(['one', 'two'].map((password) => rig.call('users.enable', { password })));
      expect(await rig.login('root', 'two')).toBe('accepted');
      expect(await rig.call('users.table', {})).toMatchObject({ me: 'root' });
    });

    it('changes nothing if a later step is certain to fail', async () => {
      await enabledWithMia(rig);
      await rig.direct.write(AuthService.userGrantRole, { user: 'root', role: 'a' });
      const empty = { ...permission('read', '/z'), rangeEnd: Buffer.from('/b') };
      const before = await rig.call('users.table', {});
      for (const [call, input] of [
        ['users.add', { name: 'zoe', password: 'word', roles: ['a', 'missing'] }],
        ['users.add', { name: 'mia', password: 'new', roles: ['b'] }],
        ['users.setRoles', { name: 'mia', roles: ['b', 'missing'] }],
        ['users.setRoles', { name: 'root', roles: ['b'] }],
        ['users.setRole', { name: 'a', permissions: [empty] }],
        ['users.setRole', { name: 'root', permissions: [permission('read', '/a')] }],
      ] as const) {
        await expect(rig.call(call, input as object as never), call).rejects.toBeDefined();
        expect(await rig.call('users.table', {}), call).toEqual(before);
      }
    });
  });
}
