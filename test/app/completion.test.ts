/** Runs the completion scripts in the real shells. */
import { execFile } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runInProcess } from '#hosts/cli/testing/in-process.ts';
import { inFull } from '../support/full.ts';
import { has, programPath } from '../support/programs/find.ts';
import { appEnv, removeDir, tempDir } from '../support/tools.ts';
import { BIN } from './raftdeck.ts';

const dir = tempDir();
const dataDir = join(dir, 'data');
const oddDir = join(dir, 'odd names');
const ODD_NAMES = ['a prod east', 'db:2379', 'ops@eu', 'k=v', `it's "$(x)"!`, '生产 东'];

beforeAll(async () => {
  symlinkSync(BIN, join(dir, 'raftdeck'));
  await runInProcess(['clusters', 'create', 'dev', '--no-start', '--data-dir', dataDir]);
  const remote = ['--endpoints', '127.0.0.1:1', '--no-test', '--data-dir', dataDir];
  await runInProcess(['connections', 'add', 'prod $(eu)', ...remote]);
  for (const name of ODD_NAMES) {
    await runInProcess(['connections', 'add', name, ...remote.slice(0, -1), oddDir]);
  }
});
afterAll(() => removeDir(dir));

it.each([
  ['con', ['connections']],
  ['keys wa', ['watch']],
  ['keys get --dec', ['--decode']],
  ['keys get --decode ', ['yaml', 'json']],
  ['keys get --cluster ', ['dev', 'prod $(eu)']],
  ['keys get --cluster=p', ['--cluster=prod $(eu)']],
  ['--cluster d', ['dev']],
  ['clusters stop ', ['dev']],
  ['connections edit ', ['prod $(eu)']],
  ['nodes kill dev ', ['n1', 'n2', 'n3']],
  ['keys import ', []],
  ['exec --cluster dev -- ke', []],
])('completes "%s"', async (line, expected) => {
  const words = ['--data-dir', dataDir, ...line.split(' ')];
  const { stdout } = await runInProcess(['__complete', '--', ...words]);
  expect(stdout.split('\n').slice(0, -1)).toEqual(expected);
});

describe('the script completes a cluster name without running it', inFull, () => {
  const LINE = 'raftdeck keys list --cluster ';
  const SHELLS = {
    bash: `source <(raftdeck completion bash); COMP_LINE='${LINE}'; COMP_POINT=${LINE.length}
      _raftdeck raftdeck ''; eval "printf '%s\\n' \${COMPREPLY[*]}"`,
    zsh: `compdef() { :; }; compadd() { shift; print -l -- "$@"; }; source <(raftdeck completion zsh)
      words=(${LINE} ""); CURRENT=5; _raftdeck`,
    fish: `raftdeck completion fish | source; complete -C '${LINE}'`,
    powershell: `raftdeck completion powershell | Out-String | Invoke-Expression
      (TabExpansion2 '${LINE}' ${LINE.length}).CompletionMatches | % { Invoke-Expression "echo $($_.CompletionText)" }`,
  };
  for (const [shell, script] of Object.entries(SHELLS)) {
    const name = shell as 'zsh' | 'fish' | 'powershell';
    it.runIf(shell === 'bash' || has(name))(`in ${shell}`, async () => {
      const PATH = [dir, process.env.PATH].join(delimiter);
      const env = { ...appEnv(), PATH, HOME: dir, RAFTDECK_DATA_DIR: dataDir };
      const program = shell === 'bash' ? 'bash' : programPath(name);
      const { stdout } = await promisify(execFile)(program, ['-c', script], { env });
      expect(stdout).toBe('dev\nprod $(eu)\n');
    });
  }
});

// util-linux's `script` provides the terminal, without which bash does not complete.
it.runIf(process.platform === 'linux')(
  'completes quoted and split names in an interactive bash',
  inFull,
  async () => {
    const [east, port, ops, pair, odd, chinese] = ODD_NAMES;
    const cases = [
      [' "a prod e', east],
      [" 'a p", east],
      [' a\\ p', east],
      ['="a p', `--cluster=${east}`],
      [' db:', port],
      ['=db:2', `--cluster=${port}`],
      [' ops@e', ops],
      [' k=', pair],
      [' it', odd],
      [' "it', odd],
      [" 'it", odd],
      [' "生产 ', chinese],
    ];
    // Ctrl-A moves to the start of the completed line, so that `last` gets its words.
    const typed = cases.map(
      ([end]) => `raftdeck keys list --data-dir="${oddDir}" --cluster${end}\t\x01last \n`,
    );
    const setUp =
      'source <(raftdeck completion bash); last() { for word; do :; done; printf "%s\\n" "$word" >> words; }\n';
    const PATH = [dir, process.env.PATH].join(delimiter);
    const env = { ...appEnv(), PATH, HOME: dir, LC_ALL: 'C.UTF-8', TERM: 'xterm' };
    const running = promisify(execFile)('script', ['-qec', 'bash --norc -i', '/dev/null'], {
      env,
      cwd: dir,
    });
    running.child.stdin?.write(`${setUp}${typed.join('')}exit\n`);
    await running;
    const words = readFileSync(join(dir, 'words'), 'utf8').trimEnd().split('\n');
    expect(words).toEqual(cases.map(([, expected]) => expected));
  },
);
