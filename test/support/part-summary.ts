// Formats the end of `npm run test:all`.
import { formatDuration, type Result } from './reports.ts';

export interface FinishedPart {
  name: string;
  /** The arguments that selected the part's files. */
  args: string[];
  ms: number;
  result: Result;
}

const SLOWEST_FILES = 10;

const duration = (ms: number) => formatDuration(ms).padStart(6);

function verdict({ passed, failed }: Result): string {
  if (failed > 0) return 'FAIL';
  return passed > 0 ? 'ok' : 'skip';
}

function partLine({ name, ms, result }: FinishedPart): string {
  const counts = `${result.passed} passed, ${result.failed} failed, ${result.skipped} skipped`;
  return `${verdict(result).padEnd(4)} ${name.padEnd(10)} ${duration(ms)}  ${counts}`;
}

function slowestLines(parts: FinishedPart[]): string[] {
  return parts
    .flatMap(({ name, result }) => result.durations.map(({ file, ms }) => ({ name, file, ms })))
    .sort((a, b) => b.ms - a.ms)
    .slice(0, SLOWEST_FILES)
    .map(({ name, file, ms }) => `${duration(ms)}  ${name}:${file}`);
}

/** Returns the arguments that repeat a part's failed files, or the whole part if a failure has no file. */
function failedArgs({ name, args, result }: FinishedPart): string[] {
  const files = new Set(result.failures.map(({ file }) => file));
  return files.has(undefined) ? args : [...files].map((file) => `${name}:${file}`);
}

/** Double quotes work in POSIX shells, cmd and PowerShell. */
const quoted = (arg: string) => (/^[\w:./-]+$/.test(arg) ? arg : `"${arg}"`);

export function summarizeParts(parts: FinishedPart[], totalMs: number): string {
  const failed = parts.flatMap(failedArgs).map(quoted);
  const paragraphs = [
    ['Slowest files:', ...slowestLines(parts)],
    [...parts.map(partLine), `     ${'total'.padEnd(10)} ${duration(totalMs)}`],
  ];
  if (failed.length > 0) {
    paragraphs.push(['To repeat only the failures:', `npm run test:all -- ${failed.join(' ')}`]);
  }
  return paragraphs.map((lines) => `${lines.join('\n')}\n\n`).join('');
}
