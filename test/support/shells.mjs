// Finds the shells that run copied commands: zsh from Debian, PowerShell from conda-forge.
import { onPath } from './chromium.mjs';
import { condaProgram, ensureCondaProgram } from './conda.mjs';

/** Returns the path of each shell, or undefined for a missing shell. */
export function findShells() {
  const powershell = onPath('pwsh') ?? condaProgram('powershell', 'pwsh');
  return { bash: onPath('bash'), zsh: onPath('zsh'), powershell };
}

/** Installs the missing shells where possible, and prints which are available. */
export function ensureShells() {
  if (onPath('pwsh') === undefined) ensureCondaProgram('powershell', 'pwsh', 'powershell');
  for (const [name, path] of Object.entries(findShells())) {
    console.log(`${name}: ${path ?? 'NOT FOUND, the commands copied for it are not run'}`);
  }
}
