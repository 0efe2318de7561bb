/** The command line of `npm run interruptions`. */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '#base/errors.ts';
import { posixWord } from '#common/shell/posix.ts';
import { ROOT } from '#test/support/tools.ts';
import { ROUNDS_PER_CYCLE } from './commands/rounds.ts';
import type { Target } from './run.ts';
import { listParts, planSchedule, type Shape } from './schedule.ts';
import { canRestore, findServer, NEWEST_SERIES } from './system/servers.ts';

/** Beyond this, the lanes and their commands exceed the app's limit of clients. */
const MAX_LANES = 12;
const DEFAULT_SHAPE: Shape = { lanes: 4, cycles: 3, roundSeconds: 30 };

export const OPTIONS_HELP = `usage: npm run interruptions -- [options]
  --seed S          the first seed (default: from the clock)
  --faults N        run seeds until N faults have been injected, at least half of them in a large database
                    (default: 1, which is one seed)
  --server NAME     an etcd series such as 3.4, or raftdeck (default: ${NEWEST_SERIES})
  --app DIR         the built checkout to check (default: this one)
  --only IDS        run only these episodes and faults of the seed, such as 17a,17c,23
  --lanes N, --cycles N, --round-seconds N
                    the shape of a seed (default: ${Object.values(DEFAULT_SHAPE).join(', ')})
  --commands N      the rounds of concurrent commands (default: ${ROUNDS_PER_CYCLE}, or 0 with --only or --no-restraint)
  --no-restraint    skip the checks of logins and dials, which take four minutes
  --no-shrink       do not shorten a failing schedule
  --verbose         print each episode, with what the app reported`;

const OPTIONS = {
  seed: { type: 'string' },
  faults: { type: 'string' },
  server: { type: 'string', default: NEWEST_SERIES },
  app: { type: 'string', default: ROOT },
  only: { type: 'string' },
  lanes: { type: 'string' },
  cycles: { type: 'string' },
  'round-seconds': { type: 'string' },
  commands: { type: 'string' },
  'no-restraint': { type: 'boolean' },
  'no-shrink': { type: 'boolean' },
  verbose: { type: 'boolean' },
  help: { type: 'boolean' },
} as const;

export interface Options {
  seed: number;
  faults: number;
  serverName: string;
  target: Target;
  shape: Shape;
  only: string[] | undefined;
  checksRestraint: boolean;
  commandRounds: number;
  shrinks: boolean;
}

/** Returns the problem if the arguments are invalid. */
export function parseOptions(args: string[]): Options | string {
  try {
    const { values } = parseArgs({ args, options: OPTIONS });
    if (values.help) return 'Checks that the app survives interruptions.';
    const toInteger = (
      name: keyof typeof OPTIONS,
      fallback: number,
      min: number,
      max = 2 ** 31,
    ) => {
      const value = Number(values[name] ?? fallback);
      if (Number.isInteger(value) && value >= min && value <= max) return value;
      throw new Error(`--${name} must be an integer from ${min} to ${max}`);
    };
    const seed = toInteger('seed', Date.now() % 100_000, 0);
    const shape = {
      lanes: toInteger('lanes', DEFAULT_SHAPE.lanes, 1, MAX_LANES),
      cycles: toInteger('cycles', DEFAULT_SHAPE.cycles, 1),
      roundSeconds: toInteger('round-seconds', DEFAULT_SHAPE.roundSeconds, 1),
    };
    const only = values.only?.split(',');
    if (only !== undefined) checkParts(only, seed, shape);
    const checksRestraint = !values['no-restraint'] && only === undefined;
    return {
      seed,
      faults: toInteger('faults', 1, 0),
      serverName: values.server,
      target: {
        ...findTarget(resolve(values.app), values.server),
        log: values.verbose ? console.log : undefined,
      },
      shape,
      only,
      checksRestraint,
      commandRounds: toInteger('commands', checksRestraint ? ROUNDS_PER_CYCLE : 0, 0),
      shrinks: !values['no-shrink'] && only === undefined,
    };
  } catch (error) {
    return errorMessage(error);
  }
}

/** Returns the command that repeats a seed or, without one, the checks of restraint. */
export function toCommand(
  { serverName, target, shape }: Pick<Options, 'serverName' | 'target' | 'shape'>,
  seed: number | null,
  only?: readonly string[],
): string {
  const words = ['--server', serverName, ...(target.app === ROOT ? [] : ['--app', target.app])];
  const { lanes, cycles, roundSeconds } = shape;
  const sizes = ['--lanes', lanes, '--cycles', cycles, '--round-seconds', roundSeconds].map(String);
  if (seed === null) words.push('--faults', '0');
  else {
    words.push('--seed', String(seed), ...sizes);
    words.push(...(only ? ['--only', only.join(',')] : ['--no-restraint']));
  }
  return `npm run interruptions -- ${words.map(posixWord).join(' ')}`;
}

function checkParts(ids: readonly string[], seed: number, shape: Shape): void {
  const episodes = planSchedule(seed, shape).rounds.flat();
  const known = [...listParts(episodes), ...episodes.map(({ id }) => String(id))];
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) throw new Error(`seed ${seed} has no episode or fault "${unknown}"`);
}

function findTarget(app: string, serverName: string): Target {
  if (!existsSync(join(app, 'dist/main/cli/cli.js'))) {
    throw new Error(`${app} is not a built checkout; run npm run build:main there`);
  }
  if (!canRestore()) throw new Error('etcdctl is missing; run node test/support/prepare.ts');
  const server = findServer(serverName);
  if (server !== null) return { app, server };
  throw new Error(
    `there is no etcd ${serverName}; to build it, run node test/support/etcd-versions.ts`,
  );
}
