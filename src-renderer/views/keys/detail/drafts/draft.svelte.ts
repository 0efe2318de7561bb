import { isSensitive } from '#common/values/sensitive.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import { MAX_PUT_BYTES } from '#contract/keys/size.ts';
import { equalBytes, fromBase64, utf8Encode } from '#lib/bytes.ts';
import { parseHexText, toHexText } from '#lib/text/hex.ts';
import { checkJson, formatJson } from '#lib/text/json-text.ts';
import type { EditorMemory } from '../code-editor/code-editor.ts';
import { formatJsonDraft, type Language } from '../code-editor/languages.ts';
import { MergeModel } from '../conflicts/merge.svelte.ts';
import { isCovered, markSeen, type SeenVersion } from '../conflicts/seen-version.ts';
import { inspectContent, isEncodedKind, type LineEnding, type ViewKind } from '../content.ts';
import { COMPACT, detectLineLayout, joinJson, type LineLayout } from './one-line.ts';

/** The notations in which a value can be edited. */
export type DraftMode = Language | 'hex' | 'base64';

export type DraftLineEnding = Exclude<LineEnding, 'mixed'>;

export type DraftProblem =
  | { kind: 'hexDigit'; found: string; at: number }
  | { kind: 'hexOdd'; line: number }
  | { kind: 'base64' }
  | { kind: 'tooLarge'; bytes: number; maxBytes: number };

export type SaveState =
  | { kind: 'idle' }
  | { kind: 'saving' }
  /** The JSON does not fit the message type, so nothing was sent. */
  | { kind: 'invalid'; error: unknown };

/** A version of a draft's key. */
export interface Version {
  /** Null if the key was deleted. For a protobuf message, its value is the JSON. */
  theirs: KeyDetail | null;
  /** The stored bytes, which differ from that value only for a protobuf message. */
  stored?: Uint8Array | undefined;
}

export interface Merge {
  version: Version;
  /** Null if the values cannot be merged, so that the user must choose one. */
  model: MergeModel | null;
  /** The draft is minified on save, but their JSON has another layout, which the result keeps. */
  hasTheirLayout?: boolean;
}

/** The user has checked the draft's `text` against another client's changes. */
export interface Confirmation {
  text: string;
  seen: SeenVersion;
  /** The text that results from merging the draft with the seen version. */
  merged: string;
}

export type DraftBytes = { ok: true; bytes: Uint8Array } | { ok: false; problem: DraftProblem };

/** The protobuf message behind a draft. The draft's own values, such as `baseValue`, are the message's JSON. */
export interface DraftMessage {
  type: string;
  /** The stored bytes of the base value. A save copies their unknown fields. */
  stored: Uint8Array;
}

/** The stored form of a draft. */
export interface DraftRecord {
  key: Uint8Array;
  baseValue: Uint8Array;
  baseModRevision: number;
  mode: DraftMode;
  text: string;
  oneLine: boolean;
  /** Absent if it is the line ending of the base value. */
  lineEnding?: DraftLineEnding;
  message?: DraftMessage;
  lease?: string | undefined;
  deleteAt?: number | undefined;
  mayBeSaved?: true;
  /** The unfinished merge. Only `undoRecord` includes it, so it is never stored. */
  merging?: { merge: Merge; latest: Version | null };
}

const LF = 0x0a;
const CR = 0x0d;

export type ChangeKind = 'edit' | 'create' | 'delete';

