import type { CodeEditorView } from '../code-editor/code-editor.ts';
import { applyEdits, type TextInput } from '../code-editor/text-edits.ts';
import type { TypingListener } from '../code-editor/viewer-input.ts';
import type { ViewKind } from '../content.ts';
import type { DetailModel } from '../detail-model.svelte.ts';
import type { ViewerLine } from '../field-search.ts';
import { carryInput } from './carry-input.ts';
import type { Draft } from './draft.svelte.ts';

export type TypingRefusal =
  | NonNullable<DetailModel['editRefusal']>
  | 'readOnly'
  | 'full'
  | 'typingToBeDeleted'
  | 'typingDecoded'
  | 'typingMixed'
  | 'typingEscaped';

interface Pane {
  isWritable: () => boolean;
  onbegin: (draft: Draft) => void;
  /** Is called when the editor is to take the focus and the input over from the viewer. */
  onend: (input: TextInput) => void;
}

/** The viewers that show the text of a draft, apart from the layout and the escapes of JSON. */
const TYPABLE: readonly ViewKind[] = ['text', 'json', 'yaml', 'xml', 'message'];

/** Turns what the user types in the viewer into a draft. Each input is recorded immediately, or refused with a reason. */
export class ViewerTyping implements TypingListener {
  /** While this is set, the viewer keeps its text, and is not replaced by the editor. */
  isActive = $state(false);
  /** Why the last input was refused. */
  refusal = $state<TypingRefusal | null>(null);
  readonly #model: DetailModel;
  readonly #pane: Pane;
  #viewer: CodeEditorView | null = null;
  /** The draft that receives the input, and all that it has received. The model gets it with the first change. */
  #target: { draft: Draft; input: TextInput; isAdopted: boolean } | null = null;

  constructor(model: DetailModel, pane: Pane) {
    this.#model = model;
    this.#pane = pane;
  }

  /** Follows a viewer until the returned function is called. */
  attach(viewer: CodeEditorView): () => void {
    this.#viewer = viewer;
    return () => {
      if (this.#viewer === viewer) this.#viewer = null;
    };
  }

  /** Returns the viewer's selection in the text of a new draft, or null if there is none or it has no counterpart. */
  selectionIn(draft: Draft): TextInput | null {
    const shown = TYPABLE.includes(this.#model.kind) ? this.#viewer?.read() : undefined;
    if (shown === undefined || shown.selection.anchor === shown.selection.head) return null;
    return carryInput(shown, draft.text, draft.language);
  }

  /** Returns the cursor's line, or null if no viewer shows JSON. */
  readJsonLine(): ViewerLine | null {
    return this.#viewer?.readJsonLine() ?? null;
  }

  /** Reports an input in a viewer that shows no text. */
  refuse(): void {
    this.refusal = this.#findRefusal() ?? 'typingDecoded';
  }

  start(shown: TextInput): boolean {
    this.refusal = this.#findRefusal();
    const draft = this.refusal === null ? this.#model.draftOfShown() : null;
    const input = draft && this.#carry(shown, draft.text, draft);
    if (draft === null || input === null) return false;
    this.#target = { draft, input, isAdopted: false };
    this.isActive = true;
    return true;
  }

  change(shown: TextInput): boolean {
    const target = this.#target;
    const input = target && this.#carry(shown, target.input.text, target.draft);
    if (target === null || input === null) return false;
    if (!target.isAdopted && !this.#model.adopt(target.draft)) {
      this.refusal = 'full';
      return false;
    }
    target.draft.type(applyEdits(input));
    if (!target.isAdopted) this.#pane.onbegin(target.draft);
    this.#target = { draft: target.draft, input, isAdopted: true };
    return true;
  }

  end(hasFocus: boolean): void {
    const target = this.#target;
    this.#target = null;
    this.isActive = false;
    if (hasFocus && target?.draft === this.#model.draft) this.#pane.onend(target.input);
  }

  #carry(shown: TextInput, text: string, { language }: Draft): TextInput | null {
    const input = carryInput(shown, text, language);
    if (input === null) this.refusal = 'typingEscaped';
    return input;
  }

  #findRefusal(): TypingRefusal | null {
    const { isToBeDeleted, editRefusal, kind, content } = this.#model;
    if (!this.#pane.isWritable()) return 'readOnly';
    if (isToBeDeleted) return 'typingToBeDeleted';
    if (editRefusal !== null) return editRefusal;
    if (!TYPABLE.includes(kind)) return 'typingDecoded';
    return kind !== 'message' && content?.lineEnding === 'mixed' ? 'typingMixed' : null;
  }
}
