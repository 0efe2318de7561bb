/** Implements `raftdeck members`. Unlike etcdctl's commands, these pass the guards of services/members. */

import { deploymentOf } from '#common/diagnosis/deployments.ts';
import { can } from '#contract/clusters/capabilities.ts';
import type { DeploymentId } from '#contract/diagnosis/deployments.ts';
import { type Finding, withSymptoms } from '#contract/diagnosis/findings.ts';
import { initialCluster } from '#contract/members/peer-url.ts';
import type { NodeView } from '#contract/overview/overview.ts';
import { MAX_HASHED_BYTES } from '#contract/storage/storage.ts';
import { failure } from '#remote/failure.ts';
import { overviewWhere } from '../clusters/cluster-state.ts';
import { findMember, surveyMembers } from '../find-member.ts';
import { throwWithForceHint } from '../force-hint.ts';
import { EXIT_OK, jsonLine, type Output, UsageError } from '../output/output.ts';
import { requireConsent } from '../prompt.ts';
import { suggest } from '../suggested-command.ts';
import { type ClusterFlags, clusterName, type Target, withCluster } from '../target/cluster.ts';
import { settingsText, toFlags } from './settings.ts';

/** The new node of a local cluster responds within this time. */
const START_WAIT_MS = 30_000;

export interface MemberFlags extends ClusterFlags {
  peerUrls?: string[];
  name?: string;
  deployment?: DeploymentId;
  yes?: true;
  force?: true;
  prepared?: true;
  json?: true;
}

type Member = NodeView & { memberId: string };

export function addMember(flags: MemberFlags, output: Output): Promise<number> {
  const { managesMembers, name: deployment, join } = deploymentOf(flags.deployment);
  if (managesMembers) {
    throw new UsageError(
      `${deployment} adds its own members`,
      `start the member without data. ${join.join(' ')}`,
    );
  }
  return withCluster({ ...flags, changesNodes: true }, output, async (target) => {
    const { cluster, diagnosis } = await surveyMembers(target);
    warnOfForcedStarts(diagnosis.findings, output);
    const { peerUrls, name } = flags;
    if (!can(cluster, 'processes')) await addRemoteMember(target, flags, output);
    else if (peerUrls === undefined && name === undefined) await addNode(target, flags, output);
    else {
      const message = `${cluster.name} is a local cluster, which names its nodes and chooses their ports`;
      throw new UsageError(message, 'omit --peer-urls and --name');
    }
    return EXIT_OK;
  });
}

export function promoteMember(wanted: string, flags: MemberFlags, output: Output): Promise<number> {
  return onMember(wanted, flags, output, async ({ client, clusterId }, member) => {
    if (!member.isLearner) return `${member.name} is already a voting member`;
    const input = { clusterId, id: member.memberId, insist: flags.force === true };
    await client.call('members.promote', input).catch(throwWithForceHint);
    return `Promoted ${member.name} to a voting member`;
  });
}

export function removeMember(wanted: string, flags: MemberFlags, output: Output): Promise<number> {
  return onMember(wanted, flags, output, async (target, member, nodes) => {
    const { name, memberId: id, isLearner } = member;
    const plan = `Would remove ${name} (ID ${id}) permanently\n`;
    const question = `This removes 1 of ${nodes.length} members from ${clusterName(target)}.`;
    await requireConsent({ plan, question }, flags, output);
    if (!flags.force && !isLearner) await compareData(target, nodes, output);
    const input = {
      clusterId: target.clusterId,
      id,
      insist: flags.force === true,
      ...(flags.prepared && { isPrepared: true }),
    };
    await target.client.call('members.remove', input).catch(throwWithForceHint);
    return `Removed ${name}`;
  });
}

export function updateMember(wanted: string, flags: MemberFlags, output: Output): Promise<number> {
  return onMember(wanted, flags, output, async ({ client, clusterId }, { name, memberId: id }) => {
    const { peerUrls = [] } = flags;
    const input = { clusterId, id, peerUrls, insist: flags.force === true };
    await client.call('members.update', input).catch(throwWithForceHint);
    return `The member list now has ${peerUrls.join(', ')} for ${name}`;
  });
}

export function moveLeader(wanted: string, flags: MemberFlags, output: Output): Promise<number> {
  return onMember(wanted, flags, output, async ({ client, clusterId }, member) => {
    const { name, memberId: id, role } = member;
    if (role === 'leader') return `${name} is already the leader`;
    await client.call('members.moveLeader', { clusterId, id });
    return `${name} is now the leader`;
  });
}

