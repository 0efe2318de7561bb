import { join } from 'node:path';
import type { z } from 'zod';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import { isRecord, parseEntry } from '#common/workspace/merge.ts';
import { type Settings, settingsInput, type WorkspaceEntry } from '#contract/app/app.ts';
import { DEFAULT_SETTINGS } from '#contract/app/shared.ts';
import type { CallParsed } from '#contract/calls.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'settings.json';

/** A file from an older version lacks newer settings, which get their defaults. */
function schemaWith(defaults: Settings): z.ZodType<Settings> {
  return settingsInput.strip().transform((found) => ({ ...defaults, ...found }) as Settings);
}

/** Up to 0.12.0, "Hide values" was a list preference of each cluster. If any cluster had it on, the app starts with it on. */
function hidesValuesInList({ name, value }: WorkspaceEntry): boolean {
  if (!name.startsWith('raftdeck.keys-list.')) return false;
  const fields = parseEntry(value);
  return isRecord(fields) && fields.hidesValues === true;
}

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

  static async open(
    dataDir: string,
    logger: Logger,
    workspace: readonly WorkspaceEntry[] = [],
  ): Promise<SettingsService> {
    const defaults = { ...DEFAULT_SETTINGS, hideValues: workspace.some(hidesValuesInList) };
    const file = new JsonFile(join(dataDir, FILE), schemaWith(defaults), logger);
    return new SettingsService(file, (await file.read()) ?? defaults);
  }

  get(): Settings {
    return this.#settings;
  }

  onChange(listener: (settings: Settings) => void): Disposable {
    return this.#changes.on(listener);
  }

  set(changes: CallParsed<'settings.set'>): Promise<Settings> {
    return this.#queue.take(async () => {
      const next = schemaWith(this.#settings).parse(definedOnly(changes));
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
