/** The JSON, YAML and XML parsers. They are loaded lazily, when a value is validated. */
import { jsonLanguage } from '@codemirror/lang-json';
import { xmlLanguage } from '@codemirror/lang-xml';
import { judgeYaml } from '#common/values/tree/read-yaml.ts';
import { type Issue, lineOfOffset, offsetOfLine } from '../issue.ts';
import { PARSER_ERRORS } from './parser-errors.ts';

/** The YAML parser blames the indentation for several other slips. */
const CLEARER_YAML_ERRORS: Readonly<Record<string, string>> = {
  'bad indentation of a mapping entry': PARSER_ERRORS.yamlEntry.en,
  'bad indentation of a sequence entry': PARSER_ERRORS.yamlEntry.en,
  'deficient indentation': PARSER_ERRORS.yamlUnclosed.en,
};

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
  const verdict = judgeYaml(text);
  if (typeof verdict === 'string') return null;
  const { reason, line, column } = verdict;
  const message = CLEARER_YAML_ERRORS[reason] ?? reason;
  return { message, line, at: offsetOfLine(text, line) + column };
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
