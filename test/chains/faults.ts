/** Runs a command, and lets at most one fault strike one of its transactions. */
import assert from 'node:assert/strict';
import { cancelOperation } from '#hosts/cli/keys/bulk/operations.ts';
import { RemoteError } from '#remote/errors.ts';
import { remoteError } from '#services/testing/remote-error.ts';
import { reach } from './branches.ts';
import { sumOf } from './checks.ts';
import type { Command, Result } from './terminal.ts';
import { LEASES, type World } from './world.ts';

const FAULTS = [
  'cancel',
  'NoSpace',
  'PermissionDenied',
  'lost',
  'kill',
  'lateKill',
  'lease',
] as const;
const LOST = { code: 'Unavailable', outcome: 'unknown', elsewhere: true, endpoint: '' } as const;
const WIDE_FAULTS = ['compaction', 'lostAndCompacted'] as const;
const RETRY_DELAY_MS = 5_000;

export async function runWithFault(
  world: World,
  command: Command,
): Promise<{ result: Result; isStruck: boolean; isKilled: boolean }> {
  const faults = world.hasUnsettled ? FAULTS.slice(0, FAULTS.indexOf('kill')) : FAULTS;
  const choices = [...faults, 'cancel' as const, ...(world.isPlain ? [] : WIDE_FAULTS)];
  const fault = !world.hasFaults || world.random.below(5) < 2 ? null : world.pick(choices);
  const state = { isStruck: false, isKilled: false };
  let remaining = world.random.below(1 + world.random.below(6));
  let cancelled: Promise<Result> | undefined;
  world.cluster.onWrite = async (apply) => {
    if (state.isKilled) throw remoteError('PermissionDenied');
    if (fault === null || remaining-- !== 0) return apply();
    state.isStruck = true;
    world.transcript.push(`(${fault})`);
    reach(`fault: ${fault}`);
    if (fault === 'NoSpace' || fault === 'PermissionDenied') throw remoteError(fault);
    if (fault === 'kill' || fault === 'lateKill') {
      state.isKilled = true;
      world.terminal.freezeFiles();
      if (fault === 'lateKill') apply();
      throw remoteError('PermissionDenied');
    }
    if (fault === 'lease') world.cluster.endLease(world.pick(LEASES));
    if (fault === 'cancel') {
      await new Promise<void>((resolve) => {
        cancelled = world.terminal.run((out) => cancelOperation(undefined, {}, out), resolve);
      });
    }
    const response = apply();
    if (fault === 'compaction' || fault === 'lostAndCompacted')
      world.compact(world.cluster.revision);
    if (fault !== 'lost' && fault !== 'lostAndCompacted') return response;
    setImmediate(() => world.terminal.clock.advance(RETRY_DELAY_MS));
    throw new RemoteError(LOST, 'the response was lost');
  };
  const result = await world.run(command);
  if (cancelled) assert.match((await cancelled).out, new RegExp(` ${sumOf(result.out)} key`));
  if (state.isKilled || world.random.below(6) === 0) world.terminal.restart();
  return { result, ...state };
}
