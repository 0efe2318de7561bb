/** Describes a loaded seed for a terminal. */
import type { LoadedSeed } from '#contract/clusters/local.ts';
import { setupMessage } from '#messages/setup.ts';
import { describeFormat, notesOn } from '../../keys/files/notes-text.ts';

/** Returns the number of keys and how the file was read, followed by `seedWarnings`. */
export function seedText(seed: LoadedSeed): string {
  const { keys, file } = seed;
  const count = `${setupMessage('seedKeys', { n: keys })}`;
  const summary = file === undefined ? count : `${count} ${describeFormat(file)}`;
  return [summary, ...seedWarnings(seed)].map((line) => `${line}\n`).join('');
}

export function seedWarnings({ keys, file }: LoadedSeed): string[] {
  if (file === undefined) return [];
  return [
    ...(keys + file.leased === 0 ? [`Warning: ${setupMessage('seedEmpty')}`] : []),
    ...notesOn(file),
    ...(file.leased === 0 ? [] : [`${setupMessage('seedLeased', { n: file.leased })}`]),
  ];
}
