import { parseArgs } from 'node:util';
import { errorMessage } from '#base/errors.ts';
import type { RunOptions } from './run.ts';

const DEFAULT_STEPS = 20_000;

export const USAGE = `usage: npm run sim -- --seed S | --seeds A..B [options]
  --steps N        events of the safety phase (${DEFAULT_STEPS})
  --without K,K    skips these kinds of fault; "membership" is one of them
  --only I,I       injects only the faults with these numbers, or "none"
  --faults N       injects at most the first N faults
  --clients N      runs at most N clients
  --verbose        prints the trace
  --digest         prints a hash of the whole run
  --no-shrink      does not search for a smaller failing run
  --plant NAME     plants a known bug in the product, or "all" one after another
  --record         records which seeds caught the planted bugs`;

export interface Arguments {
  from: number;
  to: number;
  /** The options that all seeds share. */
  options: Omit<RunOptions, 'seed'>;
  /** Prints the complete trace, even for a successful run. */
  isVerbose: boolean;
  hasDigest: boolean;
  /** Searches for a smaller run with the same failure. */
  shrinks: boolean;
  /** Name of a bug to plant, or "all". */
  plant: string | undefined;
  isRecording: boolean;
}

/** Throws for invalid arguments. */
export function parseArguments(args: readonly string[]): Arguments {
  const given = read(args);
  const value = (name: string) => {
    const text = given[name];
    return typeof text === 'string' ? text : undefined;
  };
  const number = (name: string) => {
    const text = value(name);
    return text === undefined ? undefined : Number(text);
  };
  const list = (name: string) =>
    value(name)
      ?.split(',')
      .filter((one) => one !== 'none');
  const seeds = value('seeds')?.split('..').map(Number);
  const from = seeds?.[0] ?? number('seed') ?? 1;
  const to = seeds?.[1] ?? from;
  const steps = number('steps') ?? DEFAULT_STEPS;
  const only = list('only')?.map(Number);
  const mostFaults = number('faults');
  const mostClients = number('clients');
  const numbers = [
    from,
    to,
    steps,
    ...(seeds?.length === 1 ? [Number.NaN] : []),
    ...(only ?? []),
    mostFaults ?? 0,
    mostClients ?? 0,
  ];
  if (!numbers.every(Number.isInteger)) throw new Error(USAGE);
  const without = list('without');
  return {
    from,
    to,
    options: {
      steps,
      ...(without === undefined ? {} : { without }),
      ...(only === undefined ? {} : { only }),
      ...(mostFaults === undefined ? {} : { mostFaults }),
      ...(mostClients === undefined ? {} : { mostClients }),
    },
    isVerbose: given.verbose === true,
    hasDigest: given.digest === true,
    shrinks: given['no-shrink'] !== true,
    plant: value('plant'),
    isRecording: given.record === true,
  };
}

/** Parses the named options. Unknown names are rejected, because a run that ignored an option would look successful. */
function read(args: readonly string[]): Record<string, unknown> {
  const text = { type: 'string' } as const;
  const flag = { type: 'boolean' } as const;
  try {
    return parseArgs({
      args: [...args],
      options: {
        seed: text,
        seeds: text,
        steps: text,
        without: text,
        only: text,
        faults: text,
        clients: text,
        plant: text,
        verbose: flag,
        digest: flag,
        'no-shrink': flag,
        record: flag,
      },
    }).values;
  } catch (error) {
    throw new Error(`${errorMessage(error)}\n${USAGE}`);
  }
}
