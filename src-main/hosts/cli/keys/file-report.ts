/** Reports how a file of keys was read, for `keys import` and `keys diff`. */
import { CodedError, errorMessage } from '#base/errors.ts';
import { shownName } from '#common/escapes.ts';
import type { ImportEncoding, ImportFormat } from '#contract/keys/file-formats.ts';
import { failure } from '#remote/failure.ts';
import { questionText } from '#services/keys/files/detect/question-text.ts';
import { describeFormat, notesOn } from '#services/keys/files/notes-text.ts';
import type { ReadFile } from '#services/keys/files/read-file.ts';
import { type Output, UsageError } from '../output/output.ts';

export interface FileFlags {
  /** By default, the format is detected. */
  format?: ImportFormat;
  encoding?: ImportEncoding;
}

/** The name is absent or "-" for standard input. */
type NamedFile = ReadFile & { name: string | undefined };

/** Prints the format and the notes. Throws if the user must choose a reading, or if every entry has an error. */
export function reportReading(file: NamedFile, done: 'written' | 'compared', output: Output): void {
  const { question, needsEncoding, count, faultCount } = file;
  if (question) {
    output.err(`Possible readings:\n${questionText(question, '--')}\n`);
    const options = question.readings.map(({ format }) => `--format ${format}`).join(' or ');
    throw new UsageError(`the file format is ambiguous, so nothing was ${done}`, `add ${options}`);
  }
  if (needsEncoding) {
    const check = done === 'written' ? '; --dry-run shows the result' : '';
    throw new UsageError(
      `${errorsOf(file)}, so nothing was ${done}`,
      `save the file as UTF-8, or name its encoding with --encoding, such as windows-1252, gb18030 or utf-16le${check}`,
    );
  }
  if (count === 0 && faultCount > 0) {
    throw invalidFile(file, `nothing was ${done}; check the file, or the command that produced it`);
  }
  if (count === 0) output.err('Warning: the input contains no keys.\n');
  else output.err(`${[describeFormat(file), ...notesOn(file)].join('\n')}\n`);
}

export function invalidFile(file: NamedFile, hint: string): CodedError {
  return failure('InvalidArgument', errorsOf(file), hint);
}

export function errorsOf({ name = '-', faults, faultCount }: NamedFile): string {
  const listed = faults.map(({ line, message }) => `line ${line}: ${message}`).join('; ');
  const source = name === '-' ? '' : `${shownName(name)}, `;
  return `${source}${listed}${faultCount > faults.length ? `; ${faultCount - faults.length} more` : ''}`;
}

export function unreadable(error: unknown): never {
  throw new CodedError('FileUnreadable', errorMessage(error));
}
