/** Implements `raftdeck clusters recover`. */

import {
  areSurvivorsKnown,
  hasLostQuorum,
  SURVIVORS_TIMEOUT_MS,
  survivors,
} from '#common/members/survivors.ts';
import { can } from '#contract/clusters/capabilities.ts';
import { overviewWhere, waitForLeader } from '../clusters/cluster-state.ts';
import { type CommonOptions, printStatus } from '../clusters/clusters.ts';
import { findLocal } from '../clusters/find-cluster.ts';
import { requireOwner } from '../clusters/security.ts';
import { withDataFolder } from '../data-folder.ts';
import { EXIT_OK, type Output, UsageError } from '../output/output.ts';
import { requireConsent } from '../prompt.ts';
import { dataDirFlag, suggest } from '../suggested-command.ts';

export interface RecoverOptions extends CommonOptions {
  node?: string;
  yes?: true;
}

/** Without --yes, only reports what would happen. */
export async function recoverCluster(
  wanted: string,
  options: RecoverOptions,
  output: Output,
): Promise<number> {
  const recovered = await withDataFolder(options, async (client) => {
    const cluster = await findLocal(client, wanted);
    const { id } = cluster;
    await requireOwner(client, cluster);
    const overview = await overviewWhere(client, id, SURVIVORS_TIMEOUT_MS, areSurvivorsKnown);
    const { nodes } = overview;
    const running = survivors(nodes).map(({ name }) => name);
    if (!can(cluster, 'raft') || !hasLostQuorum(overview)) {
      const command = suggest(['clusters', 'status', id], dataDirFlag(client));
      const hint = `see ${command}; a node that hangs counts as running until you kill it`;
      throw new UsageError(`${id} has not lost its quorum`, hint);
    }
    const node = options.node ?? running[0];
    if (node === undefined || !running.includes(node)) {
      const command = suggest(['nodes', 'start', id, 'NODE'], dataDirFlag(client));
      const hint = `start the node whose data you want to keep: ${command}`;
      const message =
        node === undefined
          ? `no node of ${id} is running`
          : `${node} is not a running voter of ${id}`;
      throw new UsageError(message, hint);
    }
    const others = nodes.flatMap(({ name }) => (name === node ? [] : [name])).join(', ');
    const plan = `${node} will become the only member of ${id}; ${others} will be removed. Start them instead if they still have their data.\n`;
    const question = `This loses the writes that never reached ${node}.`;
    await requireConsent({ plan, question }, options, output);
    await client.call('members.forceNewCluster', { clusterId: id, node });
    await waitForLeader(client, id, wanted);
    // The member list is read later than the leader, and still has the removed members until then.
    return overviewWhere(client, id, SURVIVORS_TIMEOUT_MS, (now) => now.nodes.length === 1);
  });
  printStatus(recovered, options, output);
  return EXIT_OK;
}
