import { exposesSecrets } from '#common/values/sensitive.ts';
import type { DecoderClient } from '#components/values/decoder-client.svelte.ts';
import type { KeyDetail } from '#contract/keys/rows.ts';
import type { DecodedValue } from '#contract/values/decoded.ts';
import { equalBytes } from '#lib/bytes.ts';

interface Result {
  of: KeyDetail;
  isRevealed: boolean;
  decoded: DecodedValue | null;
  error: unknown;
}

/** The decoded form of the open value. Revealing applies to that value only, not to another key or revision. */
export class Decoding {
  readonly decoder: DecoderClient;
  showsManagedFields = $state(false);
  /** Whether a revealed Secret shows its entries as text instead of base64. */
  showsStringData = $state(false);
  readonly #detail: () => KeyDetail | null;
  #last: KeyDetail | null = null;
  #revealed = $state.raw<KeyDetail | null>(null);
  #result = $state.raw<Result | null>(null);
  #requests = 0;
  /** The results of earlier requests are outdated. */
  #oldestWanted = 0;

  constructor(decoder: DecoderClient, detail: () => KeyDetail | null) {
    this.decoder = decoder;
    this.#detail = detail;
  }

  /** It keeps its identity when the same revision is read again, so that a refresh does not reset the viewer. */
  readonly #item: KeyDetail | null = $derived.by(() => {
    const [detail, last] = [this.#detail(), this.#last];
    const isSame =
      detail !== null &&
      last?.modRevision === detail.modRevision &&
      equalBytes(last.key, detail.key) &&
      equalBytes(last.value, detail.value);
    if (!isSame) this.#last = detail;
    return this.#last;
  });
  readonly #isNeeded: boolean = $derived.by(
    () => this.#item !== null && this.decoder.needs(this.#item.key, this.#item.value),
  );
  readonly #current: Result | null = $derived(
    this.#isNeeded && this.#result?.of === this.#item ? this.#result : null,
  );

  readonly isRevealed: boolean = $derived(this.#item !== null && this.#revealed === this.#item);
  /** Whether the open value has no result yet, or one with secrets that were hidden again. */
  readonly isPending: boolean = $derived(
    this.#isNeeded && (this.#current === null || (this.#current.isRevealed && !this.isRevealed)),
  );
  /** While a rewritten value is decoded, the previous result of the same key stays, unless it was revealed. */
  readonly #shown: Result | null = $derived.by(() => {
    const [item, result] = [this.#item, this.#result];
    if (!this.isPending) return this.#current;
    return item && result && !result.isRevealed && equalBytes(result.of.key, item.key)
      ? result
      : null;
  });
  /** The stored value that `decoded` belongs to. Null while nothing may be shown. */
  readonly stored: KeyDetail | null = $derived(
    this.isPending ? (this.#shown?.of ?? null) : this.#item,
  );
  /** Null for an ordinary value, and until the first result. */
  readonly decoded: DecodedValue | null = $derived(this.#shown?.decoded ?? null);
  readonly error: unknown = $derived(this.#shown?.error ?? null);
  /** Whether the stored bytes expose secret data. Those of an encrypted value do not. */
  readonly #exposes: boolean = $derived(
    [this.#item, this.stored].some((item) => item !== null && exposesSecrets(item, this.decoded)),
  );
  readonly isSensitive: boolean = $derived(this.#exposes || this.decoded?.isSensitive === true);
  /** Whether the stored bytes must not be shown, copied or edited. */
  readonly hidesBytes: boolean = $derived(this.#exposes && !this.isRevealed);

  reveal(isRevealed: boolean): void {
    this.#revealed = isRevealed ? this.#item : null;
  }

  /** Decodes the open value. It reads its inputs synchronously, so an effect calls it again when one changes. */
  async load(): Promise<void> {
    const [of, isRevealed, request] = [this.#item, this.isRevealed, ++this.#requests];
    const { showsManagedFields: managedFields, showsStringData: stringData } = this;
    const options = { reveal: isRevealed, managedFields, stringData };
    void this.decoder.settings;
    if (of === null || !this.#isNeeded) {
      this.#oldestWanted = request;
      this.#result = null;
      return;
    }
    const outcome = await this.decoder.decode(of, options).then(
      (decoded) => ({ decoded, error: null }),
      (error: unknown) => ({ decoded: null, error }),
    );
    // A result that is not the newest still counts, or a key that is rewritten faster than it is decoded would never appear.
    if (request < this.#oldestWanted) return;
    this.#oldestWanted = request;
    this.#result = { of, isRevealed, ...outcome };
  }
}
