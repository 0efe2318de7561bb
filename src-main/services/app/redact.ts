/**
 * Redacts secrets, certificates, user names, home folders and key values from text and objects. When in doubt, it
 * redacts.
 */
export const REDACTED = '[redacted]';

/** Fields with these names are redacted completely, in any letter case. */
const SECRET_FIELD =
  /pass(word|wd|phrase)?$|secret|token|credential|authori[sz]ation|cookie|apikey|private|^pem$|^cert(ificate)?$|^key$|^ca$|^(prev|new|old)?value$|^user(name)?$/i;

type Rule = readonly [pattern: RegExp, replacement: string];

const RULES: readonly Rule[] = [
  [/-----BEGIN [A-Z0-9 ]+-----[\s\S]*?(?:-----END [A-Z0-9 ]+-----|$)/g, REDACTED],
  // A URL's user, with or without a password.
  [/([a-z][a-z0-9+.-]*:\/\/)[^\s/?#"'\\]*@/gi, `$1${REDACTED}@`],
  [/\b(Bearer|Basic)\s+[A-Za-z0-9._~+/=-]+/gi, `$1 ${REDACTED}`],
  // JSON Web Tokens, which etcd also issues.
  [/\beyJ[\w-]+\.[\w-]+\.[\w-]*/g, REDACTED],
  // name=value, name: value and --name value, with or without quotes.
  [
    /((?:pass(?:word|wd|phrase)|secret|token|api[-_]?key|credentials?)["']?(?:\s*[=:]\s*|\s+(?=["']))["']?)[^\s"',;&}]+/gi,
    `$1${REDACTED}`,
  ],
  [/(--(?:[\w-]*(?:token|password|secret)|user)[= ])[^\s"',]+/gi, `$1${REDACTED}`],
  [/\b(value:\s*)"(?:[^"\\]|\\.)*"/gi, `$1"${REDACTED}"`],
  // Other users' home folders, and this user's under another path.
  [/((?:^|[^\w])\/(?:home|Users)\/)[^/\s"':]+/g, `$1${REDACTED}`],
  [/([A-Z]:\\+Users\\+)[^\\\s"']+/gi, `$1${REDACTED}`],
];

export class Redactor {
  /** The number of redactions so far. */
  count = 0;
  readonly #home: string;

  constructor(home: string) {
    this.#home = home;
  }

  text(text: string): string {
    let result = this.#home.length > 1 ? this.#withoutHome(text) : text;
    for (const [pattern, replacement] of RULES) {
      result = result.replace(pattern, (whole, ...groups: unknown[]) => {
        const kept = typeof groups[0] === 'string' ? groups[0] : '';
        const next = replacement.replace('$1', () => kept);
        if (next !== whole) this.count++;
        return next;
      });
    }
    return result;
  }

  /** Returns a redacted copy of plain data. */
  data(value: unknown): unknown {
    if (typeof value === 'string') return this.text(value);
    if (typeof value === 'bigint') return String(value);
    if (value instanceof Uint8Array) return this.#redacted();
    if (Array.isArray(value)) return value.map((item) => this.data(item));
    if (typeof value !== 'object' || value === null) return value;
    return Object.fromEntries(
      Object.entries(value).map(([name, item]) => [
        this.text(name),
        SECRET_FIELD.test(name) && isContent(item) ? this.#redacted() : this.data(item),
      ]),
    );
  }

  #withoutHome(text: string): string {
    const parts = text.split(this.#home);
    this.count += parts.length - 1;
    return parts.join('~');
  }

  #redacted(): string {
    this.count++;
    return REDACTED;
  }
}

/** Empty values and booleans are not confidential. */
function isContent(value: unknown): boolean {
  return value !== null && value !== undefined && value !== '' && typeof value !== 'boolean';
}
