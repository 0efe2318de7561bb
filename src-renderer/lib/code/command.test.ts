import { expect, it } from 'vitest';
import { shellOf } from './command.ts';

it("defaults to the system's usual shell", () => {
  expect(['MacIntel', 'Win32', 'Linux x86_64'].map(shellOf)).toEqual(['zsh', 'powershell', 'bash']);
});
