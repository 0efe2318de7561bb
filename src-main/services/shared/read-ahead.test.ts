import { setImmediate } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { mapAhead } from './read-ahead.ts';

async function* numbers(count: number): AsyncGenerator<number> {
  for (let i = 0; i < count; i++) yield i;
}

it.each([0, 3])('mapAhead starts %i items beyond the one that is consumed', async (ahead) => {
  const started: number[] = [];
  const results = mapAhead(
    numbers(10),
    () => ahead,
    (i) => started.push(i),
  );
  await results.next();
  await setImmediate();
  expect(started).toHaveLength(1 + ahead);
});

it('mapAhead keeps the order, and throws an error after the results before it', async () => {
  const results: number[] = [];
  const work = async (i: number) => {
    if (i === 3) throw new Error('third');
    for (let tick = i; tick < 5; tick++) await setImmediate();
    return i;
  };
  const consume = async () => {
    for await (const result of mapAhead(numbers(10), () => 8, work)) results.push(result);
  };
  await expect(consume()).rejects.toThrow('third');
  expect(results).toEqual([0, 1, 2]);
});
