import { FaultLabService } from '#proto/raftdeck/inspect.ts';
import type { ClientFailures } from '../faults/client-failures.ts';
import { type Faults, isEmpty, refusalOfFaults } from '../faults/faults.ts';
import { type ServiceImplementation, serverStream, unary } from '../rpc/service.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { toRpcError } from './errors.ts';
import { callEnd } from './guard.ts';

/** Injects faults into this member. Served only with --experimental-fault-lab. */
export function faultLabService(faults: Faults, failures: ClientFailures): ServiceImplementation {
  return {
    name: 'raftdeck.inspect.FaultLab',
    methods: [
      unary(FaultLabService.set, async (wanted) => {
        const refusal = refusalOfFaults(wanted);
        if (refusal !== undefined) {
          throw new RpcError(RpcStatus.INVALID_ARGUMENT, `raftdeck: faults: ${refusal}`);
        }
        faults.set(wanted);
        // Healing must not wait for a quorum.
        if (isEmpty(wanted)) failures.heal().catch(() => {});
        return faults.get();
      }),
      unary(FaultLabService.get, async () => faults.get()),
      serverStream(FaultLabService.watch, async (_, responses, { signal }) => {
        const send = (): void => void responses.write(faults.get());
        send();
        await callEnd(signal).finally(faults.onChange(send));
      }),
      unary(FaultLabService.step, (request, { peer }) =>
        failures.step(request, peer).catch((error: unknown) => {
          throw toRpcError(error);
        }),
      ),
    ],
  };
}
