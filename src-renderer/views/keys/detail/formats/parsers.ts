/** The JSON, YAML and XML parsers. They are loaded lazily, when a value is validated. */
import { jsonLanguage } from '@codemirror/lang-json';
import { xmlLanguage } from '@codemirror/lang-xml';
import { type Document, isMap, isPair, isScalar, parseAllDocuments } from 'yaml';
import { DUPLICATE_KEY, duplicateKeyAt } from '#base/yaml-keys.ts';
import { type Issue, lineOfOffset } from '../issue.ts';
import { PARSER_ERRORS } from './parser-errors.ts';

/** `firstError` finds duplicate keys, because the library's check is quadratic. */
const YAML_OPTIONS = { uniqueKeys: false, prettyErrors: false, logLevel: 'silent' } as const;

/** Returns the offset of the first syntax error that CodeMirror's parser finds. */
export function jsonErrorAt(text: string): number {
  let at = -1;
  jsonLanguage.parser.parse(text).iterate({
    enter: (node) => {
      if (at < 0 && node.type.isError) at = node.from;
      return at < 0;
    },
  });
  return Math.max(0, at);
}

export function checkYaml(text: string): Issue | null {
  for (const document of parseAllDocuments(text, YAML_OPTIONS)) {
    const error = firstError(document);
    if (error !== null) return { ...error, line: lineOfOffset(text, error.at) };
  }
  return null;
}

function firstError({ contents, errors: [error] }: Document): Omit<Issue, 'line'> | null {
  const at = duplicateKeyAt(contents, { isMap, isPair, isScalar });
  if (at !== null && (error === undefined || at < error.pos[0])) {
    return { message: DUPLICATE_KEY, at };
  }
  return error === undefined ? null : { message: error.message, at: error.pos[0] };
}

/** Returns the first mismatched tag or broken markup that CodeMirror's parser finds. */
export function checkXml(text: string): Issue | null {
  let issue: Issue | null = null;
  xmlLanguage.parser.parse(text).iterate({
    enter: (node) => {
      if (issue !== null) return false;
      const problem = xmlProblem(node.name, node.type.isError, text.slice(node.from, node.to));
      if (problem === null) return true;
      issue = { message: problem, line: lineOfOffset(text, node.from), at: node.from };
      return false;
    },
  });
  return issue;
}

function xmlProblem(name: string, isError: boolean, source: string): string | null {
  if (name === 'MismatchedCloseTag')
    return PARSER_ERRORS.xmlMismatch.en.replace('{found}', () => source);
  if (name === 'MissingCloseTag') return PARSER_ERRORS.xmlUnclosed.en;
  return isError ? PARSER_ERRORS.xmlMalformed.en : null;
}
