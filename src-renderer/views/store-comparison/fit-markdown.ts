/** Writes the result of “Which one fits me?” as Markdown, for a design document or a ticket. */
import type { Language } from '#lib/format.ts';
import {
  type Advice,
  type Answers,
  advise,
  REASONS,
  type Reason,
  relevantQuestions,
} from './fit.ts';
import type { fitMessages } from './fit-messages.ts';
import { SYSTEM_NAMES, SYSTEMS, type TopicRow } from './topics-model.svelte.ts';

export interface Wording {
  language: Language;
  text(key: keyof typeof fitMessages.en, params?: Record<string, string | number>): string;
  /** The heading of the recorded tests. */
  testedTitle: string;
}

const escaped = (text: string): string => text.replace(/[\\`*_[\]<>|]/g, '\\$&');

/** Returns an empty string until there is a recommendation. */
export function fitMarkdown(answers: Answers, rows: readonly TopicRow[], wording: Wording): string {
  const advice = advise(answers);
  if (advice === null) return '';
  const { language, text } = wording;
  const colon = language === 'zh' ? '：' : ': ';
  const questions = relevantQuestions(answers);
  const choices = questions.flatMap((question, i) => {
    const option = answers[question];
    return option
      ? [`${i + 1}. ${text(`question.${question}`)} **${text(`option.${option}`)}**`]
      : [];
  });
  const title = text(choices.length === questions.length ? 'ui.answer' : 'ui.soFar');
  const reasonLine = (reason: Reason) =>
    `- **${text(`why.${reason}`)}**${colon}${evidence(reason, advice, rows, language)}`;
  const { runnerUp, change } = advice;
  const changeTo =
    change &&
    text('ui.changeTo', {
      n: questions.indexOf(change.question) + 1,
      option: text(`option.${change.option}`),
      pick: text(`pick.${change.pick}`),
    });
  const blocks = [
    `# ${title}${colon}${text(`pick.${advice.pick}`)}`,
    advice.reasons.map(reasonLine).join('\n'),
    advice.pick === 'consul' && text('ui.licence') + colon + text('ui.bsl'),
    runnerUp && text('ui.runnerUp') + colon + text(`pick.${runnerUp}`),
    changeTo && text('ui.change') + colon + changeTo,
    `## ${text('ui.choices')}`,
    choices.join('\n'),
    testedTable(rows, wording),
  ];
  return `${blocks.filter(Boolean).join('\n\n')}\n`;
}

/** Returns the claim behind a reason, with links to its sources. */
function evidence(
  reason: Reason,
  { pick }: Advice,
  rows: readonly TopicRow[],
  language: Language,
): string {
  const row = rows.find(({ key }) => key === REASONS[reason])?.row;
  if (row === undefined) return '';
  const system = SYSTEMS.find((one) => one === pick);
  // If no store is recommended, etcd stands for the three.
  const claim = row[system ?? 'etcd'];
  const links = new Set(claim.sources.map(({ title, url }) => `[${escaped(title)}](<${url}>)`));
  const subject = system === undefined ? `${row.label[language]} (etcd) – ` : '';
  return `${escaped(subject + claim[language])} (${[...links].join(', ')})`;
}

function testedTable(rows: readonly TopicRow[], { language, testedTitle }: Wording): string {
  const tests = rows.flatMap(({ row }) => row.test ?? []);
  const [first] = tests;
  if (first === undefined) return '';
  const lines = [
    [
      '',
      ...SYSTEMS.map((one) => `${SYSTEM_NAMES[one]} ${first[one].version} (${first[one].date})`),
    ],
    ['---', ...SYSTEMS.map(() => '---')],
    ...tests.map((test) =>
      [test.title, ...SYSTEMS.map((one) => test[one])].map((cell) => escaped(cell[language])),
    ),
  ];
  return [`## ${testedTitle}`, '', ...lines.map((cells) => `| ${cells.join(' | ')} |`)].join('\n');
}
