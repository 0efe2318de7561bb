/** Creates, changes and deletes roles. */
import type { Text } from '#base/message.ts';
import { ROOT } from '#contract/users/rights.ts';
import type { Permission } from '#contract/users/users.ts';
import { featuresMessage } from '#messages/features.ts';
import { AuthService } from '#proto/etcd/auth.ts';
import type { EtcdConnection } from '#remote/connection.ts';
import { failure } from '../shared/errors.ts';
import {
  hasExactly,
  isSameRange,
  type Operation,
  planPermissions,
  rangeId,
  rangeText,
} from './permission-plan.ts';
import { findRole, PERMISSION_TYPES, type Role } from './users.ts';
import { applyChange, type Change, type Step } from './verified-change.ts';

type RoleStep = Step<Role | null>;

interface RoleInput {
  name: string;
  permissions: readonly Permission[];
  /** See `users.setRole` in the contract. */
  seen?: readonly Permission[] | null | undefined;
}

/** Limits the length of an error message. */
const MAX_LISTED_PERMISSIONS = 10;

export function setRole(etcd: EtcdConnection, input: RoleInput): Promise<void> {
  const { name, seen } = input;
  return applyChange(etcd, async () => {
    const role = await findRole(etcd, name);
    if (role !== null && seen === null) {
      const hint = featuresMessage('chooseOtherName');
      throw failure('AlreadyExists', featuresMessage('roleExists', { name }), hint);
    }
    if (role === null && seen) {
      const hint = featuresMessage('createRoleAgain');
      throw failure('Conflict', featuresMessage('roleDeleted', { name }), hint);
    }
    const operations = operationsFor(input, role?.permissions ?? []);
    const steps = operations.map((operation) => permissionStep(etcd, name, operation));
    // If a range is revoked and granted again, only the grant is verified.
    const last = new Map(operations.map(({ permission }, i) => [rangeId(permission), steps[i]]));
    const creation: RoleStep = {
      send: () => etcd.write(AuthService.roleAdd, { name }),
      isApplied: (now) => now !== null,
    };
    return {
      ...roleChange(etcd, name, role === null ? [creation, ...steps] : steps),
      isComplete: (now) => now !== null && [...last.values()].every((step) => step?.isApplied(now)),
    };
  });
}

export function removeRole(etcd: EtcdConnection, name: string): Promise<void> {
  const send = () => etcd.write(AuthService.roleDelete, { role: name });
  const isApplied = (role: Role | null) => role === null;
  return applyChange(etcd, () => ({
    ...roleChange(etcd, name, [{ send, isApplied }]),
    isComplete: isApplied,
  }));
}

function operationsFor(input: RoleInput, current: readonly Permission[]): Operation[] {
  const { name, permissions, seen } = input;
  if (name !== ROOT) return planPermissions(seen ?? current, permissions, current);
  // etcd stores permissions for the root role but ignores them.
  const all: Permission = { right: 'both', key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
  if (permissions.length === 0 || hasExactly(permissions, all)) return [];
  const hint = featuresMessage('useOtherRole');
  throw failure('InvalidArgument', featuresMessage('rootRoleFixed'), hint);
}

function permissionStep(etcd: EtcdConnection, name: string, operation: Operation): RoleStep {
  const { kind, permission } = operation;
  const range = { key: Buffer.from(permission.key), rangeEnd: Buffer.from(permission.rangeEnd) };
  if (kind === 'revoke') {
    return {
      send: () => etcd.write(AuthService.roleRevokePermission, { role: name, ...range }),
      isApplied: (role) => role?.permissions.some((one) => isSameRange(one, permission)) === false,
    };
  }
  const perm = { permType: PERMISSION_TYPES[permission.right], ...range };
  return {
    send: () => etcd.write(AuthService.roleGrantPermission, { name, perm }),
    isApplied: (role) => hasExactly(role?.permissions ?? [], permission),
  };
}

function roleChange(
  etcd: EtcdConnection,
  name: string,
  steps: RoleStep[],
): Omit<Change<Role | null>, 'isComplete'> {
  return { steps, read: () => findRole(etcd, name), describe: (role) => describeRole(name, role) };
}

function describeRole(name: string, role: Role | null): Text {
  if (role === null) return featuresMessage('roleMissing', { name });
  if (role.permissions.length === 0) return featuresMessage('roleEmpty', { name });
  const listed = role.permissions
    .slice(0, MAX_LISTED_PERMISSIONS)
    .map((one) => `${one.right === 'both' ? 'readwrite' : one.right} ${rangeText(one)}`);
  if (role.permissions.length > listed.length) listed.push('…');
  return featuresMessage('rolePermissions', { name, list: listed.join(', ') });
}
