import { expect } from 'vitest';
import { type RangeRequest, RangeResponse } from '#proto/etcd/rpc.ts';
import { HeaderWriter } from '../../api/header-writer.ts';
import { RangeWriter } from '../../api/kv/range-writer.ts';
import type { StateMachine } from '../types.ts';

const HEADER = { clusterId: 7n, memberId: 2n ** 63n, revision: 300, raftTerm: 2 };

/** Checks that `walkKeys` and `listKeys` encode the same bytes as `range` followed by the generated codec. */
export class WalkCheck {
  readonly #writer = new RangeWriter(new HeaderWriter());
  readonly #pairs = new RangeWriter(new HeaderWriter());
  /** The number of requests that each of them served. */
  walks = 0;
  lists = 0;

  compare(state: StateMachine, request: RangeRequest, response: RangeResponse): void {
    this.#writer.begin(HEADER);
    const walked = state.walkKeys(request, this.#writer);
    if (walked === undefined) return;
    this.walks++;
    const { bytes, pairs } = this.#writer.finish(walked);
    expect(pairs).toBe(response.kvs.length);
    const expected = RangeResponse.encode({ ...response, header: HEADER }).finish();
    expect(bytes.equals(expected)).toBe(true);
    const listed = state.listKeys(request, this.#pairs);
    if (listed === undefined) return;
    this.lists++;
    expect(this.#writer.around(HEADER, listed).bytes.equals(expected)).toBe(true);
  }
}
