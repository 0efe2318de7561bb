/** Simulates an entry that holds a member's thread, as the deletion of many keys does. */
import type { StateMachine } from '#node/apply/types.ts';
import type { SimEndpoint } from './io/sim-endpoint.ts';
import type { SimProcess } from './sim-process.ts';
import type { World } from './world.ts';

const STEP_MS = 20;
const STEP_ROWS = 5_000;

export function stallApplies(state: StateMachine, process: SimProcess): void {
  const apply = state.apply.bind(state);
  state.apply = (index, term, request) => {
    for (; process.nextApplyMs > 0; process.nextApplyMs -= STEP_MS) {
      process.work(STEP_MS);
      const freeze = process.nextFreeze;
      if (freeze !== undefined && process.nextApplyMs - STEP_MS <= freeze.workLeftMs) {
        process.nextFreeze = undefined;
        process.work(freeze.durationMs);
      }
      state.meter.spend(0, STEP_ROWS);
    }
    return apply(index, term, request);
  };
}

/** A message that is sent during a stall leaves when the world reaches that moment. */
export function delaySends(endpoint: SimEndpoint, world: World): void {
  const send = endpoint.send.bind(endpoint);
  endpoint.send = (group, messages) => {
    const { aheadMs } = endpoint.process;
    if (aheadMs === 0) send(group, messages);
    else world.after(aheadMs, () => send(group, messages));
  };
}
