import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { runScript } from './testing/scenario.ts';
import { formatScript, parseScript } from './testing/script.ts';

/** UPDATE_SCENARIOS=1 writes the current output into the scenario files. Review the diff before accepting it. */
const isUpdate = process.env.UPDATE_SCENARIOS === '1';
const dir = join(import.meta.dirname, 'scenarios');

describe('scenarios of the Raft core', () => {
  for (const name of readdirSync(dir)
    .filter((one) => one.endsWith('.txt'))
    .sort()) {
    it(name.replace(/\.txt$/, '').replaceAll('-', ' '), () => {
      const path = join(dir, name);
      const text = readFileSync(path, 'utf8');
      const script = parseScript(text);
      const now = formatScript(script, runScript(script));
      if (isUpdate) writeFileSync(path, now);
      else expect(now).toBe(text);
    });
  }

  it('report the line and command of an error', () => {
    const run = (text: string) => () => runScript(parseScript(text));
    expect(run('cluster\n\nfly 1\n')).toThrow('line 3, fly 1: there is no such command');
    expect(run('cluster\n\ndeliver 1>2\n')).toThrow(
      'line 3, deliver 1>2: no such message is in flight',
    );
    expect(run('campaign 9\n')).toThrow('line 1, campaign 9: no node 9');
  });

  it('round-trip their text, and differ from it if the expected output is wrong', () => {
    const text = '# a comment\ncluster voters=1\n----\nwrong\n\n';
    const script = parseScript(text);
    expect(script.steps[0]?.expected).toEqual(['wrong']);
    expect(
      formatScript(
        script,
        script.steps.map(({ expected }) => expected),
      ),
    ).toBe(text);
    expect(formatScript(script, runScript(script))).not.toBe(text);
  });
});
