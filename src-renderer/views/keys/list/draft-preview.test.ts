import { expect, test } from 'vitest';
import { utf8Encode } from '#lib/bytes.ts';
import { draftPreview } from './draft-preview.ts';

const previewOf = (base: string, draft: string, key = '/app/settings') =>
  draftPreview(utf8Encode(key), utf8Encode(base), utf8Encode(draft), {
    kind: 'text',
    label: '',
    text: base,
  });

test.each([
  ['level: info\nformat: json', 'level: debug\nformat: json', 'level: ', 'debug'],
  ['{"retries":10}', '{"retries":100}', '{"retries":', '100'],
  ['on', 'off', '', 'off'],
])('marks the changed word from %j to %j', (base, draft, before, match) => {
  expect(previewOf(base, draft).change).toMatchObject({ before, match });
});

test('marks nothing if the change is beyond the preview', () => {
  const start = 'word '.repeat(100);
  expect(previewOf(`${start}a`, `${start}b`).change).toBeNull();
});

test('shows neither a typed credential nor the draft of a masked value', () => {
  const masked = { preview: { kind: 'masked', label: '', text: '' }, change: null } as const;
  expect(previewOf('', 'hunter2', '/app/db-password')).toEqual(masked);
  expect(draftPreview(utf8Encode('/a'), utf8Encode('x'), utf8Encode('y'), masked.preview)).toEqual(
    masked,
  );
});
