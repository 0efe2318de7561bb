import type { Faults } from '../faults/faults.ts';
import type { MethodImplementation, ServiceImplementation } from '../rpc/service.ts';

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
      return faults.delaysResponses ? response.finally(() => faults.holdResponse()) : response;
    },
  };
}