/** An unsaved change to a key, with the value and revision that it is based on. */
export class Draft {
  readonly key: Uint8Array;
  /** The undo history, selection and scroll position, while no editor shows the draft. */
  readonly editorMemory: EditorMemory = {};
  readonly #wasJson: boolean;
  readonly #lineLayout: LineLayout;
  /** The value that the draft is based on. */
  baseValue = $state.raw<Uint8Array>(new Uint8Array());
  /** The mod revision that a save expects. 0 means that the key does not exist and the save creates it. */
  baseModRevision = $state(0);
  save = $state.raw<SaveState>({ kind: 'idle' });
  /** The current version of the key, or null while it is not known to differ from the base. */
  latest = $state.raw<Version | null>(null);
  /** The merge that the user has opened. It stays with its version even if the key changes again. */
  merge = $state.raw<Merge | null>(null);
  /** Is given in the review, or by taking the result of a merge. It is not stored. */
  confirmation = $state.raw<Confirmation | null>(null);
  /** The text for which the review has asked for a confirmation. A later write does not withdraw that request. */
  doubtedText = $state<string | null>(null);
  /** Whether the merge takes the focus as soon as it is shown. */
  isMergeFocusDue = $state(false);
  /** Null unless a protobuf message is edited as JSON. */
  message = $state.raw<DraftMessage | null>(null);
  mode = $state<DraftMode>('text');
  text = $state('');
  /** The editor uses LF only, so CRLF is restored on save. A value with mixed line endings starts as hex. */
  lineEnding = $state<LineEnding>('lf');
  /** Whether JSON is indented for editing and minified again on save. */
  oneLine = $state(false);
  /** Whether the `oneLine` option is offered. */
  canBeOneLine = $state(false);
  /** The last action that failed. Typing clears it. */
  note = $state<'cannotShow' | 'formatRefused' | null>(null);
  /** Whether the draft is too large to survive a reload. */
  isTooLargeToStore = $state(false);
  /** If set, the key is to be deleted provided that it has this mod revision. An edited text stays in the draft. */
  deleteAt = $state<number | undefined>();
  /** The lease of a new key, in hex. An existing key keeps its own. */
  lease: string | undefined;
  /** The draft was part of a transaction whose outcome is unknown. */
  mayBeSaved = $state(false);

  constructor(detail: Pick<KeyDetail, 'key' | 'value' | 'modRevision'>, view?: ViewKind) {
    const content = inspectContent(detail.value);
    this.key = detail.key;
    this.baseValue = detail.value;
    this.baseModRevision = detail.modRevision;
    this.lineEnding = content.lineEnding;
    this.#wasJson = content.best === 'json';
    this.#wasShownEncoded = isEncodedKind(view ?? content.best);
    this.mode = editMode(content.text, content.lineEnding, view ?? content.best, content.best);
    const stored = decode(detail.value, this.mode, false) ?? '';
    const layout = this.mode === 'json' ? detectLineLayout(stored) : null;
    this.#lineLayout = layout ?? COMPACT;
    this.oneLine = layout !== null;
    this.canBeOneLine = this.oneLine;
    this.text = this.oneLine ? formatJson(stored) : stored;
  }

  /** Starts a draft of a protobuf message, given as JSON. */
  static ofMessage(detail: KeyDetail, type: string, json: string): Draft {
    const draft = new Draft({ ...detail, value: utf8Encode(json) }, 'json');
    draft.message = { type, stored: detail.value };
    draft.oneLine = false;
    draft.canBeOneLine = false;
    draft.text = json;
    return draft;
  }

