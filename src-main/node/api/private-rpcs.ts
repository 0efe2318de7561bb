/** Implements --experimental-private-rpcs, which keeps Raftdeck's own services away from other machines and containers. */
import { LOOPBACK_ONLY } from '#base/etcd-release.ts';
import {
  intercept,
  type MethodImplementation,
  type ServiceImplementation,
} from '../rpc/service.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';

const LOOPBACK_PEER = /^((::ffff:)?127(\.\d+){3}|::1):\d+$/;

/** Restricts every service that etcd does not have to clients on the loopback interface. */
export function withPrivateRpcs(
  services: readonly ServiceImplementation[],
): ServiceImplementation[] {
  return services.map(({ name, methods }) => ({
    name,
    methods: name.startsWith('raftdeck.') ? methods.map(restricted) : methods,
  }));
}

function restricted(method: MethodImplementation): MethodImplementation {
  return intercept(method, ({ peer }, invoke) => {
    if (LOOPBACK_PEER.test(peer)) return invoke();
    // etcd responds with this status too, so a Raftdeck app on another machine treats the node as etcd.
    const message = `raftdeck: ${method.path} ${LOOPBACK_ONLY}`;
    return Promise.reject(new RpcError(RpcStatus.UNIMPLEMENTED, message));
  });
}
