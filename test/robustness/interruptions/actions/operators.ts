/** Lists, resumes and undoes operations through the contract or the command line, and reports both in one form. */
import type { BulkProgress } from '#contract/keys/bulk.ts';
import type { KeyOperation } from '#contract/keys/operations.ts';
import type { Claim } from '../oracles/writes.ts';
import type { Scene } from '../scene.ts';
import type { Streamed } from '../system/session.ts';

/** What the app reported at the end of a change, a resume or an undo. */
export interface Outcome {
  /** Null if it gave no final count, as when it was killed. */
  claim: Claim | null;
  isDone: boolean;
  /** It also claims to have skipped nothing, and reports no count as unverified. */
  isComplete: boolean;
  error: string | null;
}

export interface Listed
  extends Pick<KeyOperation, 'id' | 'undoes' | 'isRunning' | 'canResume' | 'error'> {
  claim: Claim;
  canUndo: boolean;
}

export interface Operator {
  /** Returns null if the list could not be read. */
  list(): Promise<Listed[] | null>;
  resume(id: string): Promise<Outcome>;
  undo(id: string): Promise<Outcome>;
}

type Figures = Partial<
  Pick<BulkProgress, 'changed' | 'uncertain' | 'unverified' | 'ended' | 'canUndo'>
>;

export function toFailure(error: { message: string } | null): Outcome {
  const claim = { changed: 0, uncertain: 0 };
  return { claim, isDone: false, isComplete: false, error: error?.message ?? 'no result' };
}

export function toOutcome({ items, error }: Streamed<BulkProgress>): Outcome {
  const last = items.at(-1);
  const isDone = last?.ended === 'done';
  return {
    claim: last?.ended ? toClaim(last, 1) : null,
    isDone,
    isComplete:
      isDone && error === null && last.conflicts + last.leaseEnded === 0 && !last.unverified,
    error: error?.message ?? (isDone ? null : `it ended as ${last?.ended}`),
  };
}

/** The command line counts keys, and a moved key takes two writes. */
export async function runBulkCommand(
  scene: Scene,
  writesPerKey: number,
  ...args: string[]
): Promise<Outcome> {
  const { command, error } = await scene.runCommand('keys', ...args);
  const figures = command.parseLines<Figures>().find(({ ended }) => ended !== undefined);
  return {
    // A command that has lost the app may admit that it knows no bound.
    claim:
      figures === undefined || figures.uncertain === null
        ? null
        : { ...toClaim(figures, writesPerKey), isCutOff: figures.ended === null },
    isDone: error === null || figures?.ended === 'done',
    isComplete: error === null && !figures?.unverified,
    error,
  };
}

export function createOperator(scene: Scene, writesPerKey: number): Operator {
  if (scene.episode.driver === 'contract') {
    return {
      list: () => listThroughContract(scene),
      resume: async (id) => toOutcome(await scene.collect('keys.resume', { id })),
      undo: async (id) => toOutcome(await scene.collect('keys.bulkUndo', { id })),
    };
  }
  return {
    async list() {
      // The running app has the same list, and costs no process.
      if (scene.episode.driver === 'command') return listThroughContract(scene);
      const { command, error } = await scene.runCommand('keys', 'operations');
      if (error !== null) return null;
      const rows = command.parseLines<Omit<Listed, 'claim'> & Figures>();
      return rows.map((row) => ({ ...row, claim: toClaim(row, writesPerKey) }));
    },
    resume: (id) => runBulkCommand(scene, writesPerKey, 'resume', id),
    undo: (id) => runBulkCommand(scene, writesPerKey, 'undo', id),
  };
}

export async function listThroughContract(scene: Scene): Promise<Listed[] | null> {
  const { items } = await scene.collect('keys.operations', {}, () => true);
  const toListed = ({ progress, ...rest }: KeyOperation): Listed => {
    return { ...rest, claim: toClaim(progress, 1), canUndo: progress.canUndo };
  };
  return items[0]?.map(toListed) ?? null;
}

function toClaim(
  { changed = 0, uncertain = 0, unverified = 0 }: Figures,
  writesPerKey: number,
): Claim {
  return {
    changed: changed * writesPerKey,
    uncertain: uncertain * writesPerKey,
    unverified: unverified * writesPerKey,
  };
}
