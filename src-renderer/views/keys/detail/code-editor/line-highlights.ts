/** Highlights the lines that the user has changed, and the regions of a merge. */
import { type EditorState, RangeSetBuilder, StateEffect, StateField } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView } from '@codemirror/view';
import { diffLines } from '#lib/text/line-diff.ts';

/** Changed lines are not highlighted in longer texts, because the diff runs on every keystroke. */
const MAX_MARKED_LINES = 5_000;

/** A range of lines highlighted during a merge; see `setMarks`. */
export interface Mark {
  from: number;
  to: number;
  tone: 'conflict' | 'theirs' | 'mine';
}

export const setMarksEffect = StateEffect.define<readonly Mark[]>();
export const setBaseline = StateEffect.define<string | null>();

const changedLine = Decoration.line({ class: 'cm-changed' });

/** Highlights the lines that differ from the baseline. */
export const changedLines = StateField.define<{
  baseline: readonly string[] | null;
  set: DecorationSet;
}>({
  create: () => ({ baseline: null, set: Decoration.none }),
  update(value, transaction) {
    let { baseline } = value;
    let isNew = false;
    for (const effect of transaction.effects) {
      if (!effect.is(setBaseline)) continue;
      baseline = effect.value === null ? null : effect.value.split('\n');
      isNew = true;
    }
    if (!isNew && !transaction.docChanged) return value;
    return { baseline, set: changedSet(baseline, transaction.state) };
  },
  provide: (field) => EditorView.decorations.from(field, (value) => value.set),
});

function changedSet(baseline: readonly string[] | null, state: EditorState): DecorationSet {
  const { doc } = state;
  if (baseline === null || Math.max(doc.lines, baseline.length) > MAX_MARKED_LINES) {
    return Decoration.none;
  }
  const builder = new RangeSetBuilder<Decoration>();
  for (const hunk of diffLines(baseline, doc.toString().split('\n'))) {
    for (let i = hunk.bFrom; i < hunk.bTo; i++) {
      const { from } = doc.line(i + 1);
      builder.add(from, from, changedLine);
    }
  }
  return builder.finish();
}

/** Marks move with the text until they are replaced. */
export const marks = StateField.define<DecorationSet>({
  create: () => Decoration.none,
  update(value, transaction) {
    let set = value.map(transaction.changes);
    for (const effect of transaction.effects) {
      if (effect.is(setMarksEffect)) set = markSet(effect.value, transaction.state);
    }
    return set;
  },
  provide: (field) => EditorView.decorations.from(field),
});

function markSet(list: readonly Mark[], state: EditorState): DecorationSet {
  const builder = new RangeSetBuilder<Decoration>();
  for (const mark of list) {
    // An empty range, which represents deleted lines, has no line to highlight.
    if (mark.to <= mark.from) continue;
    const line = Decoration.line({ class: `cm-mark-${mark.tone}` });
    let at = mark.from;
    while (at < mark.to) {
      const { from, to } = state.doc.lineAt(at);
      builder.add(from, from, line);
      at = to + 1;
    }
  }
  return builder.finish();
}
