import type { IncomingMessage } from 'node:http';
import type { Principal } from '#proto/raftdeck/internal.ts';
import type { StateMachine } from '../../apply/types.ts';
import type { Passwords } from '../../auth/types.ts';
import { isNodeError } from '../../errors.ts';
import { V2Error } from './errors.ts';
import { ALL } from './layout.ts';

/** The permission that a v2 request needs. */
export type RequiredAccess = 'read' | 'write' | 'root';

/**
 * Returns the authorised principal. Call it again during a long response, because permissions can change. Throws
 * V2Error.
 */
export type CurrentPrincipal = () => Principal | undefined;

/** A login is valid only while the user still has the password hash that it was checked against. */
interface Login {
  user: string;
  hash: Buffer | undefined;
}

/**
 * Authenticates v2 requests with a v3 user's name and password. The user needs permission on all v2 keys, because each
 * change also writes bookkeeping keys.
 */
export class V2Access {
  readonly #state: Pick<StateMachine, 'users' | 'access'>;
  readonly #passwords: Passwords;

  constructor(state: Pick<StateMachine, 'users' | 'access'>, passwords: Passwords) {
    this.#state = state;
    this.#passwords = passwords;
  }

  async admit(request: IncomingMessage, required: RequiredAccess): Promise<CurrentPrincipal> {
    const login = this.#state.users.enabled ? await this.#logIn(request) : undefined;
    const principal = () => this.#allowed(login, required);
    principal();
    return principal;
  }

  async #logIn({ headers }: IncomingMessage): Promise<Login> {
    const encoded = /^Basic (.*)$/i.exec(headers.authorization ?? '')?.[1] ?? '';
    const [, name = '', password = ''] =
      /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? [];
    const user = this.#state.users.user(name);
    const hash = user?.options?.noPassword === true ? undefined : user?.password;
    if (name === '' || !(await this.#passwords.matches(name, password, hash))) throw refusal();
    return { user: name, hash };
  }

  #allowed(login: Login | undefined, required: RequiredAccess): Principal | undefined {
    const { users, access } = this.#state;
    if (!users.enabled) return undefined;
    if (login?.hash === undefined) throw refusal();
    const { user, hash } = login;
    if (users.user(user)?.password.equals(hash) !== true) throw refusal();
    const principal = { user, authRevision: users.revision, isMember: false };
    try {
      if (required === 'root') access.requireRoot(principal);
      else access.requireRead(principal, ALL.key, ALL.end);
      if (required === 'write') access.requireWrite(principal, ALL.key, ALL.end);
    } catch (error) {
      throw isNodeError(error) ? refusal() : error;
    }
    return principal;
  }
}

/** Returns etcd's error, which is the same for unknown and unauthorised users. */
function refusal(): V2Error {
  return new V2Error('Unauthorized', 'Insufficient credentials');
}
