import type { Authenticator } from './authenticator.ts';
import type { Backend } from './backend.ts';
import type { WaitingCalls } from './concurrency/waiting-calls.ts';
import type { ApiDeps } from './deps.ts';
import type { Guard } from './guard.ts';

/** The components that etcd's services on one node share. */
export interface ServiceParts {
  backend: Backend;
  guard: Guard;
  authenticator: Authenticator;
  deps: ApiDeps;
  waiting: WaitingCalls;
}
