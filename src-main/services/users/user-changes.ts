/** Creates, changes and deletes users. */

import { hasCode } from '#base/errors.ts';
import { ROOT } from '#contract/users/rights.ts';
import { featuresMessage } from '#messages/features.ts';
import {
  AuthService,
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
} from '#proto/etcd/auth.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../shared/errors.ts';
import {
  findUser,
  isEnabled,
  type Login,
  type LoginResult,
  roleNames,
  tryLogin,
  type User,
} from './users.ts';
import { applyChange, type Change, type Step } from './verified-change.ts';

type UserStep = Step<User | null>;

interface NewUser {
  name: string;
  password: string | null;
  roles: readonly string[];
}

export function addUser(etcd: EtcdConnection, user: NewUser): Promise<void> {
  return applyChange(etcd, async () => {
    if ((await findUser(etcd, user.name)) !== null) {
      const hint = featuresMessage('chooseOtherName');
      throw failure('FailedPrecondition', featuresMessage('userExists', { name: user.name }), hint);
    }
    await requireRoles(etcd, user.roles);
    return userChange(etcd, user.name, creation(etcd, user));
  });
}

/** Applies the difference between `seen` and `roles`. Without `seen`, the user ends with exactly `roles`. */
export function setRoles(
  etcd: EtcdConnection,
  input: { name: string; roles: readonly string[]; seen?: readonly string[] | undefined },
): Promise<void> {
  const { name, roles } = input;
  return applyChange(etcd, async () => {
    const current = (await findUser(etcd, name))?.roles;
    if (current === undefined) {
      const code = input.seen === undefined ? 'FailedPrecondition' : 'Conflict';
      throw failure(
        code,
        featuresMessage('userMissing', { name }),
        featuresMessage('createUserFirst'),
      );
    }
    const { seen = current } = input;
    const added = roles.filter((role) => !seen.includes(role) && !current.includes(role));
    const removed = current.filter((role) => seen.includes(role) && !roles.includes(role));
    await requireRoles(etcd, added);
    // Revoking first means that the user never has the old and the new roles together.
    const revokes = removed.filter((role) => role !== ROOT).map((role) => revoke(etcd, name, role));
    const steps = [...revokes, ...added.map((role) => grant(etcd, name, role))];
    // The connection may need its own root role for the other steps. For the user root, etcd may refuse this step.
    if (removed.includes(ROOT))
      steps.splice(name === ROOT ? 0 : steps.length, 0, revoke(etcd, name, ROOT));
    return userChange(etcd, name, steps);
  });
}

/** `me` is the connection's own user. After deleting that user, the refused login is the confirmation. */
export function removeUser(etcd: EtcdConnection, name: string, me: string | null): Promise<void> {
  const step = deletion(etcd, name);
  return applyChange(etcd, () => ({
    ...userChange(etcd, name, [step]),
    read: () =>
      findUser(etcd, name).catch((error: unknown) => {
        if (name === me && hasCode(error, 'Unauthenticated')) return null;
        throw error;
      }),
    isComplete: step.isApplied,
  }));
}

/** etcd acknowledges and ignores a new password for a user who was created without one. */
export async function setPassword(etcd: EtcdConnection, login: Login): Promise<void> {
  if (!(await isEnabled(etcd))) return applyChange(etcd, () => recreation(etcd, login, []));
  const isAccepted = (result: LoginResult) => result === 'accepted';
  return applyChange(etcd, () => ({
    steps: [{ send: () => changePassword(etcd, login), isApplied: isAccepted }],
    read: () => tryLogin(etcd, login),
    isComplete: isAccepted,
    describe: () => featuresMessage('newPasswordRejected', { name: login.name }),
    hint:
      login.name === ROOT
        ? featuresMessage('rootWithoutPassword')
        : featuresMessage('userWithoutPassword'),
  }));
}

/** Makes sure that root has this password and the root role. Authentication must be disabled. */
export function prepareRoot(etcd: EtcdConnection, password: string): Promise<void> {
  const root = { name: ROOT, password, roles: [ROOT] };
  return applyChange(etcd, async () =>
    (await findUser(etcd, ROOT)) === null
      ? userChange(etcd, ROOT, creation(etcd, root))
      : recreation(etcd, root, root.roles),
  );
}

/**
 * Re-creates an existing user with the password and the same roles. While authentication is disabled, etcd neither
 * checks a login nor shows whether a user has a password, so only a new user is certain to accept one.
 */
async function recreation(
  etcd: EtcdConnection,
  login: Login,
  extraRoles: readonly string[],
): Promise<Change<User | null>> {
  const { name } = login;
  const roles = [...new Set([...extraRoles, ...((await findUser(etcd, name))?.roles ?? [])])];
  // This request fails before anything is deleted if the user is missing or the server rejects the password.
  // Its effect cannot be read back, but it is safe to send twice.
  const send = () => changePassword(etcd, login);
  const trial: UserStep = { send: () => send().catch(send), isApplied: () => false };
  const rebuild = creation(etcd, { ...login, roles });
  return {
    ...userChange(etcd, name, rebuild),
    steps: [trial, deletion(etcd, name), ...rebuild],
    hint:
      roles.length === 0
        ? featuresMessage('createUserAgain')
        : featuresMessage('checkUserRoles', { roles: roles.join(', ') }),
  };
}

function userChange(etcd: EtcdConnection, name: string, steps: UserStep[]): Change<User | null> {
  return {
    steps,
    read: () => findUser(etcd, name),
    isComplete: (user) => user !== null && steps.every((step) => step.isApplied(user)),
    describe: (user) => {
      if (user === null) return featuresMessage('userMissing', { name });
      if (user.roles.length === 0) return featuresMessage('userNoRoles', { name });
      return featuresMessage('userRoles', { name, roles: user.roles.join(', ') });
    },
  };
}

/** Fails before the first step, so that a missing role does not leave a change half done. */
async function requireRoles(etcd: EtcdConnection, roles: readonly string[]): Promise<void> {
  // etcd grants the root role even if it was never created.
  const known = roles.length === 0 ? [] : [ROOT, ...(await roleNames(etcd))];
  const missing = roles.find((role) => !known.includes(role));
  if (missing === undefined) return;
  throw failure(
    'FailedPrecondition',
    featuresMessage('roleMissing', { name: missing }),
    featuresMessage('createRoleFirst'),
  );
}

function creation(etcd: EtcdConnection, { name, password, roles }: NewUser): UserStep[] {
  const options = { noPassword: password === null };
  const request = { ...AuthUserAddRequest.create(), name, password: password ?? '', options };
  return [
    { send: () => etcd.write(AuthService.userAdd, request), isApplied: (user) => user !== null },
    ...roles.map((role) => grant(etcd, name, role)),
  ];
}

function deletion(etcd: EtcdConnection, name: string): UserStep {
  return {
    send: () => etcd.write(AuthService.userDelete, { name }),
    isApplied: (user) => user === null,
  };
}

function grant(etcd: EtcdConnection, name: string, role: string): UserStep {
  return {
    send: () => etcd.write(AuthService.userGrantRole, { user: name, role }),
    isApplied: (user) => user?.roles.includes(role) === true,
  };
}

function revoke(etcd: EtcdConnection, name: string, role: string): UserStep {
  return {
    send: () => etcd.write(AuthService.userRevokeRole, { name, role }),
    isApplied: (user) => user?.roles.includes(role) === false,
  };
}

function changePassword(etcd: EtcdConnection, { name, password }: Login): Promise<unknown> {
  const request = { ...AuthUserChangePasswordRequest.create(), name, password };
  return etcd.write(AuthService.userChangePassword, request);
}
