const NAME = 'raftdeck.keys-list';
export const DEFAULT_SEPARATOR = '/';
/** Earlier versions stored this share as their default, so it is not a choice of the user. */
const FORMER_SHARE = 0.5;

export type ListKind = 'flat' | 'tree';
export type OptionalColumn = 'value' | 'size';
export type Columns = Readonly<Record<OptionalColumn | 'modRevision' | 'version', boolean>>;
export type TextStore = Pick<Storage, 'getItem' | 'setItem'>;

/** The list preferences for one cluster, stored on this machine. */
export class ListMode {
  kind = $state<ListKind>('flat');
  /** The folder separator. It is never empty. */
  separator = $state(DEFAULT_SEPARATOR);
  columns = $state.raw<Record<OptionalColumn, boolean>>({ value: true, size: false });
  /** The list's share of the width while a key is open, or null for the width that its names need. */
  share = $state<number | null>(null);
  readonly #store: TextStore | null;
  readonly #name: string;

  constructor(store: TextStore | null, clusterId: string, usual: ListKind = 'flat') {
    this.kind = usual;
    this.#store = store;
    this.#name = `${NAME}.${clusterId}`;
    try {
      const stored: unknown = JSON.parse(store?.getItem(this.#name) ?? '{}');
      if (typeof stored !== 'object' || stored === null) return;
      if ('kind' in stored) this.kind = stored.kind === 'tree' ? 'tree' : 'flat';
      this.columns = {
        // Earlier versions stored `value: false` as their default, so it is not a choice of the user.
        value: !('hidesValues' in stored && stored.hidesValues === true),
        size: 'size' in stored && stored.size === true,
      };
      const share = 'share' in stored ? Number(stored.share) : 0;
      if (share > 0 && share < 1 && share !== FORMER_SHARE) this.share = share;
      if ('separator' in stored && typeof stored.separator === 'string') {
        this.separator = stored.separator || DEFAULT_SEPARATOR;
      }
    } catch {
      // The stored entry is malformed, so use the defaults.
    }
  }

  setKind(kind: ListKind): void {
    this.kind = kind;
    this.#save();
  }

  /** Sets the separator, ignoring an empty one. */
  setSeparator(separator: string): void {
    if (separator === '') return;
    this.separator = separator;
    this.#save();
  }

  toggleColumn(column: OptionalColumn): void {
    this.columns = { ...this.columns, [column]: !this.columns[column] };
    this.#save();
  }

  setShare(share: number | null): void {
    this.share = share;
    this.#save();
  }

  #save(): void {
    const { kind, separator, share, columns } = this;
    const stored = { kind, separator, share, size: columns.size, hidesValues: !columns.value };
    try {
      this.#store?.setItem(this.#name, JSON.stringify(stored));
    } catch {
      // Storage is full or unavailable, so the choice is kept in memory only.
    }
  }
}
