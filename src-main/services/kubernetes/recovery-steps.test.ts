import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { listSteps } from '#common/kubernetes/manifest-notes.ts';
import { pipelineFor } from '#common/shell/command.ts';
import { RecoverySteps } from './recovery-steps.ts';

const commandsOf = (steps: RecoverySteps): string[][] =>
  steps.report().steps?.flatMap(({ commands }) => commands) ?? [];

it('gives every volume one command of its own', () => {
  const steps = new RecoverySteps();
  for (const name of ['a', 'b', 'a']) steps.bindVolume(name, { namespace: 'shop', name });
  expect(commandsOf(steps).map((words) => words[2])).toEqual(['pv/a', 'pv/b']);
});

it.each(['data-db-0', '2024', '1e3', '0x10', 'no', 'null', '2024-01-01'])(
  'frees only a volume that the claim %s has released',
  (name) => {
    const steps = new RecoverySteps();
    steps.bindVolume('disk', { namespace: 'shop', name });
    expect(parse(commandsOf(steps)[0]?.at(-1) ?? '', { version: '1.1' })).toEqual([
      { op: 'test', path: '/status/phase', value: 'Released' },
      { op: 'test', path: '/spec/claimRef/namespace', value: 'shop' },
      { op: 'test', path: '/spec/claimRef/name', value: name },
      { op: 'remove', path: '/spec/claimRef/uid' },
    ]);
  },
);

it.each(['bash', 'gitbash', 'zsh', 'fish', 'powershell', 'cmd'] as const)(
  'has only commands that %s can express',
  (shell) => {
    const steps = new RecoverySteps();
    steps.waitForNamespace('shop');
    steps.waitForDefinition('widgets.example.com');
    steps.bindVolume('disk', { namespace: 'shop', name: '2024' });
    const metadata = { namespace: '2024', annotations: { role: "arn:aws:iam::1:role/it's" } };
    steps.restoreAccount({ metadata, imagePullSecrets: [{ name: 'registry' }] }, '1-a');
    const report = {
      objects: 1,
      revision: 1,
      isBeforeDeletion: false,
      isComplete: true,
      notes: [],
    };
    const lines = listSteps({ ...report, ...steps.report() }, 'my files/shop.yaml')
      .flatMap(({ pipelines }) => pipelines)
      .map((pipeline) => pipelineFor(shell, pipeline));
    expect(lines).toEqual(Array(9).fill(expect.stringContaining('kubectl ')));
  },
);

it('passes no stored text as a flag, a selector or YAML', () => {
  const steps = new RecoverySteps();
  steps.waitForDefinition('--all');
  steps.waitForNamespace('a,status.phase=Active');
  steps.bindVolume('disk', { namespace: 'shop', name: 'a}, {op: remove' });
  steps.restoreAccount({ metadata: { namespace: '{{.}}' }, secrets: [] }, 'a');
  steps.restoreAccount({ metadata: { namespace: 'shop' }, secrets: [] }, '`}}');
  expect(steps.report()).toEqual({});
});
