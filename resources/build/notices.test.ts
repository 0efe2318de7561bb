import { expect, test } from 'vitest';
import { noticesOf } from './notices.ts';

test.each([
  ['pgpass', /Hannes Hörl\s+Permission is hereby granted/],
  ['@bufbuild/protobuf', /Buf Technologies.*Google Inc.*Redistribution and use/s],
])('finds the licence of %s, which has no licence file', (name, text) => {
  expect(noticesOf([{ name, version: '1' }])).toMatch(text);
});

test.each([{}, { text: 'MIT' }])('fails the build for a package with the licence %j', (licence) => {
  expect(() => noticesOf([{ name: 'bare', version: '1', ...licence }])).toThrow(
    'bare has no licence text',
  );
});

test('credits derived files and compiled libraries', () => {
  expect(noticesOf([])).toMatch(/Kubernetes Authors.*Apache License.*OpenLDAP Public License/s);
});
