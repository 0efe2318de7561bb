import { displayShort, displayText } from './bytes.ts';

/** How long a success toast is shown, or twice that if it has an action. A failure toast stays until it is closed. */
export const TOAST_MS = 6_000;
/** The limit on queued toasts. The oldest failure is dropped first, so the limit is far above what a user can cause. */
export const MAX_TOASTS = 1_000;
/** A toast shortens a longer key. */
export const MAX_KEY_CHARS = 80;

/** What a failure is about. */
export interface FailureOrigin {
  /**
   * Defaults to the cluster that is shown, so set it if the failure can arrive later. Null if the text names the cluster
   * itself, or concerns none.
   */
  clusterId?: string | null | undefined;
  key?: Uint8Array | undefined;
}

interface ToastAction {
  label: string;
  run: () => void;
  warning?: string;
  /** For an undo, the id of the cluster that it changes. Ctrl+Z runs it only while that cluster is shown. */
  undoesIn?: string;
}

export interface Toast {
  id: number;
  kind: 'done' | 'failed' | 'notice';
  /** A notice replaces the previous notice with the same tag. */
  tag?: string;
  text: string;
  /** A failure outlasts a switch to another key or cluster, so their names are shown before its text. */
  about?: { cluster: string; key: string | undefined } | undefined;
  /** A follow-up action, such as Undo, Try again or Compare. Its `warning` is shown before its button. */
  action?: ToastAction | undefined;
}

/** Returns the cluster with this id or, without an id, the one that is shown. */
type ClusterLookup = (clusterId: string | undefined) => { name: string } | null;

export class Toasts {
  #list = $state.raw<readonly Toast[]>([]);
  #nextId = 1;
  readonly #timers = new Map<number, ReturnType<typeof setTimeout>>();
  readonly #clusterOf: ClusterLookup;

  constructor(clusterOf: ClusterLookup = () => null) {
    this.#clusterOf = clusterOf;
  }

  /** The only toast that is shown: the newest result, or else the newest notice. */
  get current(): Toast | null {
    return this.#list.findLast(({ kind }) => kind !== 'notice') ?? this.#list.at(-1) ?? null;
  }

  /** Shows a success toast. */
  done(text: string, action?: Toast['action']): void {
    const id = this.#add({ kind: 'done', text, action });
    this.#timers.set(
      id,
      setTimeout(() => this.close(id), action === undefined ? TOAST_MS : 2 * TOAST_MS),
    );
  }

  /** Shows a failure toast. It replaces a toast with the same text and origin. `Call` does this for a failed write. */
  failed(text: string, action?: Toast['action'], { clusterId, key }: FailureOrigin = {}): void {
    const cluster = clusterId === null ? null : this.#clusterOf(clusterId);
    const about = cluster
      ? { cluster: displayText(cluster.name), key: key && displayShort(key, MAX_KEY_CHARS) }
      : undefined;
    this.#add({ kind: 'failed', text, about, action });
  }

  /** Shows an event that the user may be away for. It stays until it is closed, and never hides a failure or an Undo. */
  notice(notice: { tag: string; text: string; action: ToastAction }): number {
    const id = this.#nextId++;
    const others = this.#list.filter(({ tag }) => tag !== notice.tag);
    this.#list = [...others, { ...notice, id, kind: 'notice' }];
    return id;
  }

  /** Closes the success toast, whose Undo or Redo would no longer concern the last change. */
  closeDone(): void {
    for (const id of [...this.#timers.keys()]) this.close(id);
  }

  close(id: number): void {
    clearTimeout(this.#timers.get(id));
    this.#timers.delete(id);
    this.#list = this.#list.filter((toast) => toast.id !== id);
  }

  #add(content: Omit<Toast, 'id'>): number {
    const id = this.#nextId++;
    const toast = { ...content, id };
    const kept = this.#list
      .filter((other) => other.kind !== 'done' && !saysSame(other, toast))
      .slice(-(MAX_TOASTS - 1));
    this.closeDone();
    this.#list = [...kept, toast];
    return id;
  }
}

function saysSame(a: Toast, b: Toast): boolean {
  return (
    a.text === b.text && a.about?.cluster === b.about?.cluster && a.about?.key === b.about?.key
  );
}
