/** Values whose stored bytes do not contain the text that the viewer shows, for the tests of every search. */
import { deflateSync, gzipSync } from 'node:zlib';
import { encode } from '@msgpack/msgpack';

const PYTHON = String.raw`{"city": "\u5317\u4eac", "owner": "M\u00fcller"}`;

/** The name of a case, its value, and a text that a person reads in it. */
export const SPELLINGS: readonly (readonly [string, Buffer, string])[] = [
  ['python', Buffer.from(PYTHON), '北京'],
  ['umlaut', Buffer.from(PYTHON), 'Müller'],
  ['surrogates', Buffer.from(String.raw`["\ud83d\uDE80 launch"]`), '🚀 launch'],
  ['php', Buffer.from(String.raw`{"url":"https:\/\/pay.example\/v1"}`), 'https://pay.example'],
  ['go', Buffer.from(String.raw`{"q":"a\u0026b"}`), 'a&b'],
  ['quotes', Buffer.from(String.raw`{"say":"a \"big\" one"}`), 'a "big" one'],
  ['backslash', Buffer.from(String.raw`{"dir":"C:\\new\\table"}`), String.raw`C:\new\table`],
  ['nested', Buffer.from(JSON.stringify({ config: PYTHON })), '"city": "北京"'],
  ['nested-twice', Buffer.from(JSON.stringify([JSON.stringify({ config: PYTHON })])), '北京'],
  ['json-lines', Buffer.from(`${PYTHON}\n${PYTHON}`), '北京'],
  ['properties', Buffer.from(String.raw`city=\u5317\u4eac`), 'city=北京'],
  ['utf16le', Buffer.from('\ufeffhost=db1', 'utf16le'), 'host=db1'],
  ['utf16be', Buffer.from('\ufeffhost=北京', 'utf16le').swap16(), 'host=北京'],
  ['gzip', gzipSync(PYTHON), '北京'],
  ['zlib', deflateSync(PYTHON), '北京'],
  ['gzip-twice', gzipSync(gzipSync(PYTHON)), '北京'],
  ['base64', Buffer.from(btoa(PYTHON)), '北京'],
  ['base64-gzip', Buffer.from(gzipSync(PYTHON).toString('base64')), '北京'],
  ['msgpack', Buffer.from(encode({ port: 5432 })), '"port": 5432'],
  ['protobuf', Buffer.from('08b82a', 'hex'), '5432'],
];
