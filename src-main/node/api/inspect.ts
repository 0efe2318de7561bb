import { InspectService } from '#proto/raftdeck/inspect.ts';
import { type ServiceImplementation, unary } from '../rpc/service.ts';
import type { InspectBackend } from './backend.ts';
import { faultLabService } from './fault-lab.ts';

/** Serves the data for the app's Raft view. Learners and leaderless members serve it too. */
function inspectService(backend: InspectBackend): ServiceImplementation {
  return {
    name: 'raftdeck.inspect.Inspect',
    methods: [
      unary(InspectService.raft, async ({ afterEvent }) => backend.inspectRaft(afterEvent)),
    ],
  };
}

/** Creates the services that etcd does not have. */
export function createOwnServices(backend: InspectBackend): ServiceImplementation[] {
  const { faults, failures } = backend;
  const lab = faults === undefined ? [] : [faultLabService(faults, failures)];
  return [inspectService(backend), ...lab];
}
