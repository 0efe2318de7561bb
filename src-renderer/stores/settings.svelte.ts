import { Call } from '#api/call.svelte.ts';
import type { ContractClient } from '#api/client.ts';
import type { Settings } from '#contract/app/app.ts';
import { DEFAULT_SETTINGS } from '#contract/app/shared.ts';

const COPY_KEY = 'raftdeck.settings';

/** The main process stores the settings. A copy in localStorage gives the first frame the right theme. */
export class SettingsStore {
  current = $state.raw<Settings>(DEFAULT_SETTINGS);
  /** The latest load or change. */
  readonly call = new Call();
  readonly #client: Pick<ContractClient, 'call'>;
  readonly #storage: Pick<Storage, 'getItem' | 'setItem'>;

  constructor(client: Pick<ContractClient, 'call'>, storage: Pick<Storage, 'getItem' | 'setItem'>) {
    this.#client = client;
    this.#storage = storage;
    this.current = readCopy(storage.getItem(COPY_KEY));
  }

  async load(): Promise<void> {
    const result = await this.call.read(() => this.#client.call('settings.get', {}));
    if (result.ok) this.#take(result.value);
  }

  /** Applies a change immediately, and rolls it back if it cannot be saved. */
  async set(change: Partial<Settings>): Promise<void> {
    const before = this.current;
    this.current = { ...before, ...change };
    // An earlier change continues, and must not cause this one to be skipped.
    this.call.reset();
    const result = await this.call.write({ action: 'settings.set', clusterId: null }, () =>
      this.#client.call('settings.set', change),
    );
    if (result.ok) this.#take(result.value);
    else this.current = before;
  }

  #take(settings: Settings): void {
    this.current = settings;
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
    };
  } catch {
    return DEFAULT_SETTINGS;
  }
}
