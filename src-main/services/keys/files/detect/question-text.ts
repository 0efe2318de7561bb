/** Describes the readings of a file for a terminal, each with the option that selects it. */
import { displayBytes } from '#common/escapes.ts';
import { hideWords } from '#common/values/hidden-words.ts';
import { isMaskedInLists } from '#common/values/preview.ts';
import type { ImportFormat } from '#contract/keys/file-formats.ts';
import type { ImportQuestion } from '#contract/keys/transfer.ts';

export const FORMAT_NAMES: Readonly<Record<ImportFormat, string>> = {
  jsonl: 'JSON with text keys and values',
  etcdctl: "etcdctl's JSON with base64",
  lines: "etcdctl's alternating key and value lines",
  consul: "Consul's JSON",
  json: 'nested JSON',
  yaml: 'YAML',
  kubernetes: 'Kubernetes objects',
  csv: 'a table with a header row',
  rows: 'a table',
  env: '.env variables',
  properties: 'properties',
  pairs: 'key:value lines',
  workbench: "etcd-workbench's hexadecimal export",
  dbx: "dbx's JSON bundle",
};

/** `optionPrefix` is what precedes `format` in the command's option. */
export function questionText({ readings }: ImportQuestion, optionPrefix: string): string {
  const counted = (n: number, noun: string) => `${n} ${noun}${n === 1 ? '' : 's'}`;
  const lines = readings.flatMap(({ format, count, faultCount, sample }) => {
    const facts = [
      FORMAT_NAMES[format],
      counted(count, 'key'),
      ...(faultCount > 0 ? [counted(faultCount, 'error')] : []),
    ];
    const keys = sample.map(({ key, value }) => {
      const shown = isMaskedInLists(key, value) ? '(masked)' : hideWords(displayBytes(value));
      return `      ${displayBytes(key)} = ${shown}`;
    });
    return [`  ${optionPrefix}format ${format} (${facts.join(', ')})`, ...keys];
  });
  return lines.join('\n');
}
