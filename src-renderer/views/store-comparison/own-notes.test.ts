import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ContractCallError } from '#api/client.ts';
import { MAX_OWN_NOTE_CHARS } from '#lib/limits.ts';
import { FakeClient } from '#testing/fake-client.ts';
import { OwnNotesModel, SAVE_AFTER_MS } from './own-notes.svelte.ts';

const KEY = 'watch/missed';

describe('OwnNotesModel', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  const begun = async (notes: unknown[] = []) => {
    const fake = new FakeClient();
    const own = new OwnNotesModel(fake.client);
    own.follow();
    fake.lastStream('storeComparison.followNotes').push(notes);
    const saves = () => fake.calls.filter(({ name }) => name === 'storeComparison.setNote');
    return { fake, own, saves };
  };
  const settled = () => vi.advanceTimersByTimeAsync(0);

  it('loads the saved notes', async () => {
    const { own } = await begun([
      { topicId: 'watch', rowId: 'missed', text: 'kept', updatedAtMs: 1 },
    ]);
    expect([own.textOf(KEY), own.stateOf(KEY)]).toEqual(['kept', 'saved']);
    expect(own.textOf('watch/other')).toBe('');
  });

  it("shows another window's notes, except in a field with unsaved text", async () => {
    const { fake, own } = await begun();
    own.write(KEY, 'typing');
    const notes = ['missed', 'other'].map((rowId) => ({ topicId: 'watch', rowId, text: 'theirs' }));
    fake.lastStream('storeComparison.followNotes').push(notes);
    expect([own.textOf(KEY), own.textOf('watch/other')]).toEqual(['typing', 'theirs']);
    fake.lastStream('storeComparison.followNotes').push([]);
    expect(own.textOf('watch/other')).toBe('');
  });

  it('saves once, shortly after the last keystroke', async () => {
    const { fake, own, saves } = await begun();
    own.write(KEY, 'a');
    vi.advanceTimersByTime(SAVE_AFTER_MS - 1);
    own.write(KEY, 'ab');
    vi.advanceTimersByTime(SAVE_AFTER_MS - 1);
    expect([saves().length, own.stateOf(KEY)]).toEqual([0, 'unsaved']);
    vi.advanceTimersByTime(1);
    expect(saves().map(({ input }) => input)).toEqual([
      { topicId: 'watch', rowId: 'missed', text: 'ab' },
    ]);
    expect(own.stateOf(KEY)).toBe('saving');
    fake.lastCall('storeComparison.setNote').resolve([]);
    await settled();
    expect([own.stateOf(KEY), own.textOf(KEY)]).toEqual(['saved', 'ab']);
  });

  it('keeps text typed during a save, and saves it afterwards', async () => {
    const { fake, own, saves } = await begun();
    own.write(KEY, 'a');
    void own.save(KEY);
    own.write(KEY, 'ab');
    fake.lastCall('storeComparison.setNote').resolve([]);
    await settled();
    expect([own.textOf(KEY), own.stateOf(KEY)]).toEqual(['ab', 'unsaved']);
    vi.advanceTimersByTime(SAVE_AFTER_MS);
    expect(saves()).toHaveLength(2);
    fake.lastCall('storeComparison.setNote').resolve([]);
    await settled();
    expect([own.textOf(KEY), own.stateOf(KEY)]).toEqual(['ab', 'saved']);
  });

  it('keeps the text if a save fails, and can retry', async () => {
    const { fake, own } = await begun();
    own.write(KEY, 'a');
    void own.save(KEY);
    fake
      .lastCall('storeComparison.setNote')
      .reject(new ContractCallError('DataDir', 'disk is full'));
    await settled();
    expect([own.textOf(KEY), own.stateOf(KEY)]).toEqual(['a', 'failed']);
    expect(own.errorOf(KEY)).toBe('disk is full.');
    void own.save(KEY);
    fake.lastCall('storeComparison.setNote').resolve([]);
    await settled();
    expect(own.stateOf(KEY)).toBe('saved');
  });

  it('does not send a note that is too long', async () => {
    const { own, saves } = await begun();
    own.write(KEY, 'x'.repeat(MAX_OWN_NOTE_CHARS + 1));
    vi.advanceTimersByTime(SAVE_AFTER_MS * 2);
    await own.save(KEY);
    expect([own.stateOf(KEY), saves().length]).toEqual(['tooLong', 0]);
    own.write(KEY, 'x'.repeat(MAX_OWN_NOTE_CHARS));
    vi.advanceTimersByTime(SAVE_AFTER_MS);
    expect(saves()).toHaveLength(1);
  });

  it('saves pending notes when the view closes', async () => {
    const { own, saves } = await begun();
    own.write(KEY, 'a');
    own.write('watch/other', 'b');
    own.close();
    expect(saves()).toHaveLength(2);
    vi.advanceTimersByTime(SAVE_AFTER_MS * 2);
    expect(saves()).toHaveLength(2);
  });

  it('reports the error if the notes cannot be loaded', async () => {
    const fake = new FakeClient();
    const own = new OwnNotesModel(fake.client);
    own.follow();
    fake
      .lastStream('storeComparison.followNotes')
      .end(new ContractCallError('DataDir', 'no access'));
    expect(own.loadError).toBe('No access.');
  });
});
