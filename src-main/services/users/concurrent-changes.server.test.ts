/** What a user can really do during and after a change, and what happens to the changes of another client. */
import { describe, expect, it } from 'vitest';
import type { Permission } from '#contract/users/users.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import { AuthRig, permission, SERVERS } from './testing/auth-rig.ts';

const KEYS = ['/gw', '/gw/a', '/x'];

/** Parses a list such as `read /gw, both /gw*`. */
function parse(text: string): Permission[] {
  return text.split(', ').flatMap((entry) => {
    const [right, range] = entry.split(' ');
    return range === undefined ? [] : permission(right as Permission['right'], range);
  });
}

/** Each entry has the permissions before, the saved permissions, and what the role's users can do afterwards. */
const EDITS = [
  ['both /gw, both /gw*', 'read /gw, read /gw*', 'read /gw, read /gw/a'],
  ['both /gw*, both /gw', 'read /gw, read /gw*', 'read /gw, read /gw/a'],
  ['read /gw, both /gw*', 'both /gw, read /gw*', 'read /gw, write /gw, read /gw/a'],
  // etcd keeps both entries for the prefix.
  ['read /gw, both /gw*, read /gw*', 'read /gw, read /gw*', 'read /gw, read /gw/a'],
  ['read /gw, read /gw*, read /gw*', 'read /gw*', 'read /gw, read /gw/a'],
  ['read /gw, read /x', 'write /gw, write /x', 'write /gw, write /x'],
  ['both /gw', 'both /x', 'read /x, write /x'],
  ['both /gw*', '', ''],
];

for (const [server, options, command] of SERVERS) {
  describe(server, options, () => {
    const rig = new AuthRig(command);
    const setRole = (permissions: string, seen?: string | null) =>
      rig.call('users.setRole', {
        name: 'gw',
        permissions: parse(permissions),
        ...(seen === undefined ? {} : { seen: seen === null ? null : parse(seen) }),
      });

    /** Returns what mia can do before each request of the change, and at the end. */
    async function accessDuring(change: () => Promise<unknown>): Promise<string[][]> {
      await rig.addUser('mia', 'word', 'gw');
      await rig.enable();
      const states: string[][] = [];
      const record = async () => void states.push(await rig.accessOf('mia', KEYS));
      expect((await rig.proxy.during(change, record)).error).toBeNull();
      await record();
      const isWithin = (state: string[], limit: string[] = []) =>
        state.every((one) => limit.includes(one));
      const wider = states.filter(
        (state) => !isWithin(state, states[0]) && !isWithin(state, states.at(-1)),
      );
      expect(wider).toEqual([]);
      return states;
    }

    it.each(EDITS)(
      'changes "%s" to exactly "%s" without widening access',
      async (from, to, access) => {
        await rig.addRole('gw', ...parse(from));
        const states = await accessDuring(() => setRole(to));
        expect(states.at(-1)?.join(', ')).toBe(access);
        expect((await rig.permissionsOf('gw'))?.join(', ')).toBe(to);
      },
    );

    it.each([
      ['both /gw*', 'read /gw*'],
      ['read /gw*', 'both /gw*'],
      ['read /gw*', 'read /gw/*'],
      ['read /gw/*', 'read /gw*'],
    ])('keeps a key readable while "%s" becomes "%s"', async (from, to) => {
      await rig.addRole('gw', ...parse(from));
      for (const state of await accessDuring(() => setRole(to)))
        expect(state).toContain('read /gw/a');
    });

    it('never gives a user the old and the new role together', async () => {
      await rig.addRole('gw', permission('both', '/gw'));
      await rig.addRole('x', permission('both', '/x'));
      const states = await accessDuring(() =>
        rig.call('users.setRoles', { name: 'mia', roles: ['x'] }),
      );
      expect(states.at(-1)).toEqual(['read /x', 'write /x']);
    });

    it('keeps roles that another client granted or revoked', async () => {
      for (const role of ['a', 'b', 'c']) await rig.addRole(role);
      await rig.addUser('ops', 'word', 'b');
      await rig.call('users.setRoles', { name: 'ops', seen: ['root'], roles: ['root', 'a'] });
      expect(await rig.rolesOf('ops')).toEqual(['a', 'b']);
      await rig.direct.write(AuthService.userDelete, { name: 'ops' });
      const stale = rig.call('users.setRoles', { name: 'ops', seen: ['a'], roles: ['c'] });
      await expect(stale).rejects.toMatchObject({ code: 'Conflict' });
    });

    it.each([
      ['both /a, both /b', 'both /b, read /c', 'both /a, read /b', 'read /b, read /c'],
      ['both /a', 'read /a', 'read /a', 'read /a'],
      ['both /a', '', 'read /a', 'Conflict'],
      ['read /a', 'both /a', '', 'Conflict'],
      ['', 'read /a', 'both /a, read /b', 'Conflict'],
      [null, 'read /a', 'both /b', 'AlreadyExists'],
    ])(
      'merges a role edit: loaded "%s", now "%s", saved "%s" gives "%s"',
      async (seen, now, saved, expected) => {
        await rig.addRole('gw', ...parse(now));
        const code = await setRole(saved, seen).then(
          () => null,
          (error: { code: string }) => error.code,
        );
        const result = (await rig.permissionsOf('gw'))?.join(', ');
        expect(code ?? result).toBe(expected);
        if (code !== null) expect(result).toBe(now);
      },
    );

    it('does not bring back a role that another client deleted', async () => {
      await expect(setRole('read /a', 'both /a')).rejects.toMatchObject({ code: 'Conflict' });
      expect(await rig.permissionsOf('gw')).toBeNull();
    });

    it("keeps root's password if another client has switched access control on", async () => {
      await rig.enable();
      const stale = rig.call('users.enable', { password: 'new', expectOff: true });
      await expect(stale).rejects.toMatchObject({ code: 'Conflict' });
      expect(await rig.login('root', 'secret')).toBe('accepted');
    });

    it('changes nothing through a read-only connection', async () => {
      await rig.addUser('root', null, 'root');
      await rig.call('clusters.setReadOnly', { readOnly: true });
      const result = await rig.proxy.during(
        () => rig.call('users.enable', { password: 'new' }),
        () => undefined,
      );
      await rig.call('clusters.setReadOnly', { readOnly: false });
      expect(result).toMatchObject({ error: { code: 'PermissionDenied' }, writes: 0 });
    });
  });
}
