/** Runs all of etcdctl's user and role commands, and its other commands as an authenticated user. */
import { expect } from 'vitest';
import type { TestMember } from '../../support/cluster.ts';
import { inFull } from '../../support/full.ts';
import { compatSuite } from '../support/compat.ts';
import { type CtlResult, etcdctl } from '../support/etcdctl.ts';

const ROOT = ['--user', 'root:secret'];
const ANN = ['--user', 'ann:pw'];

/** Later commands depend on earlier ones. Calls that Debian's etcd allows to everyone are covered only in rows.ts. */
const COMMANDS: readonly string[][] = [
  ['auth', 'enable'],
  ['user', 'add', 'root:secret'],
  ['user', 'add', 'root:secret'],
  ['user', 'add', 'ann:pw'],
  ['user', 'add', 'none', '--no-password'],
  ['role', 'add', 'r'],
  ['role', 'add', 'r'],
  ['role', 'grant-permission', 'r', 'readwrite', 'a/', '--prefix'],
  ['role', 'grant-permission', 'r', 'read', 'b', 'd'],
  ['role', 'grant-permission', 'r', 'write', 'x', '--from-key'],
  ['role', 'grant-permission', 'r', 'read', 'k'],
  ['role', 'grant-permission', 'ghost', 'read', 'k'],
  ['role', 'grant-permission', 'r', 'nonsense', 'k'],
  ['role', 'get', 'r'],
  ['role', 'revoke-permission', 'r', 'k'],
  ['role', 'revoke-permission', 'r', 'k'],
  ['role', 'list'],
  ['user', 'grant-role', 'ann', 'r'],
  ['user', 'grant-role', 'ann', 'ghost'],
  ['user', 'grant-role', 'ghost', 'r'],
  ['user', 'grant-role', 'root', 'root'],
  ['user', 'get', 'ann'],
  ['user', 'get', 'ann', '--detail'],
  ['user', 'get', 'ghost'],
  ['user', 'list'],
  [...ANN, 'get', 'k'],
  ['auth', 'enable'],
  ['put', 'a/1', 'v'],
  ['get', 'a/1'],
  ['--user', 'ann:wrong', 'get', 'a/1'],
  ['--user', 'ghost:pw', 'get', 'a/1'],
  [...ANN, 'put', 'a/1', 'v', '--prev-kv'],
  [...ANN, 'get', 'a/', '--prefix'],
  [...ANN, 'get', 'a', '--prefix'],
  [...ANN, 'get', 'b', 'd'],
  [...ANN, 'get', 'b', 'e'],
  [...ANN, 'put', 'x1', 'v'],
  [...ANN, 'put', 'x1', 'v', '--prev-kv'],
  [...ANN, 'del', 'a/1', '--prev-kv'],
  [...ANN, 'del', 'b'],
  [...ANN, 'user', 'list'],
  [...ANN, 'user', 'get', 'ann'],
  [...ANN, 'user', 'get', 'root'],
  [...ANN, 'role', 'get', 'r'],
  [...ANN, 'user', 'add', 'bob:pw'],
  [...ANN, 'member', 'remove', '5'],
  [...ANN, 'auth', 'disable'],
  [...ROOT, 'get', 'x1'],
  [...ROOT, 'role', 'get', 'root'],
  [...ROOT, 'user', 'delete', 'root'],
  [...ROOT, 'user', 'revoke-role', 'root', 'root'],
  [...ROOT, 'user', 'revoke-role', 'ann', 'r'],
  [...ROOT, 'user', 'revoke-role', 'ann', 'r'],
  [...ANN, 'get', 'a/1'],
  [...ROOT, 'role', 'delete', 'r'],
  [...ROOT, 'role', 'delete', 'r'],
  [...ROOT, 'user', 'delete', 'ann'],
  [...ROOT, 'user', 'delete', 'ann'],
  [...ROOT, 'user', 'list'],
  [...ROOT, 'auth', 'disable'],
  ['get', 'x1'],
];

compatSuite(
  'etcdctl with users',
  ['--bcrypt-cost', '4'],
  (compat) => {
    const all = async (target: TestMember) => {
      const results: Record<string, CtlResult> = {};
      for (const [i, command] of COMMANDS.entries()) {
        results[`${i} ${command.join(' ')}`] = await etcdctl(target, command);
      }
      return results;
    };
    compat('user, role and auth commands give the same results as on etcd', all);

    const password = async (target: TestMember) => {
      const results = [
        await etcdctl(target, ['user', 'add', 'eve', '--interactive=false'], 'one\n'),
        await etcdctl(target, ['user', 'passwd', 'eve', '--interactive=false'], 'two\n'),
        await etcdctl(target, ['user', 'passwd', 'ghost', '--interactive=false'], 'two\n'),
      ];
      expect(results[1]).toMatchObject({ code: 0 });
      return results;
    };
    compat('reads a password from standard input', password);
  },
  { needs: ['etcdctl'], options: inFull },
);
