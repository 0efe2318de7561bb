/** Lists, grants, revokes and renews leases. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ContractError } from '#contract/errors.ts';
import { fail, type Verdict, YES } from '../oracles/verdict.ts';
import type { Scene } from '../scene.ts';

const LONG_SECONDS = 3_600;
const KEYS_PER_LEASE = 5;
/** The app renews a lease after a third of its TTL. */
export const KEEP_ALIVE_MS = 4_000;
const KEPT_SECONDS = (3 * KEEP_ALIVE_MS) / 1_000;

/** Lists the instances of a service, each of which has registered a key under its lease. */
export async function listLeases(scene: Scene): Promise<void> {
  const { prefix, world, episode } = scene;
  const { witness } = world;
  const grants = Array.from({ length: episode.size / KEYS_PER_LEASE }, () =>
    witness.grant(LONG_SECONDS),
  );
  const ids = await Promise.all(grants);
  await witness.write(ids.map((id) => [`${prefix}service/${id}`, 'address', id]));
  await scene.begin();
  const { command, error } = await scene.runCommand('leases', '--prefix', prefix);
  scene.recordEnd(error);
  if (error === null) {
    const rows = command.parseLines<{ id: string; keys: { key: string }[] }>();
    const listed = rows.map(({ id, keys }) => `${id} ${keys.map(({ key }) => key)}`).sort();
    const real = ids.map((id) => `${id} ${prefix}service/${id}`).sort();
    const isRight = String(listed) === String(real);
    scene.record(
      'read result',
      isRight ? YES : fail(`listed ${rows.length} of ${ids.length} leases`),
    );
  }
  await scene.settle();
  await Promise.all(ids.map((id) => witness.revoke(id)));
}

export async function grantAndRevoke(scene: Scene): Promise<void> {
  const { witness } = scene.world;
  const id = Buffer.from(scene.prefix)
    .reduce((hash, byte) => (31 * hash + byte) % 2 ** 40, 1)
    .toString(16);
  const judge = async (error: ContractError | null, shouldExist: boolean): Promise<boolean> => {
    scene.recordEnd(error);
    await scene.settle();
    const exists = (await witness.listLeases()).includes(id);
    if (!scene.wasRestored)
      scene.record('reported count', judgeOutcome(error, exists === shouldExist));
    return exists;
  };
  await scene.begin();
  const granted = await scene.call('leases.grant', { id, ttl: LONG_SECONDS });
  if (!(await judge(granted.error, true))) return;
  const revoked = await scene.call('leases.revoke', { ids: [id] });
  if (await judge(revoked.error, false)) await witness.revoke(id);
}

function judgeOutcome(error: ContractError | null, isApplied: boolean): Verdict {
  const outcome = error === null ? 'applied' : (error.outcome ?? 'unknown');
  if (outcome === 'unknown' || (outcome === 'applied') === isApplied) return YES;
  return fail(`a change of a lease is wrongly reported as ${outcome}: ${error?.message}`);
}

/** After the faults, the lease must be renewed again, unless it has expired meanwhile or the app was restarted. */
export async function keepAlive(scene: Scene): Promise<void> {
  const { lane, world } = scene;
  const id = await world.witness.grant(KEPT_SECONDS);
  await scene.begin();
  const { error } = await scene.call('leases.keepAlive', { id, on: true });
  scene.recordEnd(error);
  await sleep(KEEP_ALIVE_MS);
  const wasRestarted = () =>
    scene.faults.some(({ name }) => /^(killed|interrupted)App$/.test(name));
  for (let count = -1; error === null && count !== scene.faults.length;) {
    await scene.settle();
    count = scene.faults.length;
    const startMs = Date.now();
    const findProblem = async (): Promise<string | null> => {
      if (wasRestarted() || count !== scene.faults.length) return null;
      const leftSeconds = await world.witness.readTtl(id);
      const renewedAtMs = Date.now() - 1_000 * (KEPT_SECONDS - leftSeconds);
      // The TTL is rounded down, and a lease that was renewed recently is not due yet.
      const isRenewed = renewedAtMs >= startMs - KEEP_ALIVE_MS;
      return isRenewed || leftSeconds < 0 ? null : `the lease has ${leftSeconds} s left`;
    };
    scene.record('live again', await world.stalls.within(lane.recoveryMs, findProblem, startMs));
  }
  while ((await scene.call('leases.keepAlive', { id, on: false })).error) await scene.settle();
}
