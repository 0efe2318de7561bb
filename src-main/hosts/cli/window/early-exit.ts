/** Explains why Electron exited before its window opened, from its output and the system's settings. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { orElse } from '#base/or-else.ts';
import type { ChildExit } from '#supervisor/launcher.ts';
import { shellQuote } from '../environment.ts';
import { asDetail, NO_WINDOW, type NoWindow } from './no-window.ts';

/** Chromium's fatal errors if it can use neither user namespaces nor its setuid helper. */
const SANDBOX_ERROR = /SUID sandbox helper|No usable sandbox|Failed to move to new namespace/;
const MISSING_LIBRARY = /error while loading shared libraries: ([^:\s]+)/;
/** Chromium's errors if it reaches no display. A Wayland error alone is not fatal, because it may then use X11. */
const DISPLAY_ERROR = /Missing X server or \$DISPLAY|The platform failed to initialize/;
/** For example "[4711:0102/030405.678:FATAL:gpu_data_manager_impl_private.cc(415)] ". */
const CHROMIUM_PREFIX = /^\[[^\]]*:[A-Z]+:[^\]]*\] /;
const SETUID = 0o4000;

/** The kernel settings that forbid user namespaces, with the value that does. Ubuntu 24.04 sets the first. */
const RESTRICTIONS = {
  'kernel/apparmor_restrict_unprivileged_userns': '1',
  'kernel/unprivileged_userns_clone': '0',
  'user/max_user_namespaces': '0',
};

export interface EarlyExit {
  exit: ChildExit;
  /** The last lines that Electron printed. */
  output: readonly string[];
  electronPath: string;
  usesSandbox: boolean;
}

/** `sysctlDir` holds the kernel's settings. */
export function explainEarlyExit(early: EarlyExit, sysctlDir = '/proc/sys'): NoWindow {
  const { exit, output, electronPath, usesSandbox } = early;
  const library = MISSING_LIBRARY.exec(output.join('\n'))?.[1];
  if (library !== undefined) return NO_WINDOW.missingLibrary(asDetail(library));
  if (output.some((line) => DISPLAY_ERROR.test(line))) return NO_WINDOW.displayUnreachable();
  const helper = unprivilegedHelper(electronPath);
  // Chromium does not always name the sandbox when its zygote fails. Any other fatal error speaks for itself.
  const fatal = output.findLast((line) => line.includes(':FATAL:'));
  const isUnexplained = exit.signal === 'SIGTRAP' && /^$|zygote|sandbox/.test(fatal ?? '');
  const isSandbox =
    output.some((line) => SANDBOX_ERROR.test(line)) ||
    (isUnexplained && helper !== null && forbidsNamespaces(sysctlDir));
  if (usesSandbox && isSandbox) {
    if (helper === null) return NO_WINDOW.sandboxForbidden();
    const path = shellQuote(helper);
    return NO_WINDOW.sandboxNeedsHelper(`sudo chown root ${path} && sudo chmod 4755 ${path}`);
  }
  const lastLine = (fatal ?? output.at(-1) ?? 'it printed nothing').replace(CHROMIUM_PREFIX, '');
  return NO_WINDOW.exitedEarly(describeExit(exit), asDetail(lastLine));
}

/** Returns "exited with code 1" or "was killed by SIGSEGV". Windows documents its status codes in hexadecimal. */
export function describeExit({ code, signal }: ChildExit): string {
  if (code === null) return `was killed by ${signal}`;
  return `exited with code ${code > 0xffff ? `0x${code.toString(16).toUpperCase()}` : code}`;
}

/** Returns the path of Chromium's sandbox helper if it exists but is not setuid root, as after a download. */
function unprivilegedHelper(electronPath: string): string | null {
  try {
    const path = join(dirname(realpathSync(electronPath)), 'chrome-sandbox');
    const { uid, mode } = statSync(path);
    return uid === 0 && (mode & SETUID) !== 0 ? null : path;
  } catch {
    return null;
  }
}

function forbidsNamespaces(sysctlDir: string): boolean {
  return Object.entries(RESTRICTIONS).some(([name, value]) => {
    return orElse(() => readFileSync(join(sysctlDir, name), 'utf8').trim() === value, false);
  });
}
