/** Implements `raftdeck storage defragment`, which keeps the history and the alarms. */
import type { ReclaimPlan, ResizedMember } from '#contract/storage/reclaim.ts';
import { failure } from '#remote/failure.ts';
import { findMember, surveyMembers } from '../find-member.ts';
import { throwWithForceHint } from '../force-hint.ts';
import { EXIT_FAILURE, EXIT_OK, jsonLine, type Output } from '../output/output.ts';
import { isOnTerminal, requireConsent } from '../prompt.ts';
import { type ClusterFlags, clusterName, type Target, withCluster } from '../target/cluster.ts';
import { countMembers, defragmentStep, requireEqualData, resizedLine } from './reclaim.ts';

export interface DefragmentFlags extends ClusterFlags {
  /** Default: all members. */
  node?: string[];
  yes?: true;
  /** Defragment even if the other members are not a quorum. */
  force?: true;
  json?: true;
}

/** Resolves with exit code 1 if a member was skipped. Stops at the first failure, so that at most one member is unavailable. */
export function defragmentStorage(flags: DefragmentFlags, output: Output): Promise<number> {
  return withCluster(flags, output, async (target) => {
    const { members, skipped, outage } = await readPlan(target, flags);
    for (const { name, reason } of skipped) output.err(`Warning: skipping ${name}: ${reason}\n`);
    if (outage !== null) {
      const failing = outage.failing.join(', ');
      output.err(`Warning: the quorum needs ${outage.name} until ${failing} is repaired.\n`);
    }
    const code = skipped.length === 0 ? EXIT_OK : EXIT_FAILURE;
    const names = members.map(({ name }) => name);
    const steps = members.map((member) => `Would ${defragmentStep(member)}\n`).join('');
    if (flags.dryRun) {
      output.out(flags.json ? jsonLine({ dryRun: true, members: names, skipped }) : steps);
      return code;
    }
    const question = `This defragments ${countMembers(names.length)} of ${clusterName(target)}.`;
    if (names.length + skipped.length === 0) output.err('There is nothing to defragment.\n');
    // A defragmentation loses no data, so a script needs no --yes.
    if (names.length > 0 && isOnTerminal())
      await requireConsent({ plan: steps, question }, flags, output);
    const resized: ResizedMember[] = [];
    try {
      for await (const member of defragmentEach(target, names, flags)) {
        resized.push(member);
        (flags.json ? output.err : output.out)(`${resizedLine(member)}\n`);
      }
    } finally {
      if (flags.json) output.out(jsonLine({ members: resized, skipped }));
    }
    return code;
  });
}

/** Returns the plan for the requested members. */
async function readPlan(target: Target, { node, force }: DefragmentFlags): Promise<ReclaimPlan> {
  const { nodes } = await surveyMembers(target);
  const wanted = (node?.map((one) => findMember(nodes, one)) ?? nodes).map(({ name }) => name);
  const plan = await target.client.call('storage.reclaimPlan', { clusterId: target.clusterId });
  requireEqualData(plan, target.again, force);
  const isWanted = ({ name }: { name: string }) => wanted.includes(name);
  return {
    ...plan,
    members: plan.members.filter(isWanted),
    skipped: plan.skipped.filter(isWanted),
    outage: plan.outage !== null && isWanted(plan.outage) ? plan.outage : null,
  };
}

/** Chooses each member just before its turn, because the leader may change during a long defragmentation. */
async function* defragmentEach(
  { client, clusterId }: Target,
  names: readonly string[],
  { force }: DefragmentFlags,
): AsyncGenerator<ResizedMember> {
  const remaining = new Set(names);
  while (remaining.size > 0) {
    const { members } = await client.call('storage.reclaimPlan', { clusterId });
    const next = members.find(({ name }) => remaining.has(name));
    if (next === undefined) {
      const message = `${[...remaining].join(', ')} can no longer be defragmented`;
      throw failure('Unavailable', message, 'check the members, and try again');
    }
    const { name, quotaBytes } = next;
    const { beforeBytes, afterBytes } = await client
      .call('storage.defragment', { clusterId, node: name, insist: force === true })
      .catch(throwWithForceHint);
    remaining.delete(name);
    yield { name, beforeBytes, afterBytes, quotaBytes };
  }
}
