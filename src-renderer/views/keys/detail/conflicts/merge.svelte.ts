import { splitLines } from '#lib/text/line-diff.ts';
import type { Edit } from '../code-editor/code-editor.ts';
import { joinAddedFields } from './added-fields.ts';
import { splitAdjacentEdits } from './adjacent-edits.ts';
import { type JsonDifference, type JsonPiece, mergeJson } from './json-merge.ts';
import { keepsEditsInTheirItems } from './merge-proof.ts';
import { type Chunk, type ChunkKind, merge3 } from './merge3.ts';
import { mapSides, type Sides } from './sides.ts';

export type Choice = 'theirs' | 'mine' | 'both' | 'base';

/** A chunk in which the three texts differ, and the side chosen for the result. */
export interface Decision {
  chunk: Chunk;
  /** Set in a merge of JSON, whose chunks are members instead of lines. Their offsets include the separator. */
  members?: JsonDifference;
  /** Null for an unresolved conflict, and `edited` if the user changed these lines in the result. */
  choice: Choice | 'edited' | null;
  /** The offsets of the chunk in the result. */
  from: number;
  to: number;
}

/**
 * An interactive three-way merge. Changes from only one side are applied automatically, conflicts wait for a choice,
 * and the result is editable. An unresolved conflict shows the user's own lines. Valid JSON is merged by its
 * structure, and any other text by lines.
 */
export class MergeModel {
  text = $state('');
  decisions = $state.raw<readonly Decision[]>([]);
  /** Whether the user has chosen a side or edited the result. */
  hasWork = false;
  /** Whether the first result needs no confirmation: it has no conflict, and every change stays in its item. */
  readonly isProven: boolean;
  /** Whether the result has zero lines. As a string, that is indistinguishable from one empty line. */
  #isEmpty = false;

  constructor(base: string, theirs: string, mine: string) {
    const texts = { base, theirs, mine };
    this.#start(texts, false);
    this.isProven = this.conflicts === 0 && keepsEditsInTheirItems(texts, this.text);
    if (this.conflicts === 0) return;
    // Changes whose items cannot be matched need not overlap. Positions then give a result for the user to check.
    const { text, decisions } = this;
    const isEmpty = this.#isEmpty;
    this.#start(texts, true);
    if (this.conflicts > 0) [this.text, this.decisions, this.#isEmpty] = [text, decisions, isEmpty];
  }

  #start(texts: Sides<string>, isByPosition: boolean): void {
    const pieces = mergeJson(texts, isByPosition);
    if (pieces !== null) this.#startWithJson(pieces);
    else {
      const { base, theirs, mine } = mapSides(texts, splitLines);
      const chunks = merge3(base, theirs, mine);
      const split = chunks.flatMap((chunk) => splitAdjacentEdits(chunk, isByPosition));
      this.#startWithLines(joinAddedFields(split, texts));
    }
  }

