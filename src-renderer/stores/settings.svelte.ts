import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import { Task } from '#api/task.svelte.ts';
import type { Settings } from '#contract/app/app.ts';
import { DEFAULT_SETTINGS } from '#contract/app/shared.ts';

const COPY_KEY = 'raftdeck.settings';

/** Follows the settings, which the main process owns. A copy in localStorage gives the first frame the right theme. */
export class SettingsStore {
  /** The latest change. */
  readonly call = new Call();
  readonly #client: ContractClient;
  readonly #storage: Pick<Storage, 'getItem' | 'setItem'>;
  readonly #task = new Task();
  #saved = $state.raw<Settings>(DEFAULT_SETTINGS);
  /** The changes that the main process has not confirmed, oldest first. */
  #unsaved = $state.raw<readonly Partial<Settings>[]>([]);
  readonly current: Settings = $derived(Object.assign({}, this.#saved, ...this.#unsaved));

  constructor(client: ContractClient, storage: Pick<Storage, 'getItem' | 'setItem'>) {
    this.#client = client;
    this.#storage = storage;
    this.#saved = readCopy(storage.getItem(COPY_KEY));
    this.#task.follow(client, 'settings.follow', {}, { onLatest: (saved) => this.#take(saved) });
  }

  dispose(): void {
    this.#task.cancel();
  }

  /** Applies a change immediately, and rolls it back if it cannot be saved. */
  async set(change: Partial<Settings>): Promise<void> {
    this.#unsaved = [...this.#unsaved, change];
    // An earlier change continues, and must not cause this one to be skipped.
    this.call.reset();
    const result = await this.call.write({ action: 'settings.set', clusterId: null }, () =>
      this.#client.call('settings.set', change),
    );
    this.#unsaved = this.#unsaved.filter((other) => other !== change);
    if (result.ok) this.#take(result.value);
  }

  #take(settings: Settings): void {
    this.#saved = settings;
    this.#storage.setItem(COPY_KEY, JSON.stringify(settings));
  }
}

function readCopy(text: string | null): Settings {
  try {
    const copy: unknown = JSON.parse(text ?? '{}');
    if (typeof copy !== 'object' || copy === null) return DEFAULT_SETTINGS;
    const value = copy as Partial<Record<keyof Settings, unknown>>;
    // Restores only the settings that affect the first frame.
    return {
      ...DEFAULT_SETTINGS,
      theme: value.theme === 'light' || value.theme === 'dark' ? value.theme : 'system',
      language: value.language === 'en' || value.language === 'zh' ? value.language : 'system',
      density: value.density === 'comfortable' ? 'comfortable' : 'compact',
      firstSteps: value.firstSteps !== false,
      hideValues: value.hideValues === true,
    };
  } catch {
    return DEFAULT_SETTINGS;
  }
}
