/** A syntax error in a text, and conversions between lines and offsets. */

export interface Issue {
  message: string;
  /** 1-based. */
  line: number;
  /** Offset into the text. */
  at: number;
}

export function offsetOfLine(text: string, line: number): number {
  let at = 0;
  for (let i = 1; i < line; i++) {
    const next = text.indexOf('\n', at);
    if (next < 0) return at;
    at = next + 1;
  }
  return at;
}

export function lineOfOffset(text: string, at: number): number {
  let line = 1;
  for (let i = text.indexOf('\n'); i >= 0 && i < at; i = text.indexOf('\n', i + 1)) line++;
  return line;
}
