/** Compares what clients see on our node and on etcd 3.7 while a cluster has a fault. */
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '#base/testing/wait.ts';
import { inFull } from '../../support/full.ts';
import { goHolder } from '../../support/lease-clients.ts';
import { CURRENT_ETCD } from '../support/compat.ts';
import { expectedOutcomes } from './differences.ts';
import { FAULTS, type FaultName, observe, type Scene, withScene } from './trial.ts';

const TRIAL = { timeout: 180_000 };
const GO_HOLDER = goHolder();
/** The client renews after a third of it, which leaves time to notice the isolation and use another member. */
const SESSION_TTL_SECONDS = 24;
/** The client chooses a member at random, so several are needed for one to use the isolated member. */
const BALANCING_CLIENTS = 8;

/** Runs `work` on both servers at once, and waits for both even if one fails. */
async function onBoth<T>(work: (scene: Scene) => Promise<T>): Promise<{ ours: T; etcd: T }> {
  const ours = withScene({}, work);
  const etcd = withScene({ engine: 'etcd', command: [CURRENT_ETCD ?? ''] }, work);
  await Promise.allSettled([ours, etcd]);
  return { ours: await ours, etcd: await etcd };
}

/** Starts a Go program that takes a lock, and returns a function that reports whether it still holds it. */
async function holdLock(endpoints: string[], name: string): Promise<() => boolean> {
  const args = [endpoints.join(), name, String(SESSION_TTL_SECONDS)];
  const child = spawn(GO_HOLDER?.[0] ?? '', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  onTestFinished(() => void child.kill());
  let output = '';
  child.stdout.on('data', (chunk) => (output += chunk));
  await until('the Go client holds its lock', () => output.includes('holds'));
  return () => !output.includes('lost');
}

const canCompare = CURRENT_ETCD !== undefined && process.platform === 'linux';

describe.runIf(canCompare)('under faults, compared with etcd 3.7', inFull, () => {
  test.for(Object.keys(FAULTS) as FaultName[])(
    'calls, streams and leases have the same outcomes with this fault: %s',
    TRIAL,
    async (fault) => {
      const { ours, etcd } = await onBoth((scene) => observe(scene, FAULTS[fault]));
      expect(ours).toEqual(expectedOutcomes(fault, etcd));
    },
  );

  test.runIf(GO_HOLDER).for(['leader', 'follower'] as const)(
    "etcd's Go client keeps its lock unless it knows only the isolated %s",
    TRIAL,
    async (role) => {
      const outcomes = await onBoth(async (scene) => {
        const [single, ...balancing] = await Promise.all([
          holdLock([scene[role].clientUrl], 'single'),
          ...Array.from({ length: BALANCING_CLIENTS }, (_, i) =>
            holdLock(scene.cluster.endpoints, `balancing-${i}`),
          ),
        ]);
        await scene.isolate(scene[role]);
        await sleep(1_500 * SESSION_TTL_SECONDS);
        return { single: single(), balancing: balancing.every((holds) => holds()) };
      });
      const expected = { single: false, balancing: true };
      expect(outcomes).toEqual({ ours: expected, etcd: expected });
    },
  );
});
