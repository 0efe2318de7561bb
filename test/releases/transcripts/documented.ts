/** Limits a recording to the JSON fields that the release's manual names, so that all other fields can change. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Outcome } from './outcome.ts';
import type { Step } from './script.ts';

/** `members add` prints the variables of etcd as fields, which the manual does not list. */
const VARIABLE = /^ETCD_/;

/** Returns the words in a page's code spans and indented code blocks. */
export function namesInCode(page: string): string[] {
  const code = page.match(/`[^`\n]+`|^ {4}.+/gm) ?? [];
  return code.flatMap((text) => text.match(/(?<![\w-])[a-z]\w*/g) ?? []);
}

export function documentedNames(checkout: string): Set<string> {
  const pages = globSync(['docs/*.md', 'docs/reference/*.md'], { cwd: checkout });
  return new Set(pages.flatMap((page) => namesInCode(readFileSync(join(checkout, page), 'utf8'))));
}

/** Keeps the entire output of a node's URLs, a user's program and an export, whose names are etcd's or the user's. */
export function withDocumentedFields(
  { words }: Step,
  outcome: Outcome,
  documented: ReadonlySet<string>,
): Outcome {
  const isFiltered = /^raftdeck (?!keys export)/.test(words.join(' '));
  return isFiltered ? { ...outcome, stdout: onlyFields(outcome.stdout, documented) } : outcome;
}

function onlyFields(value: unknown, names: ReadonlySet<string>): unknown {
  if (Array.isArray(value)) return value.map((item) => onlyFields(item, names));
  if (typeof value !== 'object' || value === null) return value;
  const fields = Object.entries(value).filter(([name]) => names.has(name) || VARIABLE.test(name));
  return Object.fromEntries(fields.map(([name, field]) => [name, onlyFields(field, names)]));
}
