/** Holds the texts of the plans, in both languages, to the effects on which the walk relies. */
import { describe, expect, test } from 'vitest';
import { formsOf } from '#base/message.ts';
import { deploymentMessage } from '#messages/deployments.ts';
import { planMessage } from '#messages/plan.ts';
import { startupReason } from '#messages/startup-reasons.ts';
import { startupStep } from '#messages/startup-steps.ts';
import { ADVICE } from '../testing/advice.ts';
import { EFFECTS } from '../testing/effects.ts';
import { findDisagreements, type Language } from '../testing/instructions.ts';

const NO_SENTENCE =
  /^plan\.(sentences|warned|(alsoLoses|loses|interrupts)\..*)$|^startupReason\.title\./;
const SENTENCES = new Map(
  [deploymentMessage, planMessage, startupStep, startupReason]
    .flatMap(({ templates }) => Object.entries(templates))
    .filter(([id]) => !NO_SENTENCE.test(id)),
);

test('lists each sentence once, in testing/effects.ts or in testing/advice.ts', () => {
  expect([...Object.keys(EFFECTS), ...ADVICE].sort()).toEqual([...SENTENCES.keys()].sort());
});

describe.each<Language>(['en', 'zh'])('the texts in %s', (language) => {
  test('agree with their declared effects', () => {
    const disagreements = [...SENTENCES].flatMap(([id, templates]) =>
      formsOf(templates[language])
        .flatMap((text) => findDisagreements(text, language, EFFECTS[id] ?? {}))
        .map((disagreement) => `${id} ${disagreement}`),
    );
    expect(disagreements).toEqual([]);
  });
});

test.each<[string, Language, string]>([
  ['deployment.rancher.clear', 'en', 'Delete /var/lib/rancher/k3s/server/db. Keep the token.'],
  ['deployment.rancher.clear', 'zh', '删除 /var/lib/rancher/k3s/server/db。保留该目录。'],
  ['deployment.etcd.clear', 'en', 'Move the folder member out, and empty any --wal-dir.'],
  ['deployment.etcd.copy', 'en', 'Check their data folders.'],
  ['deployment.etcd.join', 'en', 'Store the settings, and remove the data folder.'],
  ['deployment.service.stop', 'en', 'On the host, run systemctl restart etcd.'],
  ['deployment.service.start', 'zh', '在主机上运行 systemctl stop etcd。'],
  ['plan.save-history', 'en', 'Do not save a snapshot.'],
  ['plan.defragment', 'zh', '压缩历史，并逐个整理成员的碎片。'],
  ['plan.read-log', 'en', 'Read the log, and then wipe it.'],
  ['plan.start-member', 'en', 'Start it with --force-new-cluster.'],
])('rejects another meaning of %s in %s: %s', (id, language, text) => {
  expect(findDisagreements(text, language, EFFECTS[id] ?? {})).not.toEqual([]);
});
