/** The rows of `--incident`: the questions of an operator who opens the app after the event. */
import { Cells } from '../report/cells.ts';
import type { PageTable } from '../report/publish.ts';
import { type Results, withUnit } from '../report/table.ts';
import type { Measurement } from '../workloads.ts';

export type WindowQuestionId =
  'setting' | 'restore' | 'script' | 'twice' | 'three' | 'writer' | 'time-left';
export type CommandQuestionId = `command-${'setting' | 'three' | 'folder' | 'deletions'}`;

export interface Question {
  id: WindowQuestionId | CommandQuestionId;
  title: string;
}

export const QUESTIONS: readonly Question[] = [
  { id: 'setting', title: 'Which setting changed?' },
  { id: 'twice', title: 'Revert a setting that was written twice' },
  { id: 'three', title: 'Revert three overwritten configurations' },
  { id: 'restore', title: 'Bring back a deleted folder' },
  { id: 'script', title: 'Bring back 500 keys that were deleted one by one' },
  { id: 'command-setting', title: 'In a shell: which setting changed?' },
  { id: 'command-three', title: 'In a shell: revert three overwritten configurations' },
  { id: 'command-folder', title: 'In a shell: bring back a deleted folder' },
  { id: 'command-deletions', title: 'In a shell: bring back the 500 keys' },
  { id: 'writer', title: 'Who is filling the database?' },
  { id: 'time-left', title: 'How long is left?' },
];

/** Each figure with its heading and unit. */
export const FIGURES = {
  steps: ['clicks', ''],
  seconds: ['time', 's'],
  transferred: ['share of the database transferred', '%'],
  slowestWrite: ['slowest write', 'ms'],
  failedWrites: ['failed writes', ''],
} as const;

export type Figure = keyof typeof FIGURES;
export const FIGURE_NAMES = Object.keys(FIGURES) as Figure[];

export function measurementOf({ id, title }: Question, figure: Figure): Measurement {
  const [heading, unit] = FIGURES[figure];
  return { id: `${id}-${figure}`, title: `${title} (${heading})`, unit };
}

/** Every figure is a limit that must hold each time, so a cell has the worst round. */
export function tabulateIncident(results: Results): PageTable {
  const rows = QUESTIONS.map((question) => [
    question.title,
    ...FIGURE_NAMES.map((figure) => {
      const { id, unit } = measurementOf(question, figure);
      return new Cells(results, id).format('raftdeck', (values) =>
        unit === '' ? String(Math.max(...values)) : withUnit(Math.max(...values), unit),
      );
    }),
  ]);
  const head = ['question', ...FIGURE_NAMES.map((figure) => FIGURES[figure][0])];
  return { name: 'incident', head, rows };
}
