import { type ConnectionType, can } from '#contract/clusters/capabilities.ts';
import { LEASE_CALLS, LEASE_STREAMS } from '#contract/leases/leases.ts';
import type { ClusterLookup, FeatureHandlers } from '../session/feature-handlers.ts';
import { latest, queue } from '../session/stream.ts';
import { sizeOfLeaseChange } from './lease-feed.ts';
import { sizeOfLease } from './lease-list.ts';
import type { LeaseUsers } from './lease-users.ts';
import type { LeaseInspector } from './leases.ts';

interface LeaseCluster {
  description: ConnectionType;
  leases: LeaseInspector;
  clients: {
    followLeaseUsers(): LeaseUsers;
    log: { authors: { at(revision: number): { method: string } | null } };
  };
}

export function leaseHandlers(
  cluster: ClusterLookup<LeaseCluster>,
): FeatureHandlers<`leases.${string}`> {
  return {
    declared: { ...LEASE_CALLS, ...LEASE_STREAMS },
    calls: {
      'leases.grant': (input) => cluster(input).leases.grant(input),
      'leases.revoke': (input) => cluster(input).leases.revoke(input),
      'leases.renew': (input) => cluster(input).leases.renew(input),
      'leases.keepAlive': (input) => cluster(input).leases.keepAlive(input),
      'leases.keys': (input) => cluster(input).leases.keys(input),
      'leases.ttl': (input) => cluster(input).leases.ttl(input),
      'leases.history': async (input) => cluster(input).leases.history(input),
      'leases.ended': (input) => cluster(input).leases.ended(input),
      'leases.ofDeletions': (input) => {
        const { leases, clients } = cluster(input);
        return leases.ofDeletions(input, (revision) => clients.log.authors.at(revision)?.method);
      },
      'leases.choices': (input) => cluster(input).leases.choices(input),
      'leases.look': (input) => cluster(input).leases.refreshLeases(input),
    },
    streams: {
      'leases.follow': queue(sizeOfLeaseChange, (input, sink) =>
        cluster(input).leases.follow(sink, input),
      ),
      'leases.list': queue(sizeOfLease, (input, sink) =>
        cluster(input).leases.list(input.prefix, sink),
      ),
      'leases.count': latest((input, sink) => cluster(input).leases.count(sink)),
      'leases.locks': latest((input, sink) => {
        const { leases, clients, description } = cluster(input);
        const hasClients = can(description, 'clients') && can(description, 'live');
        const followUsers = hasClients ? () => clients.followLeaseUsers() : undefined;
        return leases.locks(sink, input, followUsers);
      }),
      'leases.search': latest((input, sink) => cluster(input).leases.search(input, sink)),
      'leases.orphans': latest((input, sink) => cluster(input).leases.orphans(sink)),
    },
  };
}
