/** One data folder, and the routes by which its commands reach a cluster. */
import { Cable } from '#services/testing/cable.ts';
import type { Target } from '../run.ts';
import { AppProcess, type Command } from '../system/app.ts';
import { Servers } from '../system/servers.ts';
import { Stalls } from '../system/stalls.ts';
import { ROOT_USER, type Witness } from '../system/witness.ts';

export const ROUTES = ['cluster', 'saved address', 'unsaved address', 'own credentials'] as const;
export type RouteName = (typeof ROUTES)[number];

export interface CommandRoute {
  flags: string[];
  witness: Witness;
  /** Routes with the same list of operations run one bulk operation at a time. */
  list: string;
}

export interface Stage {
  app: AppProcess;
  stalls: Stalls;
  routes: Record<RouteName, CommandRoute>;
  run(args: readonly string[], wrapper?: readonly string[]): Command;
}

export async function withStage<T>(target: Target, work: (stage: Stage) => Promise<T>): Promise<T> {
  const stalls = new Stalls();
  const app = new AppProcess(target.app, stalls);
  const run: Stage['run'] = (args, wrapper) =>
    app.run([...args, '--data-dir', app.dataDir], wrapper);
  const started: Servers[] = [];
  let cable: Cable | undefined;
  const save = async (name: string, hasAuth: boolean) => {
    const servers = await Servers.start(target.server, 1, hasAuth);
    started.push(servers);
    const url = servers.cluster.at(0).clientUrl;
    const command = run(['connections', 'add', name, '--endpoints', url, '--no-test']);
    if ((await command.exit) !== 0) throw new Error(command.stderr);
    return { url, witness: servers.witness };
  };
  try {
    const { url, witness } = await save('open', false);
    const secured = await save('secured', true);
    cable = new Cable(url);
    const routes: Stage['routes'] = {
      cluster: { flags: ['--cluster', 'open'], witness, list: 'saved' },
      'saved address': { flags: ['--endpoints', url], witness, list: 'saved' },
      'unsaved address': { flags: ['--endpoints', await cable.open()], witness, list: 'unsaved' },
      'own credentials': {
        flags: ['--cluster', 'secured', '--user', `${ROOT_USER.name}:${ROOT_USER.password}`],
        witness: secured.witness,
        list: 'separate',
      },
    };
    return await work({ app, stalls, routes, run });
  } finally {
    stalls.dispose();
    await app.dispose();
    cable?.close();
    for (const servers of started) await servers.dispose();
  }
}
