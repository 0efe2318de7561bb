/** Parses YAML or JSON that was copied out of a larger file: indented, cut off, or starting in the middle. */
import { isScalar, parseAllDocuments, Scalar, visit } from 'yaml';
import { UNKNOWN } from './dialects.ts';

/** All scalars are strings, so that a password such as 007 stays as it is. */
export type Tree = string | Tree[] | { [key: string]: Tree };

export interface Fragment {
  /** One list per document, with one tree for each run of lines that can be parsed together. */
  documents: Tree[][];
  isDamaged: boolean;
}

const YAML_LINE =
  /^[ \t]*(?:- |---|[{[]\s*(?:["'{[]|\w+: |$)|["']?[\w./-]+["']?:(?:\s|$)|"[^"\n]*"(?::|,$))/m;

/** Returns the offset of the first line that looks like YAML or JSON, or -1. */
export function yamlStart(text: string): number {
  return text.search(YAML_LINE);
}

export function parseFragment(text: string): Fragment {
  const parsed = text.split(/^---.*$/m).map((document) => {
    const lines = document.replace(/^(?:[ \t]*(?:#.*)?\n)+/, '');
    // A selection often starts after the first line's indentation, and JSON lacks its brackets.
    const next = /\n( *)/.exec(lines)?.[1]?.length ?? 0;
    const indented = [2, 0, 4].flatMap((less) =>
      next > less ? ' '.repeat(next - less) + lines : [],
    );
    const isCutJson = /^\s*["{]/.test(lines) && /,\s*$/m.test(lines);
    const enclosed = isCutJson
      ? [/^\s*"[^"]*"\s*:/.test(lines) ? `{${lines}\n}` : `[${lines}\n]`]
      : [];
    for (const attempt of [lines, ...enclosed, ...indented]) {
      const result = parse(attempt);
      if (!result.isDamaged) return [result];
    }
    return runsOf(lines).map(parse);
  });
  return {
    documents: parsed.map((runs) => runs.map(({ tree }) => tree)),
    isDamaged: parsed.flat().some(({ isDamaged }) => isDamaged),
  };
}

/** Splits the text where it leaves the list or map in which it started. */
function runsOf(text: string): string[] {
  const runs: { indent: number; isList: boolean; text: string }[] = [];
  for (const line of text.split('\n')) {
    const indent = line.search(/[^\s]/);
    const isList = line[indent] === '-';
    const run = runs.at(-1);
    const isOutside =
      run === undefined || indent < run.indent || (indent === run.indent && run.isList && !isList);
    if (isOutside && indent >= 0 && line[indent] !== '#') runs.push({ indent, isList, text: line });
    else if (run !== undefined) run.text += `\n${line}`;
  }
  return runs.map((run) => run.text);
}

/** Values with a syntax error, a custom tag or a missing anchor become unknown. */
function parse(text: string): { tree: Tree; isDamaged: boolean } {
  const [document, ...others] = parseAllDocuments(text, {
    schema: 'failsafe',
    merge: true,
    uniqueKeys: false,
    prettyErrors: false,
    logLevel: 'silent',
  });
  if (document === undefined) return { tree: '', isDamaged: false };
  const positions = document.errors.map(({ pos }) => pos[0]);
  visit(document, {
    Alias: (_, alias) => (alias.resolve(document) === undefined ? new Scalar(UNKNOWN) : undefined),
    Node: (key, node) => {
      if (key === 'key' || !isScalar(node)) return;
      const [start = 0, , end = 0] = node.range ?? [];
      if (node.type === 'PLAIN' && /^(?:null|~)$/.test(String(node.value))) node.value = '';
      const isTagged = node.tag !== undefined && !node.tag.endsWith(':str');
      if (isTagged || positions.some((at) => at >= start && at <= end)) node.value = UNKNOWN;
    },
  });
  try {
    // The round trip through JSON rejects circular anchors.
    const tree: Tree = JSON.parse(
      JSON.stringify(document.toJS(), (_, value: unknown) => value ?? ''),
    );
    return { tree, isDamaged: positions.length + others.length > 0 };
  } catch {
    return { tree: '', isDamaged: true };
  }
}
