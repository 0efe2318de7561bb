// Reads what the windows have saved from the data folder, without knowing the meaning of any entry.
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isRecord, parseEntry } from '#common/workspace/merge.ts';
import type { WorkspaceEntry } from '#contract/app/app.ts';
import type { OwnNote } from '#contract/store-comparison/topics.ts';

/** These record the place of the window that was used last, so every move replaces them. */
const LAST_PLACE = /raftdeck\.(?:last$|visit\.|keys\.tabs\.\S+ (?:preview|active)$)/;

/** Returns every saved value by its path. An item of a list is part of its own path, and has an empty value. */
export function readSavedState(dataDir: string): Map<string, string> {
  const read = (name: string) => {
    const path = join(dataDir, name);
    return existsSync(path) ? JSON.parse(readFileSync(path, 'utf8')) : {};
  };
  const entries: WorkspaceEntry[] = read('workspace.json').entries ?? [];
  const notes: OwnNote[] = read('own-notes.json').notes ?? [];
  const values = [
    ...entries.flatMap(({ name, value }) => flatten(name, parseEntry(value) ?? value)),
    ...notes.flatMap(({ topicId, rowId, text }) => flatten(`note ${topicId}/${rowId}`, text)),
    ...flatten('settings', read('settings.json')),
  ];
  return new Map(values.filter(([path]) => !LAST_PLACE.test(path)));
}

function flatten(path: string, value: unknown): [path: string, value: string][] {
  if (Array.isArray(value)) return value.map((item) => [`${path} ${JSON.stringify(item)}`, '']);
  if (!isRecord(value)) return [[path, JSON.stringify(value)]];
  return Object.entries(value).flatMap(([field, part]) => flatten(`${path} ${field}`, part));
}
