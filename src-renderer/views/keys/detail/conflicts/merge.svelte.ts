import { splitLines } from '#lib/text/line-diff.ts';
import type { Edit } from '../code-editor/code-editor.ts';
import { type Chunk, merge3 } from './merge3.ts';

export type Choice = 'theirs' | 'mine' | 'both' | 'base';

/** A chunk in which the three texts differ, and the side chosen for the result. */
export interface Decision {
  chunk: Chunk;
  /** Null for an unresolved conflict, and `edited` if the user changed these lines in the result. */
  choice: Choice | 'edited' | null;
  /** The offsets of the chunk in the result. */
  from: number;
  to: number;
}

/**
 * An interactive three-way merge. Changes from only one side are applied automatically, conflicts wait for a choice,
 * and the result is editable. An unresolved conflict shows the user's own lines.
 */
export class MergeModel {
  text = $state('');
  decisions = $state.raw<readonly Decision[]>([]);
  /** Whether the user has chosen a side or edited the result. */
  hasWork = false;
  /** Whether the result has zero lines. As a string, that is indistinguishable from one empty line. */
  #isEmpty = false;

  constructor(base: string, theirs: string, mine: string) {
    const chunks = merge3(splitLines(base), splitLines(theirs), splitLines(mine));
    const decisions: Decision[] = [];
    let text = '';
    for (const chunk of chunks) {
      const from = text.length;
      const choice = firstChoice(chunk);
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

  /** Applies manual edits to the result: shifts the offsets and marks each touched chunk as resolved. */
  edit(text: string, edits: readonly Edit[]): void {
    this.hasWork = true;
    this.text = text;
    this.#isEmpty = false;
    this.decisions = this.decisions.map((decision) => {
      const isTouched = edits.some((edit) => edit.from < decision.to && edit.to >= decision.from);
      const from = moved(decision.from, edits, false);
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

function firstChoice(chunk: Chunk): Choice | null {
  if (chunk.kind === 'conflict') return null;
  return chunk.kind === 'theirs' || chunk.kind === 'both' ? 'theirs' : 'mine';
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
