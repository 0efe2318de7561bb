/** Implements `raftdeck run`. */
import type { ClusterOptions } from '../testing/api.d.ts';
import { TemporaryCluster } from '../testing/cluster.ts';
import { withChildCommand } from './child-command.ts';
import type { Output } from './output.ts';
import { CONTROL_VARIABLE, serveControl } from './run-control.ts';

export function runCommand(
  command: string,
  args: string[],
  options: ClusterOptions,
  output: Output,
): Promise<number> {
  return withChildCommand([command, ...args], output, async (child) => {
    const cluster = await TemporaryCluster.start(options, child.starting);
    try {
      const control = await serveControl(cluster);
      // This process may be killed before it can report the command's pid.
      await cluster.guard(`${CONTROL_VARIABLE}=${control}`);
      const env = { ...process.env, ...cluster.env, [CONTROL_VARIABLE]: control };
      return await child.run(env, (pid) => void cluster.guard(pid));
    } finally {
      // Not awaited, because a node may hang. The node reads it before it sees the channel close.
      void cluster.guard(null);
      await cluster.stop();
    }
  });
}
