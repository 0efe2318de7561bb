/** Implements `raftdeck run`. */

import { errorMessage } from '#base/errors.ts';
import type { ClusterOptions, Kept } from '../../testing/api.d.ts';
import { TemporaryCluster } from '../../testing/cluster.ts';
import { NodeFlags } from '../../testing/flags.ts';
import { DEFAULT_VARIABLES } from '../../testing/variables.ts';
import {
  type ClusterFlags,
  nodeFlagsOf,
  noteIgnoredVariables,
} from '../clusters/cluster-options.ts';
import { reportSeed } from '../clusters/start-report.ts';
import { shellQuote } from '../environment.ts';
import type { Output } from '../output/output.ts';
import { suggest } from '../suggested-command.ts';
import { CLUSTER_VARIABLE } from '../target/default-cluster.ts';
import { withoutBoundLogin } from '../target/login.ts';
import { withChildCommand } from './child-command.ts';
import { CONTROL_VARIABLE, serveControl } from './run-control.ts';

export interface RunOptions
  extends ClusterFlags,
    Pick<ClusterOptions, 'nodes' | 'pauseLeaseExpiry' | 'dataDir'> {
  env?: string[];
  keepOnFailure?: true;
}

export function runCommand(
  command: string,
  args: string[],
  { env: variables, keepOnFailure: record, ...rest }: RunOptions,
  output: Output,
): Promise<number> {
  const warn = (message: string) => output.err(`Warning: ${message}\n`);
  return withChildCommand([command, ...args], output, async (child) => {
    const options = { ...(await clusterOptionsOf(rest)), variables, record };
    await noteIgnoredVariables(options.flags ?? [], output);
    await checkFlags(options);
    const cluster = await TemporaryCluster.start(options, child.starting, warn, (seed) =>
      reportSeed(seed, output),
    );
    try {
      const control = await serveControl(cluster);
      // This process may be killed before it can report the command's pid.
      await cluster.guard(`${CONTROL_VARIABLE}=${control}`);
      const env = withoutBoundLogin(process.env);
      // These take precedence over the addresses that the command gets.
      delete env[CLUSTER_VARIABLE];
      delete env.ETCDCTL_DISCOVERY_SRV;
      if (variables !== undefined || rest.tls)
        for (const name of DEFAULT_VARIABLES) delete env[name];
      Object.assign(env, cluster.env, { [CONTROL_VARIABLE]: control });
      let hasStarted = false;
      const exit = await child.run(env, (pid) => {
        hasStarted = pid !== null;
        void cluster.guard(pid);
      });
      // Another process may get the command's pid.
      void cluster.guard(null);
      if (record && hasStarted && exit !== 0) {
        await cluster.keep().then(
          (artifacts) => output.err(describeArtifacts(artifacts)),
          (error: unknown) => warn(`cannot keep the cluster's data: ${errorMessage(error)}`),
        );
      }
      return exit;
    } finally {
      // Not awaited, because a node may hang. The node reads it before it sees the channel close.
      void cluster.guard(null);
      await cluster.stop();
    }
  });
}

/** The library does not load the node's list of flags, so its own check would leave out the unknown ones. */
async function checkFlags(options: ClusterOptions): Promise<void> {
  if (!options.flags?.length) return;
  const { isNodeFlag } = await import('#node/config/variables.ts');
  new NodeFlags(options, isNodeFlag);
}

async function clusterOptionsOf(options: RunOptions): Promise<ClusterOptions> {
  const flags: string[] = [];
  if (options.timing !== undefined) {
    const { TIMINGS } = await import('#supervisor/definition.ts');
    const { heartbeatMs, electionMs } = TIMINGS[options.timing];
    flags.push(`--heartbeat-interval=${heartbeatMs}`, `--election-timeout=${electionMs}`);
  }
  if (options.strictCapability) flags.push('--strict-capability');
  if (options.enableV2) flags.push('--enable-v2');
  flags.push(...nodeFlagsOf(options));
  const {
    nodes,
    port,
    clientHost,
    tls,
    seed,
    seedFormat,
    seedEncoding,
    pauseLeaseExpiry,
    dataDir,
  } = options;
  return {
    nodes,
    port,
    clientHost,
    tls,
    seed,
    seedFormat,
    seedEncoding,
    pauseLeaseExpiry,
    dataDir,
    flags,
  };
}

function describeArtifacts({ folder, snapshot, requests, logs, errors }: Kept): string {
  const lines = [
    ...(snapshot === undefined ? [] : [`  app       ${suggest(['open', snapshot])}`]),
    ...(requests === undefined ? [] : [`  requests  jq 'select(.failed)' ${shellQuote(requests)}`]),
    ...logs.map((log) => `  log       ${log}`),
    ...errors.map((error) => `Warning: ${error}`),
  ];
  return `The command failed. Its cluster's data is kept in ${folder}\n${lines.join('\n')}\n`;
}