  /** Returns a draft that changes `baseValue` into exactly `value`. */
  static ofChange(
    key: Uint8Array,
    baseValue: Uint8Array,
    value: Uint8Array,
    modRevision: number,
  ): Draft {
    const target = new Draft({ key, value, modRevision });
    const draft = Draft.restore({ ...target.record(), baseValue });
    draft.lineEnding = target.lineEnding;
    const stored = decode(value, draft.mode, false) ?? '';
    // A stored draft takes its layout from its base.
    if (draft.oneLine && joinJson(stored, draft.#lineLayout) !== stored) {
      draft.oneLine = false;
      draft.text = stored;
    }
    return draft;
  }

  static ofNewKey(key: Uint8Array, value: Uint8Array, lease: string | undefined): Draft {
    const draft = Draft.ofChange(key, new Uint8Array(), value, 0);
    draft.lease = lease;
    return draft;
  }

  static restore(record: DraftRecord): Draft {
    const draft = new Draft({
      key: record.key,
      value: record.baseValue,
      modRevision: record.baseModRevision,
    });
    draft.message = record.message ?? null;
    draft.lease = record.lease;
    draft.deleteAt = record.deleteAt;
    draft.mayBeSaved = record.mayBeSaved === true;
    draft.mode = record.mode;
    draft.lineEnding = record.lineEnding ?? draft.lineEnding;
    draft.oneLine = record.oneLine;
    draft.canBeOneLine ||= record.oneLine;
    draft.text = record.text;
    draft.merge = record.merging?.merge ?? null;
    draft.latest = record.merging?.latest ?? null;
    return draft;
  }

  readonly bytes: DraftBytes = $derived.by(() =>
    encode(this.text, this.mode, this.lineEnding, this.oneLine ? this.#lineLayout : null),
  );
  /** What a save does to the key, or null if there is nothing to save. */
  readonly change: ChangeKind | null = $derived.by(() => {
    if (this.deleteAt !== undefined) return 'delete';
    if (this.baseModRevision === 0) return 'create';
    return this.bytes.ok && equalBytes(this.bytes.bytes, this.baseValue) ? null : 'edit';
  });
  readonly isChanged: boolean = $derived(this.change !== null);
  /** Whether the key already has this change, as it does after a save whose response was lost. */
  readonly isApplied: boolean = $derived.by(() => {
    const { latest, bytes, lease } = this;
    if (latest === null) return false;
    const { theirs } = latest;
    if (this.deleteAt !== undefined) return theirs === null;
    if (theirs === null || !bytes.ok || !equalBytes(theirs.value, bytes.bytes)) return false;
    // A typed lease ID can have leading zeros.
    return lease === undefined || BigInt(`0x${lease}`) === BigInt(`0x${theirs.lease ?? '0'}`);
  });
  /** The version that another client has written, and that prevents a save. */
  readonly conflict: Version | null = $derived.by(() => {
    const { latest, deleteAt } = this;
    // During a save, the newer version is probably the draft's own.
    if (latest === null || this.isApplied || this.save.kind === 'saving') return null;
    return deleteAt !== undefined && deleteAt === latest.theirs?.modRevision ? null : latest;
  });
  readonly #automaticMerge: { copy: Draft; isProven: boolean } | null = $derived.by(() => {
    const { latest, baseModRevision } = this;
    const theirs = latest?.theirs;
    if (!theirs || this.change !== 'edit' || !this.bytes.ok || this.isApplied) return null;
    // The key was deleted and created again, or the cluster was restored.
    if (theirs.createRevision > baseModRevision || theirs.modRevision <= baseModRevision)
      return null;
    if (this.merge?.model?.hasWork) return null;
    const copy = Draft.restore(this.record());
    const isSameValue = equalBytes(theirs.value, this.baseValue);
    // Rows of bytes are not independent, as lines and fields are.
    const merge = !isSameValue && isLanguage(this.mode) ? this.#mergeOf(latest) : null;
    if (isSameValue) copy.rebase(latest);
    else if (merge?.model?.conflicts === 0) copy.#takeResult(merge);
    else return null;
    return copy.bytes.ok ? { copy, isProven: merge?.model?.isProven ?? true } : null;
  });
  /**
   * A copy of the draft that is merged with the newest version, and based on it. Null if there is no newer version, or
   * if the changes overlap.
   */
  readonly proposal: Draft | null = $derived(this.#automaticMerge?.copy ?? null);
  /** Whether the proposal needs a confirmation, because it may have the edit on another item. */
  readonly isDoubtful: boolean = $derived(
    this.#automaticMerge !== null &&
      (!this.#automaticMerge.isProven || this.doubtedText === this.text),
  );
  /** The newest version, or null if there is none that the draft's notation can represent. */
  readonly latestText: string | null = $derived.by(() => {
    const value = this.latest?.theirs?.value;
    return value === undefined ? null : this.shownAs(value);
  });
  /** Whether the confirmation is for this text, and covers the newest version. */
  readonly isConfirmed: boolean = $derived.by(() => {
    const { confirmation, latestText, proposal } = this;
    if (confirmation?.text !== this.text || latestText === null) return false;
    const merges = proposal === null ? undefined : ([confirmation.merged, proposal.text] as const);
    return isCovered(confirmation.seen, latestText, merges);
  });
  /** The proposal, if it may be saved. */
  readonly merged: Draft | null = $derived(
    this.isDoubtful && !this.isConfirmed ? null : this.proposal,
  );
  /** Whether another client's version prevents a save, and cannot be merged automatically. */
  readonly needsDecision: boolean = $derived(this.conflict !== null && this.proposal === null);
  /** Whether the draft exposes a Kubernetes Secret or a Helm release. Such a draft is never stored. */
  readonly hasSecrets: boolean = $derived.by(() => {
    const { key, baseValue, bytes, latest, merge } = this;
    const others = [latest?.theirs?.value, merge?.version.theirs?.value];
    const values = [baseValue, bytes.ok ? bytes.bytes : undefined, ...others];
    return values.some((value) => value !== undefined && isSensitive(key, value));
  });
  readonly #baseLineEnding: LineEnding = $derived(inspectContent(this.baseValue).lineEnding);
  /** Whether the viewer showed the value as text in another encoding than UTF-8. */
  #wasShownEncoded = false;
  /** Whether the bytes, which are edited as hex or base64, are text with mixed line endings. */
  readonly hasMixedLines: boolean = $derived(
    !isLanguage(this.mode) &&
      this.bytes.ok &&
      inspectContent(this.bytes.bytes).lineEnding === 'mixed',
  );
  /** Whether the base value is text in another encoding than UTF-8, which is edited as hex or base64. */
  readonly hasOtherEncoding: boolean = $derived(!isLanguage(this.mode) && this.#wasShownEncoded);
  /** Whether a save replaces the line endings of the base value, which a diff of lines does not show. */
  readonly changesLineEndings: boolean = $derived(
    isLanguage(this.mode) &&
      this.lineEnding !== this.#baseLineEnding &&
      this.baseValue.some((byte) => byte === LF || byte === CR),
  );
  /** The language used for validation, highlighting and formatting. */
  readonly language: Language = $derived(
    this.mode === 'hex' || this.mode === 'base64' ? 'text' : this.mode,
  );
  /** A value that was JSON is still validated as JSON when it is edited as text. */
  readonly checkedAs: Language = $derived.by(() =>
    this.mode === 'text' && this.#wasJson ? 'json' : this.language,
  );
  /** The base value in the draft's notation, or null if that notation cannot represent it. */
  readonly baseText: string | null = $derived.by(() => this.shownAs(this.baseValue));

  /** Returns bytes in the draft's notation, or null if that notation cannot represent them. */
  shownAs(bytes: Uint8Array): string | null {
    return decode(bytes, this.mode, this.oneLine);
  }

  /** Returns whether the draft is based on this version. After a restore, another value can have the same revision. */
  isBasedOn(current: KeyDetail | null): boolean {
    if ((current?.modRevision ?? 0) !== this.baseModRevision) return false;
    if (current === null || this.deleteAt !== undefined) return true;
    return equalBytes(current.value, this.message?.stored ?? this.baseValue);
  }

  /** Opens the merge of the current conflict, unless one is open. */
  startMerge(): void {
    const version = this.conflict;
    if (version !== null && this.deleteAt === undefined) this.merge ??= this.#mergeOf(version);
  }

  #mergeOf(version: Version): Merge {
    const theirs = version.theirs?.value;
    const stored = (theirs && this.oneLine && decode(theirs, this.mode, false)) || '';
    const hasTheirLayout = joinJson(stored, this.#lineLayout) !== stored && checkJson(this.text).ok;
    const model = theirs ? this.#mergeWith(theirs, hasTheirLayout) : null;
    return { version, model, hasTheirLayout };
  }

  #mergeWith(theirs: Uint8Array, hasTheirLayout: boolean): MergeModel | null {
    const show = (bytes: Uint8Array) => decode(bytes, this.mode, this.oneLine && !hasTheirLayout);
    const baseText = show(this.baseValue);
    const theirText = this.mode === 'base64' ? null : show(theirs);
    if (theirText === null || baseText === null) return null;
    // A merged text has one line ending, so it would change lines that neither side has edited.
    const isMixed = inspectContent(theirs).lineEnding === 'mixed';
    if (isMixed && isLanguage(this.mode) && !this.changesLineEndings) return null;
    return new MergeModel(
      baseText,
      theirText,
      hasTheirLayout ? joinJson(this.text, this.#lineLayout) : this.text,
    );
  }

  /** Takes the result of the open merge, which confirms it for later writes to the same fields or to other items. */
  finishMerge(): void {
    const { merge } = this;
    if (merge === null) return;
    const before = this.baseText;
    this.#takeResult(merge);
    const { baseText, text } = this;
    if (merge.model === null || before === null || baseText === null) return;
    this.confirmation = { text, seen: markSeen(before, baseText), merged: text };
  }

  #takeResult(merge: Merge): void {
    this.text = merge.model?.text ?? this.text;
    if (merge.model !== null && merge.hasTheirLayout) this.oneLine = false;
    this.rebase(merge.version);
  }

  record(): DraftRecord {
    const { key, baseValue, baseModRevision, mode, text, oneLine, message, lease, deleteAt } = this;
    const record: DraftRecord = {
      key,
      baseValue,
      baseModRevision,
      mode,
      text,
      oneLine,
      lease,
      deleteAt,
    };
    const { lineEnding } = this;
    if (lineEnding !== 'mixed' && lineEnding !== this.#baseLineEnding)
      record.lineEnding = lineEnding;
    // A window that closes during a save never learns its outcome.
    if (this.mayBeSaved || this.save.kind === 'saving') record.mayBeSaved = true;
    return message === null ? record : { ...record, message };
  }

  /** Returns the record for an Undo, which also has the open merge if the user has worked on it. */
  undoRecord(): DraftRecord {
    const { merge, latest } = this;
    return merge?.model?.hasWork ? { ...this.record(), merging: { merge, latest } } : this.record();
  }

  /** Resolves a conflict without saving: the next save replaces this version. */
  rebase(version = this.conflict): void {
    if (version === null) return;
    const { theirs, stored = new Uint8Array() } = version;
    this.merge = null;
    this.confirmation = null;
    this.doubtedText = null;
    if (this.deleteAt !== undefined) {
      this.deleteAt = theirs?.modRevision ?? 0;
      return;
    }
    if (this.latest === version) this.latest = null;
    if (theirs !== null) this.#adoptLineEnding(theirs.value);
    this.message &&= { ...this.message, stored };
    this.baseValue = theirs?.value ?? new Uint8Array();
    this.baseModRevision = theirs?.modRevision ?? 0;
  }

  /** Keeps another client's change of the line ending, unless the user has chosen one. */
  #adoptLineEnding(theirs: Uint8Array): void {
    const { text, lineEnding } = inspectContent(theirs);
    if (this.changesLineEndings || lineEnding === 'mixed' || !text?.includes('\n')) return;
    this.lineEnding = lineEnding;
  }

  type(text: string): void {
    this.text = text;
    this.note = null;
    if (this.save.kind === 'invalid') this.save = { kind: 'idle' };
  }

  /** Indents JSON. No other notation can be formatted without the risk of changing its meaning. */
  reformat(): void {
    if (this.mode !== 'json') return;
    const formatted = formatJsonDraft(this.text);
    this.note = formatted === null ? 'formatRefused' : null;
    if (formatted !== null) this.text = formatted;
  }

  /** Switches from hex or base64 to text, and gives every line the same ending. */
  editAsText(lineEnding: DraftLineEnding): void {
    const text = this.bytes.ok ? decode(this.bytes.bytes, 'text', false) : null;
    if (text === null) return;
    this.lineEnding = lineEnding;
    this.mode = 'text';
    this.type(text);
  }

  /** Switches to another notation. Returns false if that notation cannot represent the current bytes. */
  setMode(mode: DraftMode): boolean {
    const done = this.#setMode(mode);
    this.note = done ? null : 'cannotShow';
    return done;
  }

  #setMode(mode: DraftMode): boolean {
    if (mode === this.mode) return true;
    const current = this.bytes;
    if (isLanguage(mode) && isLanguage(this.mode)) {
      // Keep the text even if it is invalid, but apply and drop the single-line option.
      if (this.oneLine && current.ok) this.text = decode(current.bytes, 'text', false) ?? this.text;
      this.oneLine = false;
      this.canBeOneLine = false;
      this.mode = mode;
      return true;
    }
    if (!current.ok) return false;
    const text = decode(current.bytes, mode, false);
    if (text === null) return false;
    const { lineEnding } = inspectContent(current.bytes);
    const back = encode(text, mode, lineEnding, null);
    if (!back.ok || !equalBytes(back.bytes, current.bytes)) return false;
    this.lineEnding = lineEnding;
    this.text = text;
    this.oneLine = false;
    this.canBeOneLine = false;
    this.mode = mode;
    return true;
  }
}

function isLanguage(mode: DraftMode): mode is Language {
  return mode !== 'hex' && mode !== 'base64';
}

/** Returns the initial notation of a draft: the current viewer's, if that is editable. */
function editMode(
  text: string | null,
  lineEnding: LineEnding,
  view: ViewKind,
  best: ViewKind,
): DraftMode {
  if (view === 'hex' || view === 'base64') return view;
  if (text === null || lineEnding === 'mixed') return 'hex';
  const wanted = view === 'decoded' || view === 'kubernetes' ? best : view;
  return wanted === 'json' || wanted === 'yaml' || wanted === 'xml' ? wanted : 'text';
}

/** Converts bytes to editor text with LF line endings, or returns null if a text mode gets binary data. */
function decode(bytes: Uint8Array, mode: DraftMode, oneLine: boolean): string | null {
  if (mode === 'hex') return toHexText(bytes);
  if (mode === 'base64') return bytes.toBase64();
  const { text } = inspectContent(bytes);
  if (text === null) return null;
  const lines = text.replace(/\r\n?/g, '\n');
  return oneLine ? formatJson(lines) : lines;
}

function encode(
  text: string,
  mode: DraftMode,
  lineEnding: LineEnding,
  layout: LineLayout | null,
): DraftBytes {
  let bytes: Uint8Array;
  if (mode === 'hex') {
    const parsed = parseHexText(text);
    if (!parsed.ok) {
      if (parsed.reason === 'odd')
        return { ok: false, problem: { kind: 'hexOdd', line: parsed.line } };
      return { ok: false, problem: { kind: 'hexDigit', found: parsed.found, at: parsed.at } };
    }
    bytes = parsed.bytes;
  } else if (mode === 'base64') {
    const parsed = fromBase64(text.replace(/\s+/g, ''));
    if (parsed === null) return { ok: false, problem: { kind: 'base64' } };
    bytes = parsed;
  } else {
    const lines = layout === null ? text : joinJson(text, layout);
    bytes = utf8Encode(lineEnding === 'crlf' ? lines.replaceAll('\n', '\r\n') : lines);
  }
  if (bytes.length <= MAX_PUT_BYTES) return { ok: true, bytes };
  const problem = { kind: 'tooLarge', bytes: bytes.length, maxBytes: MAX_PUT_BYTES } as const;
  return { ok: false, problem };
}
