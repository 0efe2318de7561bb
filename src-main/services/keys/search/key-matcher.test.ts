// @module-tag integration
import { describe, expect, it } from 'vitest';
import { createKeyMatcher, type MatchQuery } from './key-matcher.ts';

const bytes = (...texts: string[]) => texts.map((text) => Buffer.from(text));

async function matches(query: MatchQuery, ...texts: string[]): Promise<boolean[]> {
  const matcher = createKeyMatcher(query, 10_000);
  try {
    return (await matcher.matchPage(bytes(...texts))).map((match) => match !== null);
  } finally {
    await matcher.close();
  }
}

describe('key matcher', () => {
  it('treats regex metacharacters literally in a text search', async () => {
    const query = { mode: 'contains', text: 'a.b/[c]', foldCase: false } as const;
    expect(await matches(query, '/a.b/[c]/d', '/axb/[c]', '/A.B/[C]')).toEqual([
      true,
      false,
      false,
    ]);
  });

  it('matches texts of 1 to 4,096 characters', async () => {
    for (const length of [1, 128, 129, 4_096]) {
      const text = 'Ab('.repeat(length).slice(0, length);
      const query = { mode: 'contains', text, foldCase: true } as const;
      const found = await matches(query, `/${text.toLowerCase()}/`, text.slice(1), 'é');
      expect([length, found]).toEqual([length, [true, false, false]]);
    }
  });

  it('ignores case if foldCase is set', async () => {
    const query = { mode: 'regex', text: '^/É\\d+$', foldCase: true } as const;
    expect(await matches(query, '/é42', '/É1', '/e42')).toEqual([true, true, false]);
  });

  it('returns the first match with its surrounding text', async () => {
    const matcher = createKeyMatcher({ mode: 'regex', text: 'b+', foldCase: false }, 10_000);
    const long = `${'x'.repeat(300)}${'b'.repeat(500)}${'y'.repeat(300)}`;
    try {
      const [near, far, none] = await matcher.matchPage(bytes('abbcb', long, 'a'));
      expect(near).toEqual({ before: 'a', match: 'bb', after: 'cb' });
      expect(far).toEqual({
        before: 'x'.repeat(40),
        match: 'b'.repeat(200),
        after: 'y'.repeat(100),
      });
      expect(none).toBeNull();
    } finally {
      await matcher.close();
    }
  });

  it('rejects an invalid or empty pattern', () => {
    const make = (text: string) => createKeyMatcher({ mode: 'regex', text, foldCase: false });
    expect(() => make('(a')).toThrow(expect.objectContaining({ code: 'InvalidArgument' }));
    expect(() => make('')).toThrow(expect.objectContaining({ code: 'InvalidArgument' }));
  });

  it('times out on catastrophic backtracking, and stays closed', async () => {
    const matcher = createKeyMatcher({ mode: 'regex', text: '^(a+)+$', foldCase: false }, 300);
    const page = bytes(`${'a'.repeat(60)}!`);
    await expect(matcher.matchPage(page)).rejects.toMatchObject({ code: 'Timeout' });
    await expect(matcher.matchPage(page)).rejects.toMatchObject({ code: 'Cancelled' });
  });

  it('fails with Cancelled if it is closed while matching a page', async () => {
    const matcher = createKeyMatcher({ mode: 'regex', text: '^(a+)+$', foldCase: false }, 60_000);
    const answer = matcher.matchPage(bytes(`${'a'.repeat(60)}!`));
    const refused = expect(answer).rejects.toMatchObject({ code: 'Cancelled' });
    await matcher.close();
    await refused;
  });
});
