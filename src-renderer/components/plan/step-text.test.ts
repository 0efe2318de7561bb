import { expect, it } from 'vitest';
import { formsOf } from '#base/message.ts';
import { deploymentMessage } from '#messages/deployments.ts';
import { planMessage } from '#messages/plan.ts';
import { startupStep } from '#messages/startup-steps.ts';
import { splitCondition, textParts } from './step-text.ts';

const codeIn = (text: string): string[] =>
  textParts(text).flatMap((part) => (part.isCode ? [part.text] : []));

const PARAMS: Record<string, string> = {
  args: 'storage defragment --node etcd-1',
  command: 'raftdeck members add --deployment k3s',
  flags: '--cluster-reset',
  program: 'k3s',
  unit: 'rke2-server',
};
const fill = (text = ''): string => text.replace(/\{(\w+)\}/g, (_, name) => PARAMS[name] ?? '1');
const STEPS = [planMessage, deploymentMessage, startupStep]
  .flatMap(({ templates }) => Object.entries(templates))
  .map(([id, { en, zh }]) => ({ id, en: fill(formsOf(en).at(-1)), zh: fill(formsOf(zh).at(-1)) }));

it.each([
  ['If so, raftdeck doctor --log FILE names the cause.', ['raftdeck doctor --log FILE']],
  ['Add it with raftdeck members add, giving its --name.', ['raftdeck members add', '--name']],
  [
    'Set --initial-cluster=a=http://a:1,b=http://b:1.',
    ['--initial-cluster=a=http://a:1,b=http://b:1'],
  ],
  [
    'Run raftdeck members remove 8e9e05c52164694d with it.',
    ['raftdeck members remove 8e9e05c52164694d'],
  ],
  [
    '请设置 --snapshot-count=1，并运行 systemctl stop etcd。',
    ['--snapshot-count=1', 'systemctl stop etcd'],
  ],
  ['Start etcd-2 and a--b on a k3s server, as https://etcd.io/?a=b describes.', []],
])('finds the code in "%s"', (text, code) => {
  expect(codeIn(text)).toEqual(code);
});

it('keeps the text of every step, and leaves no flag or Raftdeck command in its prose', () => {
  for (const text of STEPS.flatMap(({ en, zh }) => [en, zh])) {
    const parts = textParts(text);
    expect(parts.map((part) => part.text).join('')).toBe(text);
    for (const part of parts.filter(({ isCode }) => !isCode)) {
      expect(part.text).not.toMatch(/--|raftdeck /);
    }
  }
});

// In Chinese, a command ends where the Latin letters end, so a command that the list lacks shows there.
it('sets every command as code up to its last word', () => {
  const command = /\b(?:raftdeck|\w+ctl|etcdutl|kubeadm|helm|openssl) [a-z-][ -~]*[!-~]/g;
  for (const { id, en, zh } of STEPS) {
    const commands = zh.match(command) ?? [];
    expect(codeIn(zh), id).toEqual(expect.arrayContaining(commands));
    const shared = commands.filter((one) => en.includes(one));
    expect(codeIn(en), id).toEqual(expect.arrayContaining(shared));
  }
});

it('splits off a condition in both languages or in neither', () => {
  for (const { id, en, zh } of STEPS) {
    expect(splitCondition(zh).condition === '', id).toBe(splitCondition(en).condition === '');
  }
  expect(splitCondition('Only if 10.0.0.1:2379 is lost: stop it. Note: wait.')).toEqual({
    condition: 'Only if 10.0.0.1:2379 is lost: ',
    instruction: 'stop it. Note: wait.',
  });
  expect(splitCondition('Only if it fails, replace it. Note: wait.').condition).toBe('');
});
