import type { TextStorage } from '#lib/text-storage.ts';
import { SavedEntry } from '#lib/workspace/saved-entry.svelte.ts';

const NAME = 'raftdeck.keys-list';
export const DEFAULT_SEPARATOR = '/';
/** Earlier versions stored this share as their default, so it is not a choice of the user. */
const FORMER_SHARE = 0.5;

export type ListKind = 'flat' | 'tree';
export type Columns = Readonly<Record<'value' | 'size' | 'modRevision' | 'version', boolean>>;

/** The list preferences for one cluster, stored on this machine. */
export class ListMode {
  readonly #entry: SavedEntry;
  readonly #usual: ListKind;

  constructor(workspace: TextStorage, clusterId: string, usual: ListKind = 'flat') {
    this.#entry = new SavedEntry(workspace, `${NAME}.${clusterId}`);
    this.#usual = usual;
  }

  readonly kind: ListKind = $derived.by(() => {
    const { kind } = this.#entry.fields;
    return kind === 'tree' || kind === 'flat' ? kind : this.#usual;
  });

  /** The folder separator. It is never empty. */
  readonly separator: string = $derived.by(() => {
    const { separator } = this.#entry.fields;
    return typeof separator === 'string' && separator !== '' ? separator : DEFAULT_SEPARATOR;
  });

  readonly showsSizes: boolean = $derived.by(() => this.#entry.fields.size === true);

  /** The list's share of the width while a key is open, or null for the width that its names need. */
  readonly share: number | null = $derived.by(() => {
    const share = Number(this.#entry.fields.share);
    return share > 0 && share < 1 && share !== FORMER_SHARE ? share : null;
  });

  setKind(kind: ListKind): void {
    this.#entry.setFields({ kind });
  }

  /** Sets the separator, ignoring an empty one. */
  setSeparator(separator: string): void {
    if (separator !== '') this.#entry.setFields({ separator });
  }

  toggleSizes(): void {
    this.#entry.setFields({ size: !this.showsSizes });
  }

  setShare(share: number | null): void {
    // A chosen half must differ from the former default.
    this.#entry.setFields({ share: share === FORMER_SHARE ? share + Number.EPSILON : share });
  }
}
