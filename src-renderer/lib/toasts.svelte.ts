/** How long a success toast is shown, or twice that if it has an action. A failure toast stays until it is closed. */
export const TOAST_MS = 6_000;
/** The limit on queued toasts. The oldest failure is dropped first, so the limit is far above what a user can cause. */
export const MAX_TOASTS = 1_000;

export interface Toast {
  id: number;
  kind: 'done' | 'failed' | 'notice';
  /** A notice replaces the previous notice with the same tag. */
  tag?: string;
  text: string;
  /** A follow-up action, such as Undo, Try again or Compare. Its `warning` is shown below the text. */
  action?: {
    label: string;
    run: () => void;
    warning?: string;
    /** For an undo, the id of the cluster that it changes. Ctrl+Z runs it only while that cluster is shown. */
    undoesIn?: string;
  };
}

export class Toasts {
  #list = $state.raw<readonly Toast[]>([]);
  #nextId = 1;
  readonly #timers = new Map<number, ReturnType<typeof setTimeout>>();

  /** The only toast that is shown: the newest result, or else the newest notice. */
  get current(): Toast | null {
    return this.#list.findLast(({ kind }) => kind !== 'notice') ?? this.#list.at(-1) ?? null;
  }

  /** Shows a success toast. */
  done(text: string, action?: Toast['action']): void {
    const id = this.#add('done', text, action);
    this.#timers.set(
      id,
      setTimeout(() => this.close(id), action === undefined ? TOAST_MS : 2 * TOAST_MS),
    );
  }

  /** Shows a failure toast. It replaces a toast with the same text. `Call` does this for a failed write. */
  failed(text: string, action?: Toast['action']): void {
    this.#add('failed', text, action);
  }

  /** Shows an event that the user may be away for. It stays until it is closed, and never hides a failure or an Undo. */
  notice(notice: Required<Pick<Toast, 'tag' | 'text' | 'action'>>): number {
    const id = this.#nextId++;
    const others = this.#list.filter(({ tag }) => tag !== notice.tag);
    this.#list = [...others, { ...notice, id, kind: 'notice' }];
    return id;
  }

  close(id: number): void {
    clearTimeout(this.#timers.get(id));
    this.#timers.delete(id);
    this.#list = this.#list.filter((toast) => toast.id !== id);
  }

  #add(kind: Toast['kind'], text: string, action: Toast['action']): number {
    const id = this.#nextId++;
    const toast: Toast = action === undefined ? { id, kind, text } : { id, kind, text, action };
    const kept = this.#list
      .filter((other) => other.kind !== 'done' && other.text !== text)
      .slice(-(MAX_TOASTS - 1));
    for (const shown of [...this.#timers.keys()]) this.close(shown);
    this.#list = [...kept, toast];
    return id;
  }
}
