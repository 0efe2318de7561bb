import type { AppHost } from '../app-state.svelte.ts';
import type { WebStorage } from '../clusters/browser-data.ts';

export class MemoryStorage implements WebStorage {
  readonly entries = new Map<string, string>();

  get length(): number {
    return this.entries.size;
  }

  key(index: number): string | null {
    return [...this.entries.keys()][index] ?? null;
  }

  getItem(name: string): string | null {
    return this.entries.get(name) ?? null;
  }

  setItem(name: string, value: string): void {
    this.entries.set(name, value);
  }

  removeItem(name: string): void {
    this.entries.delete(name);
  }
}

/** Returns a window with empty storage, for `new AppState`. */
export function fakeHost(hash = '', language = 'en'): AppHost {
  return {
    location: { hash },
    addEventListener: () => {},
    removeEventListener: () => {},
    localStorage: new MemoryStorage(),
    sessionStorage: new MemoryStorage(),
    history: { replaceState: () => {} },
    navigator: { platform: 'Linux', languages: [language] },
  };
}
