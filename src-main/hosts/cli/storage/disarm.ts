/** Implements `raftdeck storage disarm`, which clears one type of alarm. etcdctl's `alarm disarm` clears all of them. */
import type { AlarmType } from '#contract/storage/storage.ts';
import { throwWithForceHint } from '../force-hint.ts';
import { EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import { type ClusterFlags, withCluster } from '../target/cluster.ts';

export interface DisarmFlags extends ClusterFlags {
  /** Disarm even if a member cannot be checked. */
  force?: true;
  json?: true;
}

/** Succeeds if the alarm is not active, so that the command can be repeated. */
export function disarmAlarm(type: AlarmType, flags: DisarmFlags, output: Output): Promise<number> {
  return withCluster(flags, output, async ({ client, clusterId }) => {
    const { disarmed = [], remaining = [] } = await client
      .call('storage.disarm', { clusterId, type, requiresAll: !flags.force })
      .catch(throwWithForceHint);
    for (const other of remaining) output.err(`Warning: the ${other} alarm is still active.\n`);
    const text =
      disarmed.length > 0 ? `Disarmed the ${type} alarm\n` : `The ${type} alarm is not active\n`;
    output.out(flags.json ? jsonLine({ alarm: type, disarmed, remaining }) : text);
    return EXIT_OK;
  });
}
