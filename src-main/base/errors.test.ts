import { expect, test } from 'vitest';
import { StacklessError } from './errors.ts';

test('StacklessError has a message and a cause but no stack, and other errors keep their stacks', () => {
  const error = new StacklessError('too large', { cause: 1 });
  expect(error).toMatchObject({ message: 'too large', cause: 1 });
  expect(error.stack).not.toContain(' at ');
  expect(new Error('another').stack).toContain('errors.test.ts');
});
