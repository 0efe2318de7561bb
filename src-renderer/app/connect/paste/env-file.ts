/** Recognizes `.env` files and the output of `env`, whose values are not quoted for a shell. */
import { UNKNOWN } from './dialects.ts';

const ASSIGNMENT = /^[ \t]*([A-Za-z_]\w*)(?: += +|=)(.*)$/gm;
const LOGIN_VARIABLE =
  /^(?:(?:PATH|HOME|PWD|SHELL|_)=\/[^$\n]*|(?:SHLVL|HOSTNAME|TERM)=[^$\n]+)$/gm;
const SCRIPT =
  /^[ \t]*(?:(?:\$ )?(?:export|declare|set) |\$\w|(?:Exec\w+|Environment)=)|^[^#\n]*\b(?:etcdctl(?:\.exe)?|curl) | \\$/m;

/** True if the whole value is `$NAME`, or if it contains `${…}`, `$(…)` or a template placeholder. */
export function isReference(value: string): boolean {
  return /^\$[A-Za-z_]\w*$|\$\{.*\}|\$\(.*\)|\{\{.*\}\}|^<.+>$/.test(value);
}

/** Rewrites `NAME=value` lines as a POSIX script. Returns null if the text is a script already, or has no such line. */
export function envFileAsScript(text: string): string | null {
  if (SCRIPT.test(text) || text.search(ASSIGNMENT) < 0) return null;
  const isEnvOutput = (text.match(LOGIN_VARIABLE)?.length ?? 0) >= 2;
  return text.replace(
    ASSIGNMENT,
    (_, name: string, value: string) =>
      `${name}=${isEnvOutput ? outputValue(value) : fileValue(name, value)}`,
  );
}

/** `env` prints values as they are, so quotes or a reference mean that this may be a file after all. */
function outputValue(value: string): string {
  return isReference(value) || /^(["']).*\1$/.test(value) ? UNKNOWN : escaped(value);
}

/** Shells, Docker and dotenv libraries read the same line differently. Where that matters, the value is unknown. */
function fileValue(name: string, line: string): string {
  const value = line.replace(/\s#.*/, '').trimEnd();
  const isCommand = /[^,]\s/.test(value) && !/USER|PASS|CERT|KEY|FILE/.test(name);
  if (isCommand || /^["']|[$`]|[\s;][A-Z_]+=/.test(value)) return line;
  if (/^(?:[A-Za-z]:|\.)\\.*\.\w{3}$/.test(value)) return escaped(value);
  return escaped(value.replace(/(?:[\\"']|<.*>|\{\{|^\s|\s[-./]).*|;$/, UNKNOWN));
}

function escaped(value: string): string {
  return value.replace(/\W/gu, '\\$&');
}
