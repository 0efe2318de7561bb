/** A scenario command with its expected output. */
export interface Step {
  /** The preceding comments and blank lines, kept verbatim. */
  before: string[];
  command: string;
  expected: string[];
  /** The 1-based line number of the command. */
  line: number;
}

export interface Script {
  steps: Step[];
  /** Comments after the last command. */
  after: string[];
}

const SEPARATOR = '----';

/**
 * Parses a scenario. Each step is a command line, a line of four dashes, and the output up to the next blank line.
 * Lines that start with # are comments. A command without dashes has no recorded output yet.
 */
export function parseScript(text: string): Script {
  const lines = text.split('\n');
  const steps: Step[] = [];
  let before: string[] = [];
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] as string;
    if (line.trim() === '' || line.startsWith('#')) {
      before.push(line);
      continue;
    }
    const step: Step = { before, command: line.trim(), expected: [], line: at + 1 };
    before = [];
    if (lines[at + 1] === SEPARATOR) {
      at += 2;
      while (at < lines.length && lines[at] !== '') step.expected.push(lines[at++] as string);
      at--;
    }
    steps.push(step);
  }
  return { steps, after: before };
}

/** Formats the script with new outputs. */
export function formatScript({ steps, after }: Script, outputs: readonly string[][]): string {
  const lines = steps.flatMap(({ before, command }, i) => {
    const output = outputs[i] ?? [];
    return [...before, command, SEPARATOR, ...output];
  });
  return [...lines, ...after].join('\n');
}

/** Splits a command such as "add=4 text 1>2" into positional arguments and named settings. */
export function parseCommand(command: string): {
  name: string;
  words: string[];
  settings: Map<string, string>;
} {
  const [name = '', ...rest] = command.split(/\s+/);
  const settings = new Map<string, string>();
  const words: string[] = [];
  for (const part of rest) {
    const at = part.indexOf('=');
    if (at > 0) settings.set(part.slice(0, at), part.slice(at + 1));
    else words.push(part);
  }
  return { name, words, settings };
}
