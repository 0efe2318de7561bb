import {
  type AuthenticateRequest,
  type AuthenticateResponse,
  type AuthRoleGetRequest,
  type AuthRoleGetResponse,
  type AuthRoleListResponse,
  AuthService,
  type AuthStatusResponse,
  type AuthUserAddRequest,
  type AuthUserAddResponse,
  type AuthUserChangePasswordRequest,
  type AuthUserChangePasswordResponse,
  type AuthUserGetRequest,
  type AuthUserGetResponse,
  type AuthUserListResponse,
} from '#proto/etcd/auth.ts';
import { type Permission, Permission_Type } from '#proto/etcd/authpb.ts';
import type { ResponseHeader } from '#proto/etcd/rpc.ts';
import type { InternalRequestBody } from '../apply/types.ts';
import { type Passwords, ROOT } from '../auth/types.ts';
import { isNodeError } from '../errors.ts';
import type {
  CallContext,
  MethodImplementation,
  ServiceImplementation,
  UnaryDescriptor,
} from '../rpc/service.ts';
import type { Authenticator } from './authenticator.ts';
import type { Backend } from './backend.ts';
import { apiError } from './errors.ts';
import type { ServiceParts } from './service-parts.ts';

/** The permission that etcd reports for the root role, regardless of its grants. */
const EVERYTHING: Permission = {
  permType: Permission_Type.READWRITE,
  key: Buffer.alloc(0),
  rangeEnd: Buffer.of(0),
};

/**
 * Manages users and roles. secured.ts takes the read barrier and checks the caller; a change is checked again when it
 * is applied.
 */
export function authService(parts: ServiceParts): ServiceImplementation {
  const { backend, guard, authenticator, deps } = parts;
  const auth = new AuthApi(backend, authenticator, deps.secrets.passwords);
  const read = <Request, Response>(
    descriptor: UnaryDescriptor<Request, Response>,
    respond: (request: Request, context: CallContext) => Response,
  ): MethodImplementation =>
    guard.unary(descriptor, async (request, context) => respond(request, context));
  /** Defines a method whose request is proposed unchanged. */
  const change = <K extends ChangeKind>(
    descriptor: UnaryDescriptor<ChangeOf<K>, { header: ResponseHeader | undefined }>,
    $case: K,
  ): MethodImplementation =>
    guard.unary(descriptor, (value, context) => auth.change($case, value, context));
  return {
    name: 'etcdserverpb.Auth',
    methods: [
      change(AuthService.authEnable, 'authEnable'),
      change(AuthService.authDisable, 'authDisable'),
      read(AuthService.authStatus, (_, context) => auth.status(context)),
      guard.unary(AuthService.authenticate, (request, context) =>
        auth.authenticate(request, context),
      ),
      guard.unary(AuthService.userAdd, (request, context) => auth.userAdd(request, context)),
      read(AuthService.userGet, (request, context) => auth.userGet(request, context)),
      read(AuthService.userList, () => auth.userList()),
      change(AuthService.userDelete, 'userDelete'),
      guard.unary(AuthService.userChangePassword, (request, context) =>
        auth.userChangePassword(request, context),
      ),
      change(AuthService.userGrantRole, 'userGrantRole'),
      change(AuthService.userRevokeRole, 'userRevokeRole'),
      change(AuthService.roleAdd, 'roleAdd'),
      read(AuthService.roleGet, (request, context) => auth.roleGet(request, context)),
      read(AuthService.roleList, () => auth.roleList()),
      change(AuthService.roleDelete, 'roleDelete'),
      change(AuthService.roleGrantPermission, 'roleGrantPermission'),
      change(AuthService.roleRevokePermission, 'roleRevokePermission'),
    ],
  };
}

type ChangeKind =
  | 'authEnable'
  | 'authDisable'
  | 'userAdd'
  | 'userDelete'
  | 'userChangePassword'
  | 'userGrantRole'
  | 'userRevokeRole'
  | 'roleAdd'
  | 'roleDelete'
  | 'roleGrantPermission'
  | 'roleRevokePermission';
