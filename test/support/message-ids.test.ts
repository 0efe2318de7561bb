import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ESTree, parseSync, Visitor } from 'vite';
import { expect, it } from 'vitest';

const MAIN = join(import.meta.dirname, '../../src-main');
const FOLDERS = ['remote', 'services', 'supervisor', 'node/database'];
/** These files report only to a terminal, a log or a program. */
const NOT_SHOWN =
  /testing|\.test\.ts|services\/(session|store-comparison|app)\/|prometheus-text|data-dir|instance-lock|standalone|node\/database\/(?!errors|schema|setting-rows)/;
const THROWN =
  /^(fail(ed|ure)?|refused|unusable|\w*[pP]roblem|CodedError|RemoteError|WrongClusterError)$/;
const NAMED = /^(hint|message|why|reason)$/;
/** Schema errors that only a hand-edited cluster definition or a direct contract call can cause. */
const INTERNAL =
  /^(must be inside the cluster folder|x x is used twice|expectModRevision is|electionMs must|changes must not)/;

function sentencesOf(file: string): string[] {
  const source = readFileSync(file, 'utf8');
  const textOf = ({ start, end }: ESTree.Span) => source.slice(start, end);
  const found: string[] = [];
  const visitCall = (call: ESTree.CallExpression | ESTree.NewExpression) => {
    if (THROWN.test(textOf(call.callee))) found.push(...call.arguments.flatMap(textsOf));
  };
  const visitNamed = (name: ESTree.Node, value: ESTree.Node | null) => {
    if (name.type === 'Identifier' && NAMED.test(name.name)) found.push(...textsOf(value));
  };
  new Visitor({
    CallExpression: visitCall,
    NewExpression: visitCall,
    Property: ({ key, value }) => visitNamed(key, value),
    VariableDeclarator: ({ id, init }) => visitNamed(id, init),
  }).visit(parseSync(file, source).program);
  return found;
}

/** Returns the literal texts of an expression, with an x for each interpolated part. */
function textsOf(node: ESTree.Node | null): string[] {
  switch (node?.type) {
    case 'Literal':
      return typeof node.value === 'string' ? [node.value] : [];
    case 'TemplateLiteral':
      return [node.quasis.map(({ value }) => value.cooked).join('x')];
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].flatMap(textsOf);
    case 'ArrowFunctionExpression':
      return textsOf(node.body);
    default:
      return [];
  }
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
