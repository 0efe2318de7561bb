import { join } from 'node:path';
import { z } from 'zod';
import type { Disposable } from '#base/disposable.ts';
import { Emitter } from '#base/emitter.ts';
import type { Logger } from '#base/logger.ts';
import { Sequencer } from '#base/sequencer.ts';
import type { CallParsed } from '#contract/calls.ts';
import {
  comparisonId,
  MAX_OWN_NOTE_CHARS,
  type OwnNote,
} from '#contract/store-comparison/topics.ts';
import { experimentsMessage } from '#messages/experiments.ts';
import { failure } from '../shared/errors.ts';
import { JsonFile } from '../shared/json-file.ts';

const FILE = 'own-notes.json';
/** More than the number of rows, even after some of them have been renamed. */
export const MAX_OWN_NOTES = 500;

const schema = z.strictObject({
  schemaVersion: z.literal(1),
  notes: z
    .array(
      z.strictObject({
        topicId: comparisonId,
        rowId: comparisonId,
        text: z.string().min(1).max(MAX_OWN_NOTE_CHARS),
        updatedAtMs: z.number().int().nonnegative(),
      }),
    )
    .max(MAX_OWN_NOTES),
});
type File = z.infer<typeof schema>;

/** The user's own annotations of the notes, stored in <dataDir>/own-notes.json. */
export class OwnNotes {
  readonly #file: JsonFile<File>;
  readonly #wallClockMs: () => number;
  readonly #changes = new Emitter<OwnNote[]>();
  /** Each change starts from the result of the previous one. */
  readonly #queue = new Sequencer();
  #notes: OwnNote[];

  private constructor(file: JsonFile<File>, notes: OwnNote[], wallClockMs: () => number) {
    this.#file = file;
    this.#notes = notes;
    this.#wallClockMs = wallClockMs;
  }

  static async open(
    dataDir: string,
    logger: Logger,
    wallClockMs: () => number = Date.now,
  ): Promise<OwnNotes> {
    const file = new JsonFile(join(dataDir, FILE), schema, logger);
    return new OwnNotes(file, (await file.read())?.notes ?? [], wallClockMs);
  }

  list(): OwnNote[] {
    return this.#notes;
  }

  /** Sends all notes immediately and after every change. */
  follow(listener: (notes: OwnNote[]) => void): Disposable {
    listener(this.#notes);
    return this.#changes.on(listener);
  }

  /** Saves a note, or deletes it if the text is blank. Throws FailedPrecondition at the limit, or DataDir. */
  set(note: CallParsed<'storeComparison.setNote'>): Promise<OwnNote[]> {
    return this.#queue.take(() => this.#set(note));
  }

  async #set({ topicId, rowId, text }: CallParsed<'storeComparison.setNote'>): Promise<OwnNote[]> {
    const others = this.#notes.filter((note) => note.topicId !== topicId || note.rowId !== rowId);
    if (text.trim() === '') return this.#save(others);
    if (others.length >= MAX_OWN_NOTES) {
      throw failure('FailedPrecondition', experimentsMessage('tooManyNotes', { n: MAX_OWN_NOTES }));
    }
    return this.#save([...others, { topicId, rowId, text, updatedAtMs: this.#wallClockMs() }]);
  }

  async #save(notes: OwnNote[]): Promise<OwnNote[]> {
    await this.#file.write({ schemaVersion: 1, notes });
    this.#notes = notes;
    this.#changes.emit(notes);
    return notes;
  }
}
