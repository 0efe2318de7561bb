import type { Flag } from './flag.ts';
import { FLAGS } from './flags.ts';

const MAX_WIDTH = 100;
const INDENT = 8;

/** Returns the text of `raftdeck node --help`. */
export function helpText(): string {
  const lines = [
    'Usage: raftdeck node [flags]',
    '',
    "Run an etcd-compatible node in the foreground. Accepts etcd's flags and",
    'environment variables: ETCD_INITIAL_CLUSTER sets --initial-cluster.',
    'A flag and its variable cannot both be set.',
    'Durations are written as 500ms, 30s, 1h30m.',
    '--config-file <file> reads an etcd YAML configuration file and ignores all',
    'flags and variables.',
    'Most other etcd flags are accepted and ignored; the log explains why.',
    '',
  ];
  for (const [name, { takes, fallback, help }] of Object.entries<Flag<unknown>>(FLAGS)) {
    lines.push(`  --${name}${takes === undefined ? '' : ` ${takes}`}`);
    lines.push(...wrap(fallback === undefined ? help : `${help} (default: ${fallback})`));
  }
  lines.push('  --help, --version');
  return `${lines.join('\n')}\n`;
}

function wrap(text: string): string[] {
  const width = Math.min(MAX_WIDTH, process.stdout.columns || MAX_WIDTH);
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && INDENT + line.length + 1 + word.length > width) {
      lines.push(line);
      line = '';
    }
    line += line === '' ? word : ` ${word}`;
  }
  return [...lines, line].map((one) => ' '.repeat(INDENT) + one);
}
