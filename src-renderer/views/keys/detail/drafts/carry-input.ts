/** Carries an input from the viewer's text to the draft's, which may indent and escape the same JSON differently. */
import { tokensOf } from '#lib/text/json-text.ts';
import type { Language } from '../code-editor/languages.ts';
import type { Edit, TextInput } from '../code-editor/text-edits.ts';
import { CHARACTER } from '../code-editor/text-place.ts';

/** Returns an offset's counterpart, or null if it has none. The start of a range skips whitespace that is not shown. */
type Locate = (at: number, startsRange: boolean) => number | null;

/** Returns the same input for `text`, or null unless it affects exactly the same characters there. */
export function carryInput(input: TextInput, text: string, language: Language): TextInput | null {
  if (input.text === text) return input;
  if (language !== 'json') return null;
  const locate: Locate = (at, startsRange) => locateInJson(input.text, text, at, startsRange);
  const edits: Edit[] = [];
  for (const edit of input.edits) {
    const [from, to] = [locate(edit.from, edit.from < edit.to), locate(edit.to, false)];
    if (from === null || to === null) return null;
    edits.push({ from, to, insert: edit.insert });
  }
  const carry = (at: number, other: number) =>
    locateAfterEdits(at, input.edits, edits, (before) => locate(before, at < other));
  const { selection } = input;
  const anchor = carry(selection.anchor, selection.head);
  const head = carry(selection.head, selection.anchor);
  return anchor === null || head === null ? null : { text, edits, selection: { anchor, head } };
}

/** Returns the counterpart of an offset after both texts have had their edits. */
function locateAfterEdits(
  at: number,
  shownEdits: readonly Edit[],
  edits: readonly Edit[],
  locate: (at: number) => number | null,
): number | null {
  let [before, growth] = [at, 0];
  for (const [index, shown] of shownEdits.entries()) {
    const { from, to, insert } = edits[index] ?? shown;
    if (before < shown.from) break;
    if (before <= shown.from + insert.length) return from + growth + before - shown.from;
    before -= insert.length - (shown.to - shown.from);
    growth += insert.length - (to - from);
  }
  const found = locate(before);
  return found === null ? null : found + growth;
}

function locateInJson(
  shown: string,
  text: string,
  at: number,
  startsRange: boolean,
): number | null {
  const tokens = tokensOf(text);
  let [shownEnd, end] = [0, 0];
  // The empty token stands for the end of the text.
  for (const shownToken of [...tokensOf(shown), '']) {
    const token: string = tokens.next().value ?? '';
    const shownStart = shownToken === '' ? shown.length : shown.indexOf(shownToken, shownEnd);
    const start = token === '' ? text.length : text.indexOf(token, end);
    if (at <= shownStart) {
      if (at === shownEnd && !(startsRange && at === shownStart)) return end;
      if (at === shownStart) return start;
      // The offset is in the indentation.
      const lineStart = text.lastIndexOf('\n', start - 1) + 1;
      const column = at - shown.lastIndexOf('\n', at - 1) - 1;
      return lineStart > end ? Math.min(start, lineStart + column) : start;
    }
    // Only the escapes of a string may differ.
    if (shownToken !== token && !(shownToken[0] === '"' && token[0] === '"')) return null;
    [shownEnd, end] = [shownStart + shownToken.length, start + token.length];
    if (at < shownEnd) {
      const offset = locateInToken(shownToken, token, at - shownStart);
      return offset === null ? null : start + offset;
    }
  }
  return null;
}

/** Returns null inside an escape that is spelled differently, and in a string whose nested JSON is shown unescaped. */
function locateInToken(shown: string, token: string, at: number): number | null {
  if (shown === token) return at;
  if (JSON.parse(shown) !== JSON.parse(token)) return null;
  const characters = token.matchAll(CHARACTER);
  for (const { 0: spelling, index } of shown.matchAll(CHARACTER)) {
    const character = characters.next().value;
    if (character === undefined || at >= index + spelling.length) continue;
    return at === index || spelling === character[0] ? character.index + at - index : null;
  }
  return null;
}
