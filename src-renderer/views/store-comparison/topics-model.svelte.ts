import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type {
  ComparedSystem,
  ComparisonRow,
  ComparisonTopic,
} from '#contract/store-comparison/topics.ts';
import type { Language } from '#lib/format.ts';
import { fill } from '#lib/i18n/catalogue.ts';
import type { ViewParams } from '#lib/view.ts';
import { KEY_DIFFERENCES, KEY_HEADINGS, KEY_ROWS } from './key-differences.ts';
import { storeComparisonMessages } from './messages.ts';
import { noteKey, type OwnNotesModel } from './own-notes.svelte.ts';

export type SystemFilter = 'all' | ComparedSystem;
/** The key differences, all rows, or the rows with a note of the user's. */
export type Scope = 'key' | 'all' | 'own';
export const SYSTEMS: readonly ComparedSystem[] = ['etcd', 'zookeeper', 'consul'];
/** Product names, which are not translated. */
export const SYSTEM_NAMES = { etcd: 'etcd', zookeeper: 'ZooKeeper', consul: 'Consul' } as const;

/** A row with its topic. */
export interface TopicRow {
  topic: ComparisonTopic;
  row: ComparisonRow;
  /** The unique key `topic/row`. */
  key: string;
}

/** The visible rows under one heading. There is at least one. */
export interface RowGroup {
  id: string;
  title: string;
  summary: string | null;
  rows: TopicRow[];
}

const NO_KEYWORDS = { en: '', zh: '' };

/** The topics, the page, the filters and the open row. */
export class TopicsModel {
  topics = $state.raw<readonly ComparisonTopic[]>([]);
  loaded = $state(false);
  readonly loading = new Call();
  page = $state<'table' | 'fit'>('table');
  query = $state('');
  /** An empty string selects all topics. */
  topicId = $state('');
  system = $state<SystemFilter>('all');
  openKey = $state<string | null>(null);
  /** The row that was last focused or opened. The shortcuts act on it. */
  currentKey = $state<string | null>(null);
  #chosenScope = $state<Scope>('key');

  readonly isSearching = $derived(this.query.trim() !== '');
  /** A search or a topic widens the key differences to all rows, until it is cleared. */
  readonly scope: Scope = $derived(
    this.#chosenScope === 'key' && (this.isSearching || this.topicId !== '')
      ? 'all'
      : this.#chosenScope,
  );
  readonly systems: readonly ComparedSystem[] = $derived.by(() =>
    this.system === 'all' ? SYSTEMS : [this.system],
  );
  /** All rows, whatever the filters. */
  readonly rows: readonly TopicRow[] = $derived(
    this.topics.flatMap((topic) =>
      topic.rows.map((row) => ({ topic, row, key: noteKey(topic.id, row.id) })),
    ),
  );
  readonly isFiltered = $derived(this.isSearching || this.topicId !== '' || this.system !== 'all');
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #own: OwnNotesModel;

  constructor(client: Pick<ContractClient, 'call'>, own: OwnNotesModel) {
    this.#client = client;
    this.#own = own;
  }

  async load(): Promise<void> {
    const result = await this.loading.read(() => this.#client.call('storeComparison.topics', {}));
    if (!result.ok) return;
    this.topics = result.value;
    this.loaded = true;
  }

  /** Returns the route's parameters. The key differences have no `page`, and `page=table` means all rows. */
  routeState(): Record<string, string | null> {
    if (this.page === 'fit') return { page: 'fit' };
    return {
      page: this.#chosenScope === 'key' ? null : 'table',
      search: this.query,
      topic: this.topicId,
      system: this.system === 'all' ? null : this.system,
      show: this.#chosenScope === 'own' ? 'own' : null,
      open: this.openKey,
    };
  }

  /** Shows the page, search and row that a route names. */
  applyParams({ page, search = '', topic = '', system, show, row, open }: ViewParams): void {
    this.page = page === 'fit' ? 'fit' : 'table';
    this.query = search;
    this.topicId = topic;
    this.system = SYSTEMS.find((one) => one === system) ?? 'all';
    if (show === 'own') this.#chosenScope = 'own';
    else this.#chosenScope = page === 'table' ? 'all' : 'key';
    // A link names a row within its topic.
    this.open(row === undefined ? (open ?? null) : noteKey(topic, row));
  }

  /** Shows another set of rows, and closes the open one. */
  setScope(scope: Scope): void {
    this.#chosenScope = scope;
    this.openKey = null;
    if (scope === 'all') return;
    this.query = '';
    this.topicId = '';
  }

  /** Expands a row, or none. A row that is not a key difference switches to all rows, so that it stays visible. */
  open(key: string | null): void {
    this.openKey = key;
    if (key === null) return;
    this.currentKey = key;
    if (this.#chosenScope === 'key' && !KEY_ROWS.includes(key)) this.#chosenScope = 'all';
  }

  clearFilters(): void {
    this.query = '';
    this.topicId = '';
    this.system = 'all';
  }

  /** Returns the visible rows by heading. Every search term must occur in the current language or in English. */
  groups(language: Language): RowGroup[] {
    const groups = this.scope === 'key' ? this.#keyGroups(language) : this.#topicGroups(language);
    return groups.filter(({ rows }) => rows.length > 0);
  }

  #keyGroups(language: Language): RowGroup[] {
    return KEY_HEADINGS.map((id) => ({
      id: `key-${id}`,
      title: fill(storeComparisonMessages[language][`heading.${id}`]),
      summary: null,
      rows: KEY_DIFFERENCES[id].flatMap((key) => this.rows.filter((entry) => entry.key === key)),
    }));
  }

  #topicGroups(language: Language): RowGroup[] {
    const words = this.query.toLowerCase().match(/\S+/gu) ?? [];
    const hasSummaries = this.scope === 'all' && !this.isSearching;
    return this.topics
      .filter(({ id }) => this.topicId === '' || id === this.topicId)
      .map((topic) => ({
        id: topic.id,
        title: topic.title[language],
        summary: hasSummaries ? topic.summary[language] : null,
        rows: this.rows.filter(
          (entry) => entry.topic === topic && this.#fits(entry, words, language),
        ),
      }));
  }

  #fits({ topic, row, key }: TopicRow, words: readonly string[], language: Language): boolean {
    const own = this.#own.textOf(key);
    // The open row stays, so that its field does not vanish when the user clears it to type another note.
    if (this.scope === 'own' && own.trim() === '' && key !== this.openKey) return false;
    if (words.length === 0) return true;
    const claims = this.systems.flatMap((system) => [row[system], row[system].verdict]);
    // Technical terms can be searched in English in either language.
    const cells = [topic.title, row.label, row.words ?? NO_KEYWORDS, ...claims];
    const texts = cells.map((cell) => `${cell[language]} ${cell.en}`);
    const text = [...texts, own].join(' ').toLowerCase();
    return words.every((word) => text.includes(word));
  }
}
