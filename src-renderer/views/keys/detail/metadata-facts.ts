import type { KeyMetadata } from '#contract/keys/metadata.ts';
import { displayText } from '#lib/bytes.ts';
import { formatInteger, formatWhen } from '#lib/format.ts';
import type { MessageLookup } from '#lib/i18n/i18n.svelte.ts';
import type { keysStoreMessages } from '../store-messages.ts';

export interface Fact {
  label: string;
  text: string;
  /** An identifier, which is shown in monospaced type. */
  isCode?: boolean;
  /** Whether it is shown without a request for all metadata. */
  isMain?: boolean;
}

/** Returns the metadata of a ZooKeeper or Consul key in display order. */
export function metadataFacts(
  w: MessageLookup<typeof keysStoreMessages.en>,
  metadata: KeyMetadata,
  nowMs: number,
): Fact[] {
  const number = (label: string, value: number) => ({ label, text: formatInteger(value) });
  const code = (label: string, text: string | null | undefined, otherwise = w('none')) =>
    text ? { label, text: displayText(text), isCode: true } : { label, text: otherwise };
  if (metadata.store === 'consul') {
    return [
      number(w('createIndex'), metadata.createIndex),
      { ...number(w('modifyIndex'), metadata.modifyIndex), isMain: true },
      number(w('lockIndex'), metadata.lockIndex),
      { label: w('flags'), text: metadata.flags, isMain: metadata.flags !== '0' },
      { ...code(w('session'), metadata.session), isMain: Boolean(metadata.session) },
    ];
  }
  const when = (atMs: number, zxid: string) => `${formatWhen(atMs, nowMs)} (${zxid})`;
  const acl = metadata.acl?.map(({ scheme, id, permissions }) => `${scheme}:${id}:${permissions}`);
  return [
    { label: w('created'), text: when(metadata.createdAtMs, metadata.createdZxid) },
    {
      label: w('modified'),
      text: when(metadata.modifiedAtMs, metadata.modifiedZxid),
      isMain: true,
    },
    number(w('dataVersion'), metadata.dataVersion),
    number(w('childVersion'), metadata.childVersion),
    number(w('aclVersion'), metadata.aclVersion),
    { ...number(w('children'), metadata.childCount), isMain: metadata.childCount > 0 },
    {
      ...code(w('ephemeralOwner'), metadata.ephemeralOwner),
      isMain: Boolean(metadata.ephemeralOwner),
    },
    code(w('acl'), acl?.join(', '), w('aclHidden')),
  ];
}
