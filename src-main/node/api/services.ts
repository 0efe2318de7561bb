import type { CallContext, ServiceImplementation } from '../rpc/service.ts';
import { authService } from './auth.ts';
import { Authenticator } from './authenticator.ts';
import type { Backend, InspectBackend } from './backend.ts';
import { clusterService } from './cluster.ts';
import { MAX_WAITING_CALLS, WaitingCalls } from './concurrency/waiting-calls.ts';
import type { ApiDeps } from './deps.ts';
import { electionService } from './election.ts';
import { Guard } from './guard.ts';
import { healthService } from './health.ts';
import { createOwnServices } from './inspect.ts';
import { kvService } from './kv/kv.ts';
import { leaseService } from './lease.ts';
import { lockService } from './lock.ts';
import { maintenanceService } from './maintenance.ts';
import { recorderService } from './recorder.ts';
import { secured } from './secured.ts';
import { withResponseDelay } from './slow-responses.ts';
import { watchService } from './watch/watch.ts';

/** Creates etcd's gRPC services for a node, adds those of a Raft `member`, and wraps them all in the auth check. */
export function createServices(
  backend: Backend,
  deps: ApiDeps,
  member?: InspectBackend,
): ServiceImplementation[] {
  const guard = new Guard(backend, deps);
  const authenticator = new Authenticator(backend, deps);
  const waiting = new WaitingCalls(MAX_WAITING_CALLS, deps.stopping);
  const parts = { backend, guard, authenticator, deps, waiting };
  const { requests } = backend;
  if (requests !== undefined) requests.userOf = (context) => authenticator.of(context)?.user;
  const isRoot = (context: CallContext) => backend.state.access.isRoot(authenticator.of(context));
  // The status, the member list and the login stay fast, because the app needs them to heal the member.
  const mayBeSlow = (service: ServiceImplementation) => withResponseDelay(service, member?.faults);
  const services = [
    mayBeSlow(kvService(parts)),
    watchService(parts),
    mayBeSlow(leaseService(parts)),
    clusterService(parts),
    maintenanceService(parts),
    authService(parts),
    mayBeSlow(lockService(parts)),
    mayBeSlow(electionService(parts)),
    healthService(() => deps.leaseUse?.check()),
    ...(requests === undefined ? [] : [recorderService(backend, requests)]),
    ...(member === undefined ? [] : createOwnServices(member, isRoot)),
  ];
  return secured(services, authenticator, backend);
}
