/** Runs the built program on a terminal of 80 by 24 characters. All output arrives on stdout. */
import { spawn } from 'node:child_process';
import { appEnv } from '../support/cluster.ts';
import { BIN, follow, type Raftdeck } from './raftdeck.ts';

export const COLUMNS = 80;
export const ROWS = 24;

export function onTerminal(args: string[], variables: NodeJS.ProcessEnv): Raftdeck {
  const quoted = [process.execPath, BIN, ...args].map((word) => `'${word}'`).join(' ');
  const line = `stty cols ${COLUMNS} rows ${ROWS}; ${quoted}`;
  const env = { ...appEnv(), SHELL: '/bin/sh', ...variables };
  return follow(spawn('script', ['-qec', line, '/dev/null'], { env }));
}

/** Returns the rows that the output fills, without the progress lines that were erased. */
export function rowsOf(output: string): string[] {
  const lines = output.split('\r\n').map((line) => line.split('\r\x1b[K').at(-1) ?? '');
  return lines.flatMap((line) => line.match(new RegExp(`.{1,${COLUMNS}}`, 'g')) ?? ['']);
}
