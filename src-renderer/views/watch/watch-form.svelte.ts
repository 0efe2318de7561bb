import { compareBytes, displayBytes, typedBytes } from '#lib/bytes.ts';
import { parseInteger } from '#lib/text/whole-number.ts';
import { prefixInput, type Scope, typedPrefix, type WatchTarget } from './watch-target.ts';

export type From = 'now' | 'revision';
export type Kinds = 'both' | 'put' | 'delete';
export type FormProblem = 'keyEmpty' | 'rangeEmpty' | 'revision';

/** The form that opens a watch. */
export class WatchForm {
  scope = $state<Scope>('prefix');
  key = $state('');
  /** The exclusive end of a range. */
  end = $state('');
  from = $state<From>('now');
  revision = $state('');
  kinds = $state<Kinds>('both');
  /** Validation errors appear only after the first submit. */
  tried = $state(false);

  readonly keyBytes = $derived((this.scope === 'prefix' ? typedPrefix : typedBytes)(this.key));
  readonly endBytes = $derived(typedBytes(this.scope === 'range' ? this.end : ''));
  readonly problem = $derived.by((): FormProblem | null => {
    const { keyBytes, endBytes } = this;
    if (this.scope === 'key' && keyBytes.length === 0) return 'keyEmpty';
    if (endBytes.length > 0 && compareBytes(keyBytes, endBytes) >= 0) return 'rangeEmpty';
    if (this.from === 'revision' && !(this.startRevision >= 1)) return 'revision';
    return null;
  });

  /** NaN for invalid input. */
  get startRevision(): number {
    const revision = parseInteger(this.revision);
    return Number.isSafeInteger(revision) ? revision : Number.NaN;
  }

  /** Returns the watch target, or null if the form is invalid (see `problem`). */
  submit(): WatchTarget | null {
    this.tried = true;
    if (this.problem !== null) return null;
    this.tried = false;
    return {
      scope: this.scope,
      key: this.keyBytes,
      rangeEnd: this.endBytes,
      startRevision: this.from === 'now' ? 0 : this.startRevision,
      only: this.kinds === 'both' ? null : this.kinds,
    };
  }

  /** Fills in the form with a target that another view requested. */
  show(key: Uint8Array, scope: Scope): void {
    this.scope = scope;
    this.key = scope === 'prefix' ? prefixInput(key) : displayBytes(key);
    this.end = '';
    this.from = 'now';
    this.kinds = 'both';
  }
}
