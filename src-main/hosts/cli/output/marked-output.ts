import { EXIT_USAGE, EXIT_WARNING, type Output } from './output.ts';

/** Adds `markDamaged` to an output, so that no command can report a damaged snapshot as a plain result. */
export function markable(plain: Output): { output: Output; exitCode(reported: number): number } {
  let isDamaged = false;
  let marksLines = false;
  const mark = (text: string): string =>
    marksLines ? text.split('\n').map(markLine).join('\n') : text;
  return {
    output: {
      ...plain,
      out: (text) => plain.out(mark(text)),
      write: (data) => plain.write(typeof data === 'string' ? mark(data) : data),
      markDamaged(isJsonLines) {
        isDamaged = true;
        marksLines = isJsonLines;
      },
    },
    exitCode: (reported) => (isDamaged && reported < EXIT_USAGE ? EXIT_WARNING : reported),
  };
}

function markLine(line: string): string {
  const isObject = line.startsWith('{"') && line.endsWith('}');
  return isObject ? `${line.slice(0, -1)},"snapshotDamaged":true}` : line;
}
