// Guesses whether a value holds a credential, for lists that show values which the user has not asked for.
import { displayBytes, utf8Decode } from '../escapes.ts';

const WORDS =
  'passw(?:or)?d|passphrase|pwd|secret|token|credential|(?:api|access|account|master|private|signing|encryption)[-_./]?key';
const IN_NAME = new RegExp(`${WORDS}|(?:^|[-_./])pass$|[-_.]key$`, 'i');
const IN_TEXT = [
  // A field with such a name.
  new RegExp(`(?:${WORDS})[\\w-]*\\\\?["']?\\s*[:=>]`, 'i'),
  /(?:(?<![a-z])(?:pass|auth|authorization)|_key)\\?["']?\s*[:=>]/i,
  // A URL or DSN with a password.
  /:\/\/[^/\s:]*:[^/\s]+@|:[^\s:]+@tcp\(/,
  // A private key, a bearer token and a JSON Web Token.
  /PRIVATE KEY|\bBearer \S{8}|\beyJ[\w-]{8}/,
  // The tokens of Stripe, GitHub, GitLab, Slack, Vault and Google, and a Slack webhook.
  /\b(?:[sr]k_live_|whsec_|gh[oprsu]_|github_pat_|glpat-|xox[abp]-|hvs\.|AIza)[\w-]{10}|hooks\.slack\.com\/services\//,
];

/** Guesses from the key's name and a part of its value whether the value holds a credential. */
export function mayBeCredential(key: Uint8Array, text: string): boolean {
  return (
    IN_NAME.test(utf8Decode(key) ?? displayBytes(key)) ||
    IN_TEXT.some((pattern) => pattern.test(text))
  );
}
