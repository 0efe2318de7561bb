export interface CodePart {
  text: string;
  /** A word stays on one line if it fits. */
  isWord: boolean;
}

/** A longer text is not split into parts, and wraps at any character. */
const MAX_PARTED_CHARS = 4_000;

/**
 * Splits a command where a line may break: between words, between list items, and before a flag's value. Otherwise
 * browsers break after the dashes of `--flag`.
 */
export function codeParts(code: string): CodePart[] {
  if (code.length > MAX_PARTED_CHARS) return [{ text: code, isWord: false }];
  return code
    .split(/(\s+)/)
    .flatMap((text) => (/^\s*$/.test(text) ? [{ text, isWord: false }] : wordParts(text)))
    .filter(({ text }) => text !== '');
}

function wordParts(word: string): CodePart[] {
  const pieces = /^(?:'?--|[A-Z_]+=)/.test(word) ? word.split(/(?<=[,=])/) : [word];
  return pieces.map((text) => ({ text, isWord: true }));
}
