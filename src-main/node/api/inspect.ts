import { InspectService } from '#proto/raftdeck/inspect.ts';
import { type CallContext, type ServiceImplementation, unary } from '../rpc/service.ts';
import type { InspectBackend } from './backend.ts';
import { faultLabService } from './fault-lab.ts';

/** Returns true if the caller is root, or if authentication is disabled. */
type IsRoot = (context: CallContext) => boolean;

/** Serves the data for the app's Raft view. Learners and leaderless members serve it too. */
function inspectService(backend: InspectBackend, isRoot: IsRoot): ServiceImplementation {
  return {
    name: 'raftdeck.inspect.Inspect',
    methods: [
      unary(InspectService.raft, async ({ afterEvent, newestEntries }, context) => {
        const raft = backend.inspectRaft(afterEvent);
        if (newestEntries === 0) return raft;
        return { ...raft, tail: backend.inspectLog(newestEntries, isRoot(context)) };
      }),
    ],
  };
}

/** Creates the services that etcd does not have. */
export function createOwnServices(
  backend: InspectBackend,
  isRoot: IsRoot,
): ServiceImplementation[] {
  const { faults, failures } = backend;
  const lab = faults === undefined ? [] : [faultLabService(faults, failures)];
  return [inspectService(backend, isRoot), ...lab];
}
