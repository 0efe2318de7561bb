import type { MemberUpdate } from '#proto/raftdeck/internal.ts';
import { nodeError } from '../errors.ts';
import { updateRefusal } from '../membership/change-check.ts';
import type { ApplyContext } from './context.ts';

/** Updates a member's peer URLs. The Raft configuration does not change. */
export function applyMemberUpdate(
  { members }: ApplyContext,
  request: MemberUpdate,
): Record<string, never> {
  const refusal = updateRefusal(members, request);
  if (refusal !== undefined) throw nodeError(refusal);
  members.update(request);
  return {};
}
