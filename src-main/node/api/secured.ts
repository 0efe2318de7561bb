import {
  type CallContext,
  intercept,
  type MethodImplementation,
  type ServiceImplementation,
} from '../rpc/service.ts';
import type { Authenticator } from './authenticator.ts';
import type { Backend } from './backend.ts';
import { toRpcError } from './errors.ts';
import { checkLeader } from './guard.ts';
import { type Callers, type Freshness, type MethodRule, ruleOf } from './method-rules.ts';

/** Wraps the services so that each call first waits for recent enough state, and then has its caller checked. */
export function secured(
  services: readonly ServiceImplementation[],
  authenticator: Authenticator,
  backend: Backend,
): ServiceImplementation[] {
  const check = new AuthCheck(authenticator, backend);
  return services.map(({ name, methods }) => ({
    name,
    methods: methods.map((method) => check.wrap(method)),
  }));
}

class AuthCheck {
  readonly #authenticator: Authenticator;
  readonly #backend: Backend;

  constructor(authenticator: Authenticator, backend: Backend) {
    this.#authenticator = authenticator;
    this.#backend = backend;
  }

  wrap(method: MethodImplementation): MethodImplementation {
    const rule = ruleOf(method.path);
    return intercept(method, (context, invoke, request) =>
      this.#isFresh(rule.needs) && this.#needsNoCheck(rule.callers, context)
        ? invoke()
        : this.#admit(rule, context, request).then(invoke),
    );
  }

  /** Returns true if the call need not wait for the cluster. */
  #isFresh(needs: Freshness): boolean {
    const { catchUp, state } = this.#backend;
    switch (needs) {
      case 'nothing':
        return true;
      case 'configuration':
        return catchUp === undefined || state.appliedIndex > 0;
      case 'catchUp':
        return catchUp?.isDone !== false;
      case 'barrierWithAuth':
        return catchUp?.isDone !== false && !this.#authenticator.isEnabled;
      case 'barrierOrNoUsers':
        return this.#isOpenCopy && this.#backend.status().leader === 0n;
      case 'barrier':
        return false;
    }
  }

  /** A node on a database has no copy: it would return current data on the strength of old permissions. */
  get #isOpenCopy(): boolean {
    const { catchUp, state } = this.#backend;
    return catchUp?.isDone === true && !state.users.isUsed;
  }

  /** Returns true if there is no caller to check here, as for nearly all calls. */
  #needsNoCheck(callers: Callers, context: CallContext): boolean {
    if (callers === 'anybody' || !this.#authenticator.isEnabled) return true;
    return callers === 'keys' && this.#authenticator.knows(context);
  }

  async #admit(rule: MethodRule, context: CallContext, request?: Buffer): Promise<void> {
    const { callers } = rule;
    const { access } = this.#backend.state;
    try {
      if (!this.#isFresh(rule.needs)) await this.#refresh(rule, context, request);
      if (this.#needsNoCheck(callers, context)) return;
      await this.#authenticator.resolveToken(context);
      if (callers === 'keys') return;
      const principal = this.#authenticator.of(context);
      if (callers === 'users') access.requireUser(principal);
      else access.requireRoot(principal);
    } catch (error) {
      throw toRpcError(error);
    }
  }

  async #refresh(rule: MethodRule, context: CallContext, request?: Buffer): Promise<void> {
    const backend = this.#backend;
    if (acceptsStale(rule, request)) return backend.catchUp?.waitOrAcceptStale();
    checkLeader(backend, context);
    try {
      await backend.linearizableRead(context, rule.withoutLeader);
    } catch (error) {
      if (rule.needs !== 'barrierOrNoUsers' || !this.#isOpenCopy) throw error;
    }
  }
}

function acceptsStale(rule: MethodRule, request: Buffer | undefined): boolean {
  try {
    return request !== undefined && rule.acceptsStale?.(request) === true;
  } catch {
    // The method reports a malformed request itself.
    return false;
  }
}
