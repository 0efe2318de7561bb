import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';

const MAIN = join(import.meta.dirname, '../../src-main');
const FOLDERS = ['remote', 'services', 'supervisor', 'node/database'];
/** These files report only to a terminal, a log or a program. */
const NOT_SHOWN =
  /testing|\.test\.ts|services\/(session|notes|app)\/|prometheus-text|data-dir|instance-lock|standalone|node\/database\/(?!errors|schema|setting-rows)/;
const THROWN =
  /^(fail(ed|ure)?|refused|unusable|\w*[pP]roblem|CodedError|RemoteError|WrongClusterError)$/;
const NAMED = /^(hint|message|why|reason)$/;
/** Schema errors that only a hand-edited cluster definition or a direct contract call can cause. */
const INTERNAL =
  /^(must be inside the cluster folder|x x is used twice|expectModRevision is|electionMs must|changes must not)/;

function sentencesOf(file: string): string[] {
  const found: string[] = [];
  const visit = (node: ts.Node): void => {
    if (
      (ts.isCallExpression(node) || ts.isNewExpression(node)) &&
      THROWN.test(node.expression.getText())
    ) {
      for (const argument of node.arguments ?? []) found.push(...textsOf(argument));
    } else if (
      (ts.isPropertyAssignment(node) || ts.isVariableDeclaration(node)) &&
      NAMED.test(node.name.getText()) &&
      node.initializer !== undefined
    ) {
      found.push(...textsOf(node.initializer));
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true));
  return found;
}

/** Returns the literal texts of an expression, with an x for each interpolated part. */
function textsOf(node: ts.Node): string[] {
  if (ts.isStringLiteralLike(node)) return [node.text];
  if (ts.isTemplateExpression(node)) {
    return [node.head.text + node.templateSpans.map((span) => `x${span.literal.text}`).join('')];
  }
  if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse].flatMap(textsOf);
  return ts.isArrowFunction(node) ? textsOf(node.body) : [];
}

it('takes every error that the UI can show from a message catalogue', () => {
  const sentences = FOLDERS.flatMap((folder) =>
    readdirSync(join(MAIN, folder), { recursive: true, encoding: 'utf8' })
      .map((file) => join(MAIN, folder, file))
      .filter((file) => file.endsWith('.ts') && !NOT_SHOWN.test(file))
      .flatMap(sentencesOf),
  ).filter((text) => / [a-z]{2}/.test(text) && !INTERNAL.test(text));
  expect([...new Set(sentences)]).toEqual([]);
});
