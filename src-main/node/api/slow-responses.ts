import { OWN_USER_AGENT } from '#base/etcd-release.ts';
import { KVService, RangeRequest } from '#proto/etcd/rpc.ts';
import type { Faults } from '../faults/faults.ts';
import type { CallContext, MethodImplementation, ServiceImplementation } from '../rpc/service.ts';

/**
 * Holds back the results and errors of a service's calls while `faults` has a response delay. The request itself runs
 * immediately, as on a slow network. Streams that stay open are not delayed, so leases stay alive.
 */
export function withResponseDelay(
  service: ServiceImplementation,
  faults: Faults | undefined,
): ServiceImplementation {
  if (faults === undefined) return service;
  return { ...service, methods: service.methods.map((method) => delayed(method, faults)) };
}

function delayed(method: MethodImplementation, faults: Faults): MethodImplementation {
  if (method.kind !== 'unary') return method;
  return {
    kind: 'unary',
    path: method.path,
    invoke(request, context) {
      const response = method.invoke(request, context);
      const isHeld = faults.delaysResponses && !isProbe(method.path, request, context);
      return isHeld ? response.finally(() => faults.holdResponse()) : response;
    },
  };
}

/** Raftdeck proves a quorum by counting a key. If that timed out, it would report that writes fail. */
function isProbe(path: string, request: Buffer, { metadata }: CallContext): boolean {
  const isOwn = String(metadata.get('user-agent')).startsWith(OWN_USER_AGENT);
  return isOwn && path === KVService.range.path && RangeRequest.decode(request).countOnly;
}
