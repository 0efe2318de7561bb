import type { CallParsed } from '#contract/calls.ts';

/** Beyond this number, the rule that has been quiet longest is forgotten. */
const MAX_TAGS = 200;

type Claim = CallParsed<'app.claimNotice'>;

/** Every window runs the saved notification rules. This class lets only one of them report the same events. */
export class NoticeClaims {
  readonly #lastGranted = new Map<string, Claim>();

  /** Returns false if another window has reported some of these events. That window also reports the rest. */
  claim(claim: Claim): boolean {
    const last = this.#lastGranted.get(claim.tag);
    const isReported =
      last !== undefined &&
      last.windowId !== claim.windowId &&
      claim.firstRevision <= last.lastRevision &&
      claim.lastRevision >= last.firstRevision;
    if (isReported) return false;
    this.#lastGranted.delete(claim.tag);
    this.#lastGranted.set(claim.tag, claim);
    const [oldest = ''] = this.#lastGranted.keys();
    if (this.#lastGranted.size > MAX_TAGS) this.#lastGranted.delete(oldest);
    return true;
  }
}