type ChangeOf<K extends ChangeKind> = Extract<InternalRequestBody, { $case: K }>['value'];

class AuthApi {
  readonly #backend: Backend;
  readonly #authenticator: Authenticator;
  readonly #passwords: Passwords;

  constructor(backend: Backend, authenticator: Authenticator, passwords: Passwords) {
    this.#backend = backend;
    this.#authenticator = authenticator;
    this.#passwords = passwords;
  }

  async change<K extends ChangeKind>(
    $case: K,
    value: ChangeOf<K>,
    context: CallContext,
  ): Promise<{ header: ResponseHeader }> {
    const request = { $case, value } as Extract<InternalRequestBody, { $case: K }>;
    await this.#backend.propose(request, context, this.#authenticator.of(context));
    return { header: this.#backend.header() };
  }

  /** As in etcd, this needs no login, but throws InvalidAuthToken for a bad token. */
  status(context: CallContext): AuthStatusResponse {
    this.#authenticator.of(context);
    const { enabled, revision } = this.#backend.state.users;
    return { header: this.#backend.header(), enabled, authRevision: revision };
  }

  /** Checks the password again if the auth revision changes meanwhile, because the password may have changed too. */
  async authenticate(
    { name, password }: AuthenticateRequest,
    context: CallContext,
  ): Promise<AuthenticateResponse> {
    const { users } = this.#backend.state;
    await this.#backend.linearizableRead();
    for (;;) {
      if (!users.enabled) throw apiError('AuthNotEnabled');
      const { revision } = users;
      const user = users.user(name);
      const hash = user?.options?.noPassword === true ? undefined : user?.password;
      if (!(await this.#passwords.matches(name, password, hash))) throw apiError('AuthFailed');
      try {
        const token = await this.#authenticator.logIn(name, revision);
        return { header: this.#backend.header(), token };
      } catch (error) {
        const isStale = isNodeError(error) && error.code === 'AuthOldRevision';
        if (!isStale || context.aborted) throw error;
      }
    }
  }

  /** Only the password hash is written to the log. */
  async userAdd(request: AuthUserAddRequest, context: CallContext): Promise<AuthUserAddResponse> {
    const hasNone = request.options?.noPassword === true;
    const hashedPassword = hasNone ? '' : await this.#hash(request.password);
    return this.change('userAdd', { ...request, password: '', hashedPassword }, context);
  }

  async userChangePassword(
    request: AuthUserChangePasswordRequest,
    context: CallContext,
  ): Promise<AuthUserChangePasswordResponse> {
    const hashedPassword =
      request.password === '' ? request.hashedPassword : await this.#hash(request.password);
    return this.change('userChangePassword', { ...request, password: '', hashedPassword }, context);
  }

  userGet({ name }: AuthUserGetRequest, context: CallContext): AuthUserGetResponse {
    const { users, access } = this.#backend.state;
    const principal = this.#authenticator.of(context);
    if (principal?.user !== name) access.requireRoot(principal);
    const user = users.user(name);
    if (user === undefined) throw apiError('UserNotFound');
    return { header: this.#backend.header(), roles: user.roles };
  }

  userList(): AuthUserListResponse {
    const users = this.#backend.state.users.users().map(({ name }) => name.toString());
    return { header: this.#backend.header(), users };
  }

  roleGet({ role: name }: AuthRoleGetRequest, context: CallContext): AuthRoleGetResponse {
    const { users, access } = this.#backend.state;
    const principal = this.#authenticator.of(context);
    const isOwn =
      principal !== undefined && users.user(principal.user)?.roles.includes(name) === true;
    if (!isOwn) access.requireRoot(principal);
    const role = users.role(name);
    if (role === undefined) throw apiError('RoleNotFound');
    const perm = name === ROOT ? [EVERYTHING] : role.keyPermission;
    return { header: this.#backend.header(), perm };
  }

  roleList(): AuthRoleListResponse {
    const roles = this.#backend.state.users.roles().map(({ name }) => name.toString());
    return { header: this.#backend.header(), roles };
  }

  async #hash(password: string): Promise<string> {
    return (await this.#passwords.hash(password)).toString('base64');
  }
}
