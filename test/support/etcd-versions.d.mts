export * from './etcd-versions.ts';
