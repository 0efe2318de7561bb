import type { AutoCompaction } from '#contract/storage/storage.ts';

export type AutoMode = 'off' | AutoCompaction['mode'];

const PATTERNS = { periodic: /^[1-9]\d{0,5}[smh]$/, revision: /^[1-9]\d{0,11}$/ } as const;

/** The auto-compaction form. `setting` is undefined while the input is invalid. */
export class AutoCompactionForm {
  mode = $state<AutoMode>('off');
  /** Each mode has its own field, so that switching modes loses no input. */
  periodic = $state('12h');
  revision = $state('10000');

  constructor(now: AutoCompaction | null) {
    if (now === null) return;
    this.mode = now.mode;
    this[now.mode] = now.retention;
  }

  readonly setting: AutoCompaction | null | undefined = $derived.by(() => {
    const { mode } = this;
    if (mode === 'off') return null;
    const retention = this[mode].trim();
    return PATTERNS[mode].test(retention) ? { mode, retention } : undefined;
  });
}

/** Returns the equivalent node flags. */
export function flagsOf(setting: AutoCompaction | null): string {
  const { mode, retention } = setting ?? { mode: 'periodic', retention: '0' };
  return `--auto-compaction-mode=${mode} --auto-compaction-retention=${retention}`;
}
