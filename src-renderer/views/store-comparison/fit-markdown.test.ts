import { expect, it } from 'vitest';
import type { ComparisonRow, ComparisonTopic } from '#contract/store-comparison/topics.ts';
import type { Language } from '#lib/format.ts';
import { fill } from '#lib/i18n/catalogue.ts';
import type { Answers } from './fit.ts';
import { fitMarkdown } from './fit-markdown.ts';
import { fitMessages } from './fit-messages.ts';

const text = (en: string) => ({ en, zh: `中文 ${en}` });
const claim = (en: string) => ({
  ...text(en),
  verdict: { ...text('-'), mark: 'none' as const },
  sources: [{ title: 'Guide', url: 'https://etcd.io/', section: 'A' }],
});
const result = (en: string, version: string) => ({ ...text(en), version, date: '2026-01-02' });
const row: ComparisonRow = {
  id: 'missed',
  label: text('Missed?'),
  etcd: claim('Use ?cas=<index>.'),
  zookeeper: claim('Yes.'),
  consul: claim('Yes.'),
  test: {
    title: text('Events'),
    method: text(''),
    etcd: result('a|b', '3.7'),
    zookeeper: result('c', '3.8'),
    consul: result('d', '1.7'),
  },
};

function markdown(answers: Answers, language: Language = 'en'): string {
  return fitMarkdown(answers, [{ topic: {} as ComparisonTopic, row, key: 'watch/missed' }], {
    language,
    text: (key, params) => fill(fitMessages[language][key], params),
    testedTitle: 'Tested',
  });
}

const EVERY_CHANGE: Answers = { needs: 'needs.no', job: 'job.state', changes: 'changes.yes' };

it('gives the recommendation, its sources, the choices and the recorded tests', () => {
  expect(markdown(EVERY_CHANGE).split('\n')).toEqual(
    expect.arrayContaining([
      '# Recommendation: etcd',
      '- **Watches miss no changes until compaction**: Use ?cas=\\<index\\>. ([Guide](<https://etcd.io/>))',
      '2. What is your use case? **Configuration, locks, elections**',
      '|  | etcd 3.7 (2026-01-02) | ZooKeeper 3.8 (2026-01-02) | Consul 1.7 (2026-01-02) |',
      '| Events | a\\|b | c | d |',
    ]),
  );
});

it('marks a result as preliminary while questions remain', () => {
  expect(markdown({ needs: 'needs.no', job: 'job.state' })).toMatch(/^# Best match so far: etcd/);
});

it('omits the choices that an earlier one made irrelevant', () => {
  expect(markdown({ ...EVERY_CHANGE, needs: 'needs.yes' })).not.toContain('use case');
});

it('follows the language', () => {
  expect(markdown(EVERY_CHANGE, 'zh')).toMatch(/^# 推荐：etcd\n\n.*中文 Use/);
});

it('mentions the BSL only when it recommends Consul', () => {
  const services: Answers = { needs: 'needs.no', job: 'job.services' };
  expect(markdown(services)).toContain('Licence: BSL');
  expect(markdown({ ...services, resale: 'resale.yes' })).not.toContain('BSL');
});
