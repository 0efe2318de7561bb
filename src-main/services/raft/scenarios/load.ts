import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '#base/errors.ts';
import type { Logger } from '#base/logger.ts';
import type { ScenarioInfo, ScenarioLink } from '#contract/raft/scenarios.ts';
import { entrySchema, type ScenarioEntry } from './schema.ts';

/** Loads the scenarios in file name order. An invalid file is skipped with a warning. */
export async function loadScenarios(folder: string, logger: Logger): Promise<ScenarioEntry[]> {
  const scenarios: ScenarioEntry[] = [];
  for (const name of (await readdir(folder)).filter((n) => n.endsWith('.json')).sort()) {
    try {
      const value: unknown = JSON.parse(await readFile(join(folder, name), 'utf8'));
      scenarios.push(entrySchema.parse(value));
    } catch (error) {
      logger.warn('cannot read a scenario', { file: name, error: errorMessage(error) });
    }
  }
  return scenarios;
}

export function infoOf(entry: ScenarioEntry): ScenarioInfo | ScenarioLink {
  if ('experiment' in entry) return entry;
  const steps = entry.steps.map(({ say, lookFor }) => ({ say, lookFor: lookFor ?? null }));
  return { ...entry, steps };
}
