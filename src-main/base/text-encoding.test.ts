import { expect, it } from 'vitest';
import { decodePieces, decodeText } from './text-encoding.ts';

it.each([
  ['UTF-8', Buffer.from('北京\n')],
  ['UTF-8 with a mark', Buffer.from('\ufeff北京\n')],
  ['UTF-16LE with a mark', Buffer.from('\ufeff北京\n', 'utf16le')],
  ['UTF-16BE with a mark', Buffer.from('\ufeff北京\n', 'utf16le').swap16()],
])('decodes %s', (_, bytes) => expect(decodeText(bytes)).toBe('北京\n'));

it.each([
  ['Latin-1', Buffer.from('a\r\nb\r\nGröße\r\n', 'latin1'), 'line 3 is not valid UTF-8'],
  ['lines that end with CR', Buffer.from('a\rGröße\r', 'latin1'), 'line 2 is not valid UTF-8'],
  ['a truncated character', Buffer.from('a\n北').subarray(0, -1), 'line 2 is not valid UTF-8'],
  ['UTF-16', Buffer.from('\ufeff上\n\udc00\n', 'utf16le'), 'line 2 is not valid UTF-16LE'],
])('names the first invalid line of %s', (_, bytes, message) => {
  expect(() => decodeText(bytes)).toThrow(message);
});

it('names the same line wherever the pieces end, also after a valid replacement character', () => {
  const bytes = Buffer.concat([
    Buffer.from('北京\n\ufffd\n上海\n'),
    Buffer.from('é\nb\n', 'latin1'),
  ]);
  for (let at = 0; at <= bytes.length; at++) {
    const open = () => [bytes.subarray(0, at), bytes.subarray(at)];
    expect(() => [...decodePieces(open, 'utf-8')]).toThrow('line 4 ');
  }
});
