import { typedBytes } from '#lib/bytes.ts';
import { typedPrefix } from '../watch-target.ts';
import { MAX_THRESHOLD, MAX_WINDOW_SECONDS, type NoticeRule } from './notice-rules.svelte.ts';

export type RuleProblem = 'key' | 'threshold' | 'seconds';

/** The form that creates a notification rule. */
export class RuleForm {
  scope = $state<'prefix' | 'key'>('prefix');
  prefix = $state('');
  type = $state<NoticeRule['type']>('any');
  threshold = $state('1');
  seconds = $state('10');
  tried = $state(false);

  readonly problem = $derived.by((): RuleProblem | null => {
    if (this.scope === 'key' && this.prefix === '') return 'key';
    if (!isWithin(this.threshold, MAX_THRESHOLD)) return 'threshold';
    // A threshold of 1 needs no time window.
    if (this.threshold.trim() !== '1' && !isWithin(this.seconds, MAX_WINDOW_SECONDS)) {
      return 'seconds';
    }
    return null;
  });

  submit(): NoticeRule | null {
    this.tried = true;
    if (this.problem !== null) return null;
    this.tried = false;
    const threshold = Number(this.threshold);
    return {
      ...(this.scope === 'key'
        ? { prefix: typedBytes(this.prefix), isKey: true }
        : { prefix: typedPrefix(this.prefix) }),
      type: this.type,
      threshold,
      seconds: threshold === 1 ? 1 : Number(this.seconds),
    };
  }
}

function isWithin(text: string, max: number): boolean {
  return /^\d{1,9}$/.test(text.trim()) && Number(text) >= 1 && Number(text) <= max;
}
