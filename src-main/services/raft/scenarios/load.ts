import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { ScenarioInfo } from '#contract/raft/scenarios.ts';
import { type Scenario, scenarioSchema } from './schema.ts';

/** Loads the scenarios in file name order. An invalid file is skipped with a warning. */
export async function loadScenarios(folder: string, logger: Logger): Promise<Scenario[]> {
  const scenarios: Scenario[] = [];
  for (const name of (await readdir(folder)).filter((n) => n.endsWith('.json')).sort()) {
    try {
      const value: unknown = JSON.parse(await readFile(join(folder, name), 'utf8'));
      scenarios.push(scenarioSchema.parse(value));
    } catch (error) {
      logger.warn('cannot read a scenario', { file: name, error: errorMessage(error) });
    }
  }
  return scenarios;
}

export function infoOf({ id, title, summary, members, replacedBy, steps }: Scenario): ScenarioInfo {
  return {
    id,
    title,
    summary,
    members,
    ...(replacedBy && { replacedBy }),
    steps: steps.map(({ say, lookFor }) => ({ say, lookFor: lookFor ?? null })),
  };
}
