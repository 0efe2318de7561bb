// Messages about connections to ZooKeeper and Consul.
import { defineMessages } from '#base/message.ts';

export const storesMessage = defineMessages('stores', {
  invalidAddress: {
    en: 'the address is not a valid ZooKeeper or Consul address',
    zh: '该地址不是有效的 ZooKeeper 或 Consul 地址',
  },
  invalidAddressHint: {
    en: 'Use zookeeper://host:2181[,host:2181][/chroot] or consul://host:8500[?dc=name], without credentials.',
    zh: '请使用 zookeeper://host:2181[,host:2181][/chroot] 或 consul://host:8500[?dc=name]，不要包含凭据。',
  },
  etcdOnly: {
    en: '{name} is a read-only {product} connection, which lacks this feature',
    zh: '{name} 是只读的 {product} 连接，不支持此功能',
  },
  etcdOnlyHint: {
    en: 'Its keys can be listed, searched, exported, compared and copied to an etcd cluster.',
    zh: '可以列出、搜索、导出和比较其中的键，或将其复制到 etcd 集群。',
  },
  otherProduct: {
    en: 'a saved connection cannot be changed to another type of server',
    zh: '已保存的连接不能改为其他类型的服务器',
  },
  otherProductHint: { en: 'Add a new connection instead.', zh: '请改为添加新连接。' },
  tooManyKeys: {
    en: 'more than {max} keys would have to be listed',
    zh: '需要列出的键超过 {max} 个',
  },
  tooManyKeysHint: { en: 'Choose a longer prefix.', zh: '请使用更长的前缀。' },
  keyDenied: { en: 'the ACL does not permit reading {key}', zh: 'ACL 不允许读取 {key}' },
  keyDeniedHint: {
    en: 'Connect with a login or token that has permission.',
    zh: '请使用具有权限的登录名或令牌连接。',
  },
  stillInSource: {
    en: '{key} exists in {name} although the comparison did not see it, so nothing was written',
    zh: '{key} 存在于 {name} 中，但比较时未发现它，因此未写入任何内容',
  },
  stillInSourceHint: {
    en: 'Compare again, with a login or token that may read this key.',
    zh: '请使用有权读取此键的登录名或令牌重新比较。',
  },
  noDeletesFromUnreadable: {
    en: 'some keys of {name} cannot be read, so keys that seem to be missing from it are not deleted',
    zh: '{name} 的部分键无法读取，因此不会删除看似缺失的键',
  },
});
