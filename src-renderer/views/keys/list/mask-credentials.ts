import type { ValuePreview } from '#contract/values/preview.ts';
import { plainText } from '#lib/bytes.ts';

const WORDS =
  'passw(?:or)?d|passphrase|pwd|secret|token|credential|(?:api|access|private|signing|encryption)[-_./]?key';
const IN_NAME = new RegExp(`${WORDS}|[-_./]pass$|\\.key$`, 'i');
/** Matches a field with such a name, a URL or DSN with a password, a private key and a JSON Web Token. */
const IN_TEXT = new RegExp(
  `(?:${WORDS})[\\w-]*["']?\\s*[:=>]|://[^/\\s]*:[^/\\s]+@|:\\S+@tcp\\(|PRIVATE KEY|\\beyJ[\\w-]+\\.eyJ`,
  'i',
);

/** Masks a preview that looks like a credential, because the list shows values that the user has not asked for. */
export function maskCredentials(key: Uint8Array, preview: ValuePreview): ValuePreview {
  const { kind, text } = preview;
  if (kind !== 'text' && kind !== 'decoded') return preview;
  const isCredential = IN_NAME.test(plainText(key)) || IN_TEXT.test(text);
  return isCredential ? { ...preview, kind: 'masked', text: '' } : preview;
}