  #startWithJson(pieces: readonly JsonPiece[]): void {
    const decisions: Decision[] = [];
    let [text, isFirst] = ['', true];
    for (const piece of pieces) {
      let added: string;
      if (typeof piece === 'string') added = piece;
      else if (piece.kind === 'separator') added = isFirst ? '' : piece.separator;
      else {
        const choice = firstChoice(piece.kind);
        added = printChoice(piece, choice ?? 'mine', isFirst);
        const [from, to] = [text.length, text.length + added.length];
        decisions.push({ chunk: toChunk(piece), members: piece, choice, from, to });
      }
      text += added;
      if (added.trim() !== '') isFirst = endsWithOpeningBracket(added);
    }
    this.text = text;
    this.decisions = decisions;
  }

  #startWithLines(chunks: readonly Chunk[]): void {
    const decisions: Decision[] = [];
    let text = '';
    for (const chunk of chunks) {
      const from = text.length;
      const choice = firstChoice(chunk.kind);
      text += block(linesOf(chunk, choice ?? 'mine'));
      if (chunk.kind !== 'equal') decisions.push({ chunk, choice, from, to: text.length });
    }
    this.#setLines(text);
    this.decisions = decisions;
  }

  get conflicts(): number {
    return this.decisions.filter((decision) => decision.chunk.kind === 'conflict').length;
  }

  get open(): number {
    return this.decisions.filter((decision) => decision.choice === null).length;
  }

  choose(index: number, choice: Choice): void {
    const chosen = this.decisions[index];
    if (chosen === undefined) return;
    this.hasWork = true;
    if (chosen.members === undefined) this.#chooseLines(index, chosen, choice);
    else this.#chooseMembers(index, chosen, chosen.members, choice);
  }

  #chooseLines(index: number, chosen: Decision, choice: Choice): void {
    const lines = block(linesOf(chosen.chunk, choice));
    const shift = lines.length - (chosen.to - chosen.from);
    const whole = this.#isEmpty ? '' : `${this.text}\n`;
    this.#setLines(whole.slice(0, chosen.from) + lines + whole.slice(chosen.to));
    this.decisions = this.decisions.map((decision, i) => {
      if (i === index) return { ...decision, choice, to: decision.from + lines.length };
      if (i < index) return decision;
      return { ...decision, from: decision.from + shift, to: decision.to + shift };
    });
  }

  /** Replaces the members of a decision. The next member gains or loses its comma if it becomes or was the first. */
  #chooseMembers(
    index: number,
    { from, to }: Decision,
    members: JsonDifference,
    choice: Choice,
  ): void {
    const before = this.text.slice(0, from);
    const isFirst = endsWithOpeningBracket(before);
    const chosen = printChoice(members, choice, isFirst);
    const old = this.text.slice(to);
    let after = old;
    if (isFirst && chosen === '') after = old.replace(/^\s*,\s*/, '');
    else if (isFirst && !/^\s*[,}\]]/.test(old)) after = members.separator + old;
    const end = from + chosen.length;
    const move = (at: number) =>
      Math.max(end, at + end - to + (at > to ? after.length - old.length : 0));
    this.text = before + chosen + after;
    this.decisions = this.decisions.map((decision, i) => {
      if (i === index) return { ...decision, choice, to: end };
      return i < index
        ? decision
        : { ...decision, from: move(decision.from), to: move(decision.to) };
    });
  }

  /** Returns the offset at which a decision's text starts, after the comma and line break that precede a member. */
  findStart({ from, to, members }: Decision): number {
    return members ? from + this.text.slice(from, to).search(/[^\s,]|$/) : from;
  }

  /** Applies manual edits to the result: shifts the offsets and marks each touched chunk as resolved. */
  edit(text: string, edits: readonly Edit[]): void {
    this.hasWork = true;
    this.text = text;
    this.#isEmpty = false;
    this.decisions = this.decisions.map((decision) => {
      // Text that is typed at a boundary belongs to the following line, but to the preceding member.
      const isMember = decision.members !== undefined;
      const isTouched = edits.some((edit) =>
        isMember
          ? edit.from <= decision.to && edit.to > decision.from
          : edit.from < decision.to && edit.to >= decision.from,
      );
      const from = moved(decision.from, edits, isMember && !isTouched);
      const to = Math.max(from, moved(decision.to, edits, isTouched));
      return { ...decision, from, to, choice: isTouched ? 'edited' : decision.choice };
    });
  }

  /** Sets the result from a text in which every line, including the last, ends with a line feed. */
  #setLines(lines: string): void {
    this.#isEmpty = lines === '';
    this.text = lines.slice(0, -1);
  }
}

/** Returns the choices to offer for a difference, in their order on the screen. */
export function listChoices({ members }: Decision): Choice[] {
  return members?.isField ? ['theirs', 'mine', 'base'] : ['theirs', 'mine', 'both', 'base'];
}

function firstChoice(kind: ChunkKind): Choice | null {
  if (kind === 'conflict') return null;
  return kind === 'theirs' || kind === 'both' ? 'theirs' : 'mine';
}

function endsWithOpeningBracket(text: string): boolean {
  const last = text.trimEnd().at(-1);
  return last === '{' || last === '[';
}

function printChoice(members: JsonDifference, choice: Choice, isFirst: boolean): string {
  const sides = choice === 'both' ? [members.theirs, members.mine] : [members[choice]];
  const text = sides.filter((side) => side !== '').join(members.separator);
  return text === '' || isFirst ? text : members.separator + text;
}

/** Returns the members as lines to display, without the indentation that they have in the value. */
function toChunk({ kind, base, theirs, mine, separator }: JsonDifference): Chunk {
  const lineBreak = /\n[^\n,]*$/.exec(separator)?.[0] ?? '\n';
  const split = (text: string) => (text === '' ? [] : text.replaceAll(lineBreak, '\n').split('\n'));
  return { kind, base: split(base), theirs: split(theirs), mine: split(mine), mineFrom: 0 };
}

function linesOf(chunk: Chunk, choice: Choice): readonly string[] {
  return choice === 'both' ? [...chunk.theirs, ...chunk.mine] : chunk[choice];
}

function block(lines: readonly string[]): string {
  return lines.map((line) => `${line}\n`).join('');
}

/** Maps an offset through edits. An offset inside replaced text moves to the start, or with `toEnd` to the end. */
function moved(at: number, edits: readonly Edit[], toEnd: boolean): number {
  let shift = 0;
  for (const edit of edits) {
    const isInsertAt = edit.from === edit.to && edit.from === at;
    if (edit.from > at || (isInsertAt && !toEnd)) break;
    if (edit.to <= at) {
      shift += edit.insert.length - (edit.to - edit.from);
    } else {
      return edit.from + shift + (toEnd ? edit.insert.length : 0);
    }
  }
  return at + shift;
}
