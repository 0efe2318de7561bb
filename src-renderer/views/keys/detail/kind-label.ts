import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { ViewKind } from './content.ts';
import type { keyDetailMessages } from './messages.ts';

const KEYS = {
  json: 'kindJson',
  yaml: 'kindYaml',
  xml: 'kindXml',
  text: 'kindText',
  kubernetes: 'kindKubernetes',
  message: 'kindMessage',
  protobuf: 'kindProtobuf',
  msgpack: 'kindMsgpack',
  gbk: 'kindGbk',
  latin1: 'kindLatin1',
  utf16: 'kindUtf16',
  unpacked: 'kindUnpacked',
  decoded: 'kindDecoded',
  hex: 'kindHex',
  base64: 'kindBase64',
} as const;

export function kindLabel(
  w: MessageLookup<(typeof keyDetailMessages)['en']>,
  kind: ViewKind,
): string {
  return w(KEYS[kind]);
}
