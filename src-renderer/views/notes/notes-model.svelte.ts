import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { NoteRow, NoteSystem, NoteTopic } from '#contract/notes/notes.ts';
import type { Language } from '#lib/format.ts';
import { noteKey, type OwnNotesModel } from './own-notes.svelte.ts';

export type SystemFilter = 'all' | NoteSystem;
export type ShowFilter = 'all' | 'own';
export const SYSTEMS: readonly NoteSystem[] = ['etcd', 'zookeeper', 'consul'];
/** Product names, which are not translated. */
export const SYSTEM_NAMES = { etcd: 'etcd', zookeeper: 'ZooKeeper', consul: 'Consul' } as const;

/** A row with its topic. */
export interface TopicRow {
  topic: NoteTopic;
  row: NoteRow;
  /** The unique key `topic/row`. */
  key: string;
}

const NO_KEYWORDS = { en: '', zh: '' };

/** The topics, the filters and the open row. */
export class NotesModel {
  topics = $state.raw<readonly NoteTopic[]>([]);
  loaded = $state(false);
  readonly loading = new Call();
  query = $state('');
  /** An empty string selects all topics. */
  topicId = $state('');
  system = $state<SystemFilter>('all');
  show = $state<ShowFilter>('all');
  openKey = $state<string | null>(null);

  readonly systems: readonly NoteSystem[] = $derived.by(() =>
    this.system === 'all' ? SYSTEMS : [this.system],
  );
  /** All rows, whatever the filters. */
  readonly rows: readonly TopicRow[] = $derived(
    this.topics.flatMap((topic) =>
      topic.rows.map((row) => ({ topic, row, key: noteKey(topic.id, row.id) })),
    ),
  );
  readonly total = $derived(this.rows.length);
  readonly isFiltered = $derived(
    this.query.trim() !== '' || this.topicId !== '' || this.system !== 'all' || this.show !== 'all',
  );
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #own: OwnNotesModel;

  constructor(client: Pick<ContractClient, 'call'>, own: OwnNotesModel) {
    this.#client = client;
    this.#own = own;
  }

  async load(): Promise<void> {
    const result = await this.loading.read(() => this.#client.call('notes.list', {}));
    if (!result.ok) return;
    this.topics = result.value;
    this.loaded = true;
  }

  clearFilters(): void {
    this.query = '';
    this.topicId = '';
    this.system = 'all';
    this.show = 'all';
  }

  /** Returns the rows that pass the filters. Every search term must occur in the current language or in English. */
  shown(language: Language): TopicRow[] {
    const words = this.query
      .toLowerCase()
      .split(/\s+/u)
      .filter((word) => word !== '');
    const isInTopic = ({ topic }: TopicRow) => this.topicId === '' || topic.id === this.topicId;
    return this.rows.filter((entry) => isInTopic(entry) && this.#fits(entry, words, language));
  }

  /** Returns the open row, or the first visible row if the filters hide it. */
  open(shown: readonly TopicRow[]): TopicRow | null {
    return shown.find(({ key }) => key === this.openKey) ?? shown[0] ?? null;
  }

  /** Moves the selection by this many rows, stopping at either end. */
  step(shown: readonly TopicRow[], by: number): TopicRow | null {
    const at = shown.findIndex(({ key }) => key === this.open(shown)?.key);
    const next = shown[Math.max(0, Math.min(shown.length - 1, at + by))] ?? null;
    if (next !== null) this.openKey = next.key;
    return next;
  }

  #fits({ topic, row, key }: TopicRow, words: readonly string[], language: Language): boolean {
    const own = this.#own.textOf(key);
    if (this.show === 'own' && own.trim() === '') return false;
    if (words.length === 0) return true;
    const claims = this.systems.map((system) => row[system]);
    // Technical terms can be searched in English in either language.
    const cells = [topic.title, row.label, row.words ?? NO_KEYWORDS, ...claims];
    const texts = cells.map((cell) => `${cell[language]} ${cell.en}`);
    const text = [...texts, own].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  }
}
