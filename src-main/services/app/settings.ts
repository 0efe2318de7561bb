import { join } from 'node:path';
import type { z } from 'zod';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import type { Settings } from '#contract/app/app.ts';
import { settingsInput } from '#contract/app/app.ts';
import { DEFAULT_SETTINGS } from '#contract/app/shared.ts';
import type { CallParsed } from '#contract/calls.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'settings.json';

/** A file from an older version lacks newer settings, which get their defaults. */
const schema: z.ZodType<Settings> = settingsInput
  .strip()
  .transform((found) => ({ ...DEFAULT_SETTINGS, ...found }) as Settings);

export class SettingsService {
  readonly #file: JsonFile<Settings>;
  readonly #changes = new Emitter<Settings>();
  /** Each change starts from the result of the previous one. */
  readonly #queue = new Sequencer();
  #settings: Settings;

  private constructor(file: JsonFile<Settings>, settings: Settings) {
    this.#file = file;
    this.#settings = settings;
  }

  static async open(dataDir: string, logger: Logger): Promise<SettingsService> {
    const file = new JsonFile(join(dataDir, FILE), schema, logger);
    return new SettingsService(file, (await file.read()) ?? DEFAULT_SETTINGS);
  }

  get(): Settings {
    return this.#settings;
  }

  onChange(listener: (settings: Settings) => void): Disposable {
    return this.#changes.on(listener);
  }

  set(changes: CallParsed<'settings.set'>): Promise<Settings> {
    return this.#queue.take(async () => {
      const next = schema.parse({ ...this.#settings, ...definedOnly(changes) });
      await this.#file.write(next);
      this.#settings = next;
      this.#changes.emit(next);
      return next;
    });
  }
}

function definedOnly(changes: CallParsed<'settings.set'>): Partial<Settings> {
  return Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined));
}
