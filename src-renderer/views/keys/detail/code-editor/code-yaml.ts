/** YAML with coloured values. The parser gives all unquoted values one tag, whatever their type. */
import { yaml } from '@codemirror/lang-yaml';
import { syntaxTree } from '@codemirror/language';
import { type Extension, RangeSetBuilder } from '@codemirror/state';
import { Decoration, type DecorationSet, EditorView } from '@codemirror/view';

/** The numbers, booleans and nulls of YAML 1.2's core schema. */
const CONSTANT =
  /^([-+]?(\d+(\.\d*)?|\.\d+)(e[-+]?\d+)?|0x[\da-f]+|0o[0-7]+|[-+]?\.inf|\.nan|true|false|null|~)$/i;
const MAX_CONSTANT_CHARS = 40;

const stringMark = Decoration.mark({ class: 'yaml-string' });
const constantMark = Decoration.mark({ class: 'yaml-constant' });

function markValues({ state, viewport }: EditorView): DecorationSet {
  const builder = new RangeSetBuilder<Decoration>();
  syntaxTree(state).iterate({
    from: viewport.from,
    to: viewport.to,
    enter: ({ name, from, to }) => {
      if ((name === 'Literal' || name === 'BlockLiteralContent') && from < to) {
        const isShort = name === 'Literal' && to - from <= MAX_CONSTANT_CHARS;
        const isConstant = isShort && CONSTANT.test(state.sliceDoc(from, to));
        builder.add(from, to, isConstant ? constantMark : stringMark);
      }
      return name !== 'Key';
    },
  });
  return builder.finish();
}

export const colouredYaml: Extension = [yaml(), EditorView.decorations.of(markValues)];
