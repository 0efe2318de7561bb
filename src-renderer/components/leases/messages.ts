import type { Catalogue, Messages, Translation } from '#lib/i18n/catalogue.ts';

/** Messages about the lease that a deleted key had. */
const en = {
  short: 'lease',
  shortShared: 'all had lease',
  short_expired: 'expired',
  short_revoked: 'revoked',
  short_ended: 'ended',
  short_outlived: 'outlived it',
  short_outlivedAll: 'outlived them',
  shared: 'All {n} keys had this lease.',
  none: 'The key had no lease, so a client deleted it.',
  had: 'The key had lease {id}.',
  had_exists: 'The key had lease {id}, which still exists.',
  had_expired: 'The key had lease {id}, which has expired.',
  had_revoked: 'The key had lease {id}, which was revoked.',
  had_ended: 'The key had lease {id}, which has expired or was revoked.',
  outlived: 'The lease outlived the key, so a client deleted the key itself.',
  renewed: 'The lease was last seen renewing at {time}.',
  renewedBeforeGap:
    'The lease was renewed at {time}, and possibly later, while Raftdeck was not observing it.',
  show: 'Show lease',
} as const satisfies Catalogue;

const zh: Translation<typeof en> = {
  short: '租约',
  shortShared: '均绑定租约',
  short_expired: '已到期',
  short_revoked: '已被撤销',
  short_ended: '已结束',
  short_outlived: '当时仍存在',
  short_outlivedAll: '当时仍存在',
  shared: '这 {n} 个键都曾绑定此租约。',
  none: '该键没有租约，因此是客户端删除了它。',
  had: '该键曾绑定租约 {id}。',
  had_exists: '该键曾绑定租约 {id}，此租约仍然存在。',
  had_expired: '该键曾绑定租约 {id}，此租约已到期。',
  had_revoked: '该键曾绑定租约 {id}，此租约已被撤销。',
  had_ended: '该键曾绑定租约 {id}，此租约已到期或被撤销。',
  outlived: '键被删除后租约依然存在，因此是客户端直接删除了该键。',
  renewed: '最近一次见到续约是在 {time}。',
  renewedBeforeGap: '租约在 {time} 续约过，此后在 Raftdeck 未观察期间也可能续约过。',
  show: '查看租约',
};

export const deletedLeaseMessages: Messages<typeof en> = { en, zh };
