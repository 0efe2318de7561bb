/** Reads the terminal sessions that the documents show, so that tests can run them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface ExampleStep {
  /** The arguments after `raftdeck`, as they are typed. */
  command: string;
  /** The lines of output that the document shows. It may omit others, and an ellipsis splits a line. */
  shown: string[];
}

/** Returns the `$ raftdeck …` commands of the section whose heading starts with `heading`. */
export function readExample(document: string, heading: string): ExampleStep[] {
  const text = readFileSync(join(import.meta.dirname, '../..', document), 'utf8');
  const sections = text.replaceAll('\r\n', '\n').split(/^## /m);
  const section = sections.find((one) => one.startsWith(heading)) ?? '';
  const steps = section.matchAll(/^ +\$ (?:bin\/)?raftdeck (.+)\n((?: {4,}[^$\s].*\n)*)/gm);
  return [...steps].map(([, command = '', output = '']) => ({
    command,
    shown: output.split(/[\n…]/).flatMap((line) => line.trim() || []),
  }));
}
