import type { TextMatch } from '#contract/keys/search.ts';
import { mayBeCredential } from '#contract/values/credentials.ts';
import type { ValuePreview } from '#contract/values/preview.ts';

/**
 * Masks a preview that looks like a credential, because the list shows values that the user has not asked for. `found`
 * is the excerpt of a search, which can come from beyond the preview.
 */
export function maskCredentials(
  key: Uint8Array,
  preview: ValuePreview,
  found: TextMatch | null = null,
): ValuePreview {
  const excerpt = found === null ? '' : found.before + found.match + found.after;
  const isCredential = [preview.text, excerpt].some(
    (text) => text !== '' && mayBeCredential(key, text),
  );
  return isCredential ? { ...preview, kind: 'masked', text: '' } : preview;
}
