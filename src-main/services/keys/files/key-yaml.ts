/** Writes YAML that YAML 1.1 parsers also read correctly. Most of them read `on` as true and `1:30` as 90. */
import { Scalar, stringify } from 'yaml';

/** Characters that YAML 1.1 parsers reject or treat as line breaks. */
const UNSAFE = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g;
/** Text that needs quotes but that the library leaves unquoted: tabs, only whitespace, and `=`. */
const MISREAD = /^=$|^[^\n]*\t[^\n]*$|^\s+$/;

export function toYaml(entry: Readonly<Record<string, string | number | boolean>>): string {
  const fields = Object.entries(entry).map(([name, value]) => [name, asScalar(value)]);
  // Line folding is off, so that values stay readable and keep their own line breaks.
  const text = stringify([Object.fromEntries(fields)], { lineWidth: 0, compat: 'yaml-1.1' });
  return text.replace(UNSAFE, (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function asScalar(value: string | number | boolean): string | number | boolean | Scalar {
  if (typeof value !== 'string' || !(MISREAD.test(value) || value.search(UNSAFE) >= 0))
    return value;
  const scalar = new Scalar(value);
  scalar.type = 'QUOTE_DOUBLE';
  return scalar;
}
