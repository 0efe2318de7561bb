import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { type Accepted, narrowed } from './accepts.ts';
import { type PublicInterfaces, readInterfaces } from './interfaces.ts';
import { RELEASES } from './transcripts/recordings.ts';

const HERE = import.meta.dirname;

let now: PublicInterfaces;
beforeAll(async () => {
  now = await readInterfaces();
});

/** Returns the inputs of that release that are no longer accepted. */
function broken(then: Record<string, Accepted>, today: Record<string, Accepted>): string[] {
  return Object.entries(then).flatMap(([name, accepted]) => {
    const taken = today[name];
    if (taken === undefined) return [`${name}: was removed`];
    return narrowed(accepted, taken, name) ?? [];
  });
}

describe.each(RELEASES)('a client written against release %s', (name) => {
  const then = JSON.parse(
    readFileSync(join(HERE, name, 'promises.json'), 'utf8'),
  ) as PublicInterfaces;

  it.each(Object.keys(then) as (keyof PublicInterfaces)[])('still finds all %s', (group) => {
    expect(broken(then[group], now[group])).toEqual([]);
  });
});

describe('detection of narrowed inputs', () => {
  it.each<[string, Accepted, Accepted]>([
    ['x.a: is no longer accepted', { a: 'string' }, {}],
    ['x.a: must be given now', { 'a?': 'string' }, { a: 'string' }],
    ['x.b: must be given now', {}, { b: 'string' }],
    ['x: was integer 0..5, is integer 1..5', 'integer 0..5', 'integer 1..5'],
    ['x: was bytes .., is bytes ..9', 'bytes ..', 'bytes ..9'],
    ['x: was string, is string /a/', 'string', 'string /a/'],
    ['x: =b is refused', ['=a', '=b'], ['=a', '=c']],
    ['x: was each 1..9, is each 1..8', { 'each 1..9': 'string' }, { 'each 1..8': 'string' }],
    ['x[].k: was switch, is value', { each: { k: 'switch' } }, { each: { k: 'value' } }],
  ])('reports "%s"', (problem, then, today) => {
    expect(narrowed(then, today, 'x')).toBe(problem);
  });

  it.each<[Accepted, Accepted]>([
    [{ a: 'string' }, { a: ['string', 'null'], 'b?': 'string' }],
    [{ a: 'string 1..5' }, { 'a?': 'string ..6' }],
    [['=a'], ['=b', '=a']],
    ['=a', 'string'],
    ['string /[hms]/', 'string /[smh]/'],
    [{ 'each 1..2': 'integer 1..2' }, { each: 'number' }],
  ])('%j may become %j', (then, today) => {
    expect(narrowed(then, today)).toBeNull();
  });
});
