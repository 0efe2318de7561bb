import { AuthService } from '#proto/etcd/auth.ts';
import { Permission_Type } from '#proto/etcd/authpb.ts';
import type { AnyCaller } from './caller.ts';

const { READ, WRITE, READWRITE } = Permission_Type;
export const bytes = (text: string): Buffer => Buffer.from(text, 'latin1');

/** Each test user's permission: its type, key and range end. */
const PERMISSIONS: Record<string, [Permission_Type, string, string?] | undefined> = {
  'no role': undefined,
  'reader of a key': [READ, 'k'],
  'writer of a key': [WRITE, 'k'],
  'reader of a range': [READ, 'b', 'd'],
  'writer of a range': [WRITE, 'b', 'd'],
  'reader of a prefix': [READ, 'p/', 'p0'],
  'writer of a prefix': [READWRITE, 'p/', 'p0'],
  'writer from a key on': [READWRITE, 'x', '\0'],
};

export const USERS: readonly string[] = [...Object.keys(PERMISSIONS), 'root'];
export const PASSWORD = 'correct horse';
/** A user who can only authenticate with a certificate. */
export const KEYLESS = 'without a password';

/** Creates the users and enables authentication. Returns each user's token; "nobody" has none. */
export async function moveIn(caller: AnyCaller): Promise<Map<string, string | undefined>> {
  const options = { noPassword: false };
  for (const name of USERS) {
    const user = { name, password: PASSWORD, hashedPassword: '', options };
    await caller.call(AuthService.userAdd, user);
    const permission = PERMISSIONS[name];
    if (permission !== undefined) await giveRole(caller, name, ...permission);
  }
  const keyless = {
    name: KEYLESS,
    password: '',
    hashedPassword: '',
    options: { noPassword: true },
  };
  await caller.call(AuthService.userAdd, keyless);
  await caller.call(AuthService.userGrantRole, { user: 'root', role: 'root' });
  await caller.call(AuthService.authEnable, {});
  const tokens = new Map<string, string | undefined>([
    ['nobody', undefined],
    ['a stranger', 'abcdefghijklmnop.1'],
  ]);
  for (const name of USERS) tokens.set(name, await logIn(caller, name));
  return tokens;
}

async function giveRole(
  caller: AnyCaller,
  name: string,
  permType: Permission_Type,
  key: string,
  rangeEnd = '',
): Promise<void> {
  await caller.call(AuthService.roleAdd, { name });
  const perm = { permType, key: bytes(key), rangeEnd: bytes(rangeEnd) };
  await caller.call(AuthService.roleGrantPermission, { name, perm });
  await caller.call(AuthService.userGrantRole, { user: name, role: name });
}

export async function logIn(caller: AnyCaller, name: string): Promise<string> {
  const response = await caller.call(AuthService.authenticate, { name, password: PASSWORD });
  return response?.token ?? '';
}
