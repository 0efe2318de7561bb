/** Describes for a terminal how a file of keys was read, and what of it is not imported. */
import { shownName } from '#common/escapes.ts';
import type { ImportedFile } from '#contract/keys/transfer.ts';
import { FORMAT_NAMES } from './detect/question-text.ts';

export function describeFormat({ format, encoding, example, isPacked }: ImportedFile): string {
  const how = [
    ...(isPacked ? ['compressed'] : []),
    ...(encoding === 'utf-8' ? [] : [`in ${encoding.toUpperCase()}`]),
  ];
  const what = format === null ? 'a text file' : FORMAT_NAMES[format];
  const quoted = example === undefined ? '' : ` Example in this encoding: ${example}`;
  return `Read as ${[what, ...how].join(', ')}.${quoted}`;
}

export function notesOn({ omitted, warnings }: ImportedFile): string[] {
  return [
    ...(omitted.length === 0 ? [] : [`Left out: ${shownName(omitted.join(', '))}.`]),
    ...warnings.map((warning) => `Warning: ${warning}`),
  ];
}
