/** Makes invisible characters and trailing whitespace visible in the editor. */
import type { Extension } from '@codemirror/state';
import { EditorView, highlightSpecialChars, highlightTrailingWhitespace } from '@codemirror/view';
import { displayText } from '#lib/bytes.ts';

/** Additions to CodeMirror's default set. Joiners are excluded because emoji and some scripts need them. */
const OTHERS = /[\u00a0\u1680\u2000-\u200a\u202a-\u202f\u205f-\u2064\u206a-\u206f\u2800\u3164]/;

export const invisibleCharacters: Extension = [
  highlightSpecialChars({
    addSpecialChars: OTHERS,
    render: (code, description) => {
      const mark = document.createElement('span');
      mark.className = 'cm-specialChar';
      mark.textContent = displayText(String.fromCodePoint(code));
      mark.title = description ?? '';
      return mark;
    },
  }),
  highlightTrailingWhitespace(),
  EditorView.theme({
    '.cm-specialChar': { color: 'var(--fg-3)' },
    '.cm-trailingSpace': {
      backgroundColor: 'transparent',
      backgroundImage: 'radial-gradient(circle at center, var(--fg-3) 1px, transparent 1.2px)',
      backgroundSize: '1ch 100%',
    },
  }),
];
