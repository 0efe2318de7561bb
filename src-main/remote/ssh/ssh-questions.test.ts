// @module-tag integration
import { execFile } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { installAskpass } from './askpass.ts';
import { SshQuestions } from './ssh-questions.ts';

const PASSWORD = "ada@bastion's password:";
const run = promisify(execFile);

/** The user replies to the nth prompt with "reply n". */
function setup(keepsPasswords: boolean) {
  const questions = new SshQuestions(keepsPasswords);
  onTestFinished(() => questions.dispose());
  const shown = new Map<string, string>();
  questions.follow((open) => {
    for (const { id, text } of open.filter((question) => !shown.has(question.id))) {
      shown.set(id, text);
      questions.answer(id, `reply ${shown.size}`);
    }
  });
  const login = (host = 'bastion'): NodeJS.ProcessEnv => questions.relay(host)?.env ?? {};
  return { questions, shown, login };
}

async function prompt(env: NodeJS.ProcessEnv, text: string): Promise<string> {
  return (await run(env.SSH_ASKPASS ?? '', [`${text} `], { env })).stdout.trim();
}

test('reuses a password for the same host until it is rejected', async () => {
  const { questions, login } = setup(true);
  expect(await prompt(login(), PASSWORD)).toBe('reply 1');
  expect(questions.needsUser('bastion')).toBe(false);
  const second = login();
  expect(await prompt(second, PASSWORD)).toBe('reply 1');
  expect(await prompt(second, PASSWORD)).toBe('reply 2');
  expect(await prompt(login('other'), PASSWORD)).toBe('reply 3');
  questions.forgetPasswords('bastion');
  expect(questions.needsUser('bastion')).toBe(true);
  expect(await prompt(login(), PASSWORD)).toBe('reply 4');
});

test.each([
  ['a one-time code', true, '(ada@bastion) One-time password:'],
  ['a password if connections share their session', false, PASSWORD],
])('does not reuse %s', async (_, keepsPasswords, text) => {
  const { questions, login } = setup(keepsPasswords);
  await prompt(login(), text);
  expect(questions.needsUser('bastion')).toBe(true);
  expect(await prompt(login(), text)).toBe('reply 2');
});

test('gives no password for an ssh process that has exited', async () => {
  const { questions, login } = setup(true);
  await prompt(login(), PASSWORD);
  const relay = questions.relay('bastion');
  relay?.dispose();
  await expect(prompt(relay?.env ?? {}, PASSWORD)).rejects.toMatchObject({ code: 1 });
});

test('relays a prompt of several lines through an ASCII command line for Windows', async () => {
  const { shown, login } = setup(true);
  const relayed = login();
  const folder = join(dirname(relayed.SSH_ASKPASS ?? ''), '张伟 é');
  mkdirSync(folder);
  const env = { ...relayed, ...installAskpass(folder, 'win32') };
  expect(env.SSH_ASKPASS).toMatch(/^[ -~]+$/);
  const [, program = '', args = ''] = /^"([^/\\]+)" (.+)$/.exec(env.SSH_ASKPASS ?? '') ?? [];
  const text = '-- The key of "R&D" is 100% new.\nContinue (yes/no)?';
  expect((await run(program, [...args.split(' '), text], { env })).stdout).toBe('reply 1\n');
  expect([...shown.values()]).toEqual([text]);
});
