/**
 * Writes decoded values for reading. Entries have neither `key` nor `value`, and no document is a Kubernetes object, so
 * that neither an import nor kubectl accepts masked or partly decoded text.
 */
import type { DecodedValue, StoredValue } from '#contract/values/decoded.ts';
import { asText } from './as-text.ts';
import { toYaml } from './key-yaml.ts';

const TITLE = '# Raftdeck decoded export';

export const DECODED_HEAD = `${TITLE}, for reading only. It is not a backup, and cannot be imported or applied.\n`;

/** Checks the start of a file. */
export function isDecodedExport(head: string): boolean {
  return head.startsWith(TITLE) || /^(- etcdKey|\{"etcdKey)(Base64)?"?:/.test(head);
}

/** Returns one YAML list item or one JSON line. `decoded` must be in the same language. */
export function decodedEntry(
  { key, value, modRevision = 0 }: StoredValue,
  decoded: DecodedValue | null,
  language: DecodedValue['language'],
): string {
  const { encryption, isMasked, problems = [], text = null } = decoded ?? {};
  // The stored bytes are the only content of a value that cannot be decoded, but they must not bypass a mask.
  const showsStored = text === null && isMasked !== true && !encryption;
  const fields = {
    ...asText('etcdKey', key),
    ...(modRevision === 0 ? {} : { modRevision }),
    ...(encryption ? { encryptedWith: `${encryption.provider}:${encryption.keyName}` } : {}),
    ...(isMasked ? { secrets: 'masked' } : {}),
    ...(problems.length > 0 ? { problems: problems.map(({ message }) => message).join('; ') } : {}),
    ...(showsStored ? asText('stored', value) : {}),
  };
  if (language === 'yaml') {
    const body = text === null ? '' : `  decoded:\n${text.replace(/^(?=.)/gm, '    ')}`;
    return toYaml(fields) + body;
  }
  // The text is inserted as it is, because parsing it would round large integers.
  const body = text === null ? '' : `,"decoded":${text.replace(/\n */g, '')}`;
  return `${JSON.stringify(fields).slice(0, -1)}${body}}\n`;
}