/** Runs a change of the named member, and prints the line that it returns. */
function onMember(
  wanted: string,
  flags: MemberFlags,
  output: Output,
  change: (target: Target, member: Member, nodes: readonly NodeView[]) => Promise<string>,
): Promise<number> {
  return withCluster({ ...flags, changesNodes: true }, output, async (target) => {
    const { nodes } = await surveyMembers(target);
    const member = findMember(nodes, wanted);
    const { name, memberId } = member;
    if (memberId === null) {
      const hint = `find out why: ${suggest(['doctor'], target.again)}`;
      throw failure('Unavailable', `the member ID of ${name} is unknown`, hint);
    }
    const line = await change(target, { ...member, memberId }, nodes);
    output.out(flags.json ? jsonLine({ id: memberId, name }) : `${line}\n`);
    return EXIT_OK;
  });
}

/** Gives the guard a current comparison, because a connection that is not saved has no record of an earlier one. */
async function compareData(
  { client, clusterId, again }: Target,
  nodes: readonly NodeView[],
  output: Output,
): Promise<void> {
  const voters = nodes.filter(({ reach, isLearner }) => reach === 'answers' && !isLearner);
  // Nodes on a SQL database share their data.
  if (voters.length < 2 || voters.some(({ peerUrl }) => peerUrl === null)) return;
  // A stalled member would hold up the comparison, and a large database would hold up writes.
  const isQuick = voters.every(
    ({ isWorking, dbSizeBytes }) => isWorking !== false && (dbSizeBytes ?? 0) <= MAX_HASHED_BYTES,
  );
  const result = isQuick ? await client.call('storage.hashes', { clusterId }) : null;
  if (result !== null && result.verdict !== 'unknown') return;
  const command = suggest(['doctor', '--hash'], again);
  output.err(`Warning: the members' data was not compared; ${command} does.\n`);
}

function warnOfForcedStarts(findings: readonly Finding[], output: Output): void {
  for (const { id, member } of withSymptoms(findings)) {
    if (id === 'forced-start') {
      output.err(
        `Warning: ${member} was started with --force-new-cluster. Remove that flag from its configuration, or its next start drops all other members and can lose writes.\n`,
      );
    }
  }
}

async function addRemoteMember(target: Target, flags: MemberFlags, output: Output): Promise<void> {
  const { client, clusterId, again } = target;
  const { peerUrls } = flags;
  if (peerUrls === undefined) {
    const hint = 'add --peer-urls, as in https://10.0.0.4:2380';
    throw new UsageError('a new member of a remote cluster needs its peer URLs', hint);
  }
  const { members } = await client.call('members.list', { clusterId });
  const { id } = await client
    .call('members.add', { clusterId, peerUrls, insist: flags.force === true })
    .catch(throwWithForceHint);
  const name = flags.name ?? `member-${id.slice(0, 8)}`;
  const settings = {
    ETCD_NAME: name,
    ETCD_INITIAL_CLUSTER: initialCluster(members, name, peerUrls),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrls.join(),
    ETCD_INITIAL_CLUSTER_STATE: 'existing',
  };
  const text = `Added the learner ${id}. Start it on an empty data folder, with these settings:\n\n${settingsText(settings, flags.deployment)}`;
  output.out(flags.json ? jsonLine({ id, name, settings, flags: toFlags(settings) }) : text);
  output.err(`\nOnce it runs, promote it: ${suggest(['members', 'promote', id], again)}\n`);
}

async function addNode(target: Target, flags: MemberFlags, output: Output): Promise<void> {
  const { client, clusterId } = target;
  const insist = flags.force === true;
  const { id, name } = await client
    .call('members.add', { clusterId, insist })
    .catch(throwWithForceHint);
  const nodeIn = (nodes: readonly NodeView[]) => nodes.find((node) => node.name === name);
  const { nodes } = await overviewWhere(
    client,
    clusterId,
    START_WAIT_MS,
    (overview) => nodeIn(overview.nodes)?.reach === 'answers',
  );
  // A node on a SQL database is never a learner.
  if (nodeIn(nodes)?.peerUrl !== null) {
    await client.call('members.promote', { clusterId, id, insist }).catch((error: unknown) => {
      output.err(`${name} was added, and stays a learner until it is promoted.\n`);
      throwWithForceHint(error);
    });
  }
  output.out(flags.json ? jsonLine({ id, name }) : `Added and started ${name}\n`);
}
