/** Counts the faults and verdicts of runs, and describes them. */
import { judgeUnknowns } from './oracles/limits.ts';
import { INVARIANT_OF, type Rule, type Verdict } from './oracles/verdict.ts';
import type { Episode } from './schedule.ts';

const SIDES = ['below', 'beyond'] as const;
type Side = (typeof SIDES)[number];

/** A check that failed, or whose result is unknown. */
export interface Finding {
  rule: Rule;
  result: 'no' | 'unknown';
  detail: string;
  /** Absent for a check of the entire run. */
  episode?: Episode | undefined;
  notes: readonly string[];
}

export class Report {
  readonly findings: Finding[] = [];
  readonly faults = new Map<string, number>();
  readonly actions = new Map<string, number>();
  /** The number of faults in a small and in a large database. */
  readonly sizes = new Map([
    ['small', 0],
    ['large', 0],
  ]);
  /** The number of seeds in which the app ran below and beyond each threshold. */
  readonly thresholds = { below: new Map<string, number>(), beyond: new Map<string, number>() };
  readonly #passes = new Map<string, number>();

  get faultCount(): number {
    return sum(this.faults.values());
  }

  get violations(): Finding[] {
    return this.findings.filter(({ result }) => result === 'no');
  }

  /** Returns a violation for each rule that has too many unknown results. It applies to an entire run. */
  findUntested(): Finding[] {
    return [...new Set(this.findings.map(({ rule }) => rule))].flatMap((rule) => {
      const found = this.findings.filter((one) => one.rule === rule);
      const unknown = found.filter(({ result }) => result === 'unknown').length;
      const verdict = judgeUnknowns(unknown, found.length + this.countPasses(rule));
      return verdict.result === 'yes' ? [] : { rule, ...verdict, notes: [] };
    });
  }

  countPasses(rule: Rule): number {
    return this.#passes.get(rule) ?? 0;
  }

  countFault(name: string): void {
    increase(this.faults, name, 1);
  }

  /** Call it once, at the end of a seed. */
  countSides(isLarge: boolean, reported: Record<Side, ReadonlySet<string>>): void {
    increase(this.sizes, isLarge ? 'large' : 'small', this.faultCount);
    for (const side of SIDES)
      for (const name of reported[side]) increase(this.thresholds[side], name, 1);
  }

  countAction(name: string): void {
    increase(this.actions, name, 1);
  }

  record(rule: Rule, verdict: Verdict, episode?: Episode, notes: readonly string[] = []): void {
    if (verdict.result === 'yes') increase(this.#passes, rule, 1);
    else this.findings.push({ rule, ...verdict, episode, notes });
  }

  add(other: Report): void {
    this.findings.push(...other.findings);
    for (const [name, count] of other.faults) increase(this.faults, name, count);
    for (const [name, count] of other.actions) increase(this.actions, name, count);
    for (const [name, count] of other.sizes) increase(this.sizes, name, count);
    for (const side of SIDES) {
      for (const [name, count] of other.thresholds[side])
        increase(this.thresholds[side], name, count);
    }
    for (const [name, count] of other.#passes) increase(this.#passes, name, count);
  }

  describeBriefly(): string {
    const { faultCount, violations, findings } = this;
    const work = `${sum(this.actions.values())} actions, ${faultCount} faults`;
    const results = `${violations.length} violated, ${findings.length - violations.length} unknown`;
    return `${work}; checks: ${sum(this.#passes.values())} passed, ${results}`;
  }

  describe(): string {
    const rules = (Object.keys(INVARIANT_OF) as Rule[]).map((rule) => {
      const count = (result: Finding['result']) =>
        this.findings.filter((one) => one.rule === rule && one.result === result).length;
      const counts = `${this.countPasses(rule)} passed, ${count('no')} violated, ${count('unknown')} unknown`;
      return `  ${`${INVARIANT_OF[rule]}: ${rule}`.padEnd(36)}${counts}`;
    });
    const lists = [
      `  faults: ${listCounts(this.faults)}`,
      `  actions: ${listCounts(this.actions)}`,
      `  faults by database size: ${listCounts(this.sizes)}`,
      ...SIDES.map(
        (side) =>
          `  seeds ${side} a threshold: ${listCounts(this.thresholds[side]) || 'none reported'}`,
      ),
    ];
    return [this.describeBriefly(), ...rules, ...lists].join('\n');
  }
}

export function describeFinding({ rule, result, detail, episode, notes }: Finding): string {
  const where = episode ? ` in episode ${episode.id} (${episode.action}, ${episode.driver})` : '';
  const head = `${result === 'no' ? 'VIOLATED' : 'unknown'} ${INVARIANT_OF[rule]} (${rule})${where}`;
  const lines = result === 'no' ? notes.map((note) => `    ${note.replaceAll('\n', ' ')}`) : [];
  return [`${head}: ${detail}`, ...lines].join('\n');
}

function increase(counts: Map<string, number>, name: string, amount: number): void {
  counts.set(name, (counts.get(name) ?? 0) + amount);
}

function sum(counts: Iterable<number>): number {
  return [...counts].reduce((total, count) => total + count, 0);
}

function listCounts(counts: ReadonlyMap<string, number>): string {
  return [...counts]
    .sort()
    .map(([name, count]) => `${name} ${count}`)
    .join(', ');
}
