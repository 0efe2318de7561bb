// Messages about nodes that store their data in PostgreSQL.
import { defineMessages } from '#base/message.ts';

export const databaseMessage = defineMessages('database', {
  unusable: { en: 'the database cannot be used: {cause}', zh: '无法使用数据库：{cause}' },
  unusableWithAdvice: {
    en: 'the database cannot be used: {cause}; {advice}',
    zh: '无法使用数据库：{cause}；{advice}',
  },
  passwordRequired: { en: 'the server requires a password', zh: '服务器要求提供密码' },
  addPassword: { en: 'add the password to the database URL', zh: '请在数据库 URL 中添加密码' },
  correctPassword: { en: 'correct the password in the URL', zh: '请更正 URL 中的密码' },
  createDatabase: { en: 'create it with createdb', zh: '请使用 createdb 创建该数据库' },
  createUser: {
    en: 'create the user, or allow it in pg_hba.conf',
    zh: '请创建该用户，或在 pg_hba.conf 中允许其连接',
  },
  grantCreate: {
    en: 'the user must own the database or have permission to create tables in it',
    zh: '该用户必须是数据库的所有者，或拥有建表权限',
  },
  startDatabase: {
    en: 'start the database, or correct its address',
    zh: '请启动数据库，或更正其地址',
  },
  useCertificateName: {
    en: "use a host name that is in the server's certificate, or put sslmode=verify-ca and sslrootcert in the URL",
    zh: '请使用服务器证书中包含的主机名，或在 URL 中设置 sslmode=verify-ca 和 sslrootcert',
  },
  addRootCert: {
    en: 'name its CA certificate with sslrootcert=FILE in the URL, or use sslmode=require without a root certificate to skip verification',
    zh: '请在 URL 中用 sslrootcert=FILE 指定其 CA 证书，或使用 sslmode=require 且不提供根证书以跳过验证',
  },
  renewCertificate: {
    en: "renew the server's certificate, or use sslmode=require without a root certificate to skip verification",
    zh: '请更新服务器证书，或使用 sslmode=require 且不提供根证书以跳过验证',
  },
  protectPassfile: {
    en: 'the password file is ignored until you run chmod 600 {file}',
    zh: '密码文件已被忽略，请先运行 chmod 600 {file}',
  },
  wrongCertificateName: {
    en: "the server's certificate is not valid for {host}",
    zh: '服务器证书对 {host} 无效',
  },
  noRootCert: {
    en: 'the root certificate {file} does not exist',
    zh: '根证书 {file} 不存在',
  },
  noTlsFile: { en: '{name} names {file}, which does not exist', zh: '{name} 指定的 {file} 不存在' },
  correctPath: { en: 'correct the path, or remove the setting', zh: '请更正路径，或删除该设置' },
  correctTlsFiles: {
    en: 'correct sslrootcert, sslcrl, sslcert, sslkey or sslpassword',
    zh: '请更正 sslrootcert、sslcrl、sslcert、sslkey 或 sslpassword',
  },
  noTls: {
    en: 'the server does not support TLS',
    zh: '服务器不支持 TLS',
  },
  enableTls: {
    en: 'turn ssl on in the server, or use sslmode=disable',
    zh: '请在服务器上开启 ssl，或使用 sslmode=disable',
  },
  useTls: {
    en: 'use sslmode=require, or allow the connection in pg_hba.conf',
    zh: '请使用 sslmode=require，或在 pg_hba.conf 中允许该连接',
  },
  notPostgres: {
    en: 'the server did not respond as PostgreSQL does',
    zh: '服务器的响应不符合 PostgreSQL 协议',
  },
  noChannelBinding: {
    en: 'channel_binding=require is set, but the server does not use channel binding',
    zh: '已设置 channel_binding=require，但服务器未使用通道绑定',
  },
  enableChannelBinding: {
    en: 'connect with TLS, and use scram-sha-256 in pg_hba.conf',
    zh: '请使用 TLS 连接，并在 pg_hba.conf 中使用 scram-sha-256',
  },
  methodNotAllowed: {
    en: "require_auth does not allow the server's authentication method, {method}",
    zh: 'require_auth 不允许服务器的认证方式 {method}',
  },
  changeMethod: {
    en: 'change require_auth, or the method in pg_hba.conf',
    zh: '请修改 require_auth 或 pg_hba.conf 中的认证方式',
  },
  usePasswordLogin: {
    en: 'let the user log in with a password or a certificate in pg_hba.conf',
    zh: '请在 pg_hba.conf 中允许该用户使用密码或证书登录',
  },
  noUsableHost: {
    en: 'none of the hosts accepts writes ({reasons})',
    zh: '没有任何主机接受写入（{reasons}）',
  },
  startPrimary: {
    en: 'start the primary, or promote a standby',
    zh: '请启动主库，或提升一个备库',
  },
  allowConnections: {
    en: 'raise the connection limit; a node needs two connections and uses up to nine',
    zh: '请提高连接数上限；每个节点至少需要 2 个连接，最多使用 9 个',
  },
  sharedSession: {
    en: 'a connection pooler shares sessions among its clients',
    zh: '连接池在多个客户端之间共享会话',
  },
  useSessionMode: {
    en: 'connect directly, or set pool_mode = session and server_reset_query = DISCARD ALL in the pooler',
    zh: '请直接连接，或在连接池中设置 pool_mode = session 和 server_reset_query = DISCARD ALL',
  },
  standby: { en: 'the server is a standby', zh: '该服务器是备库' },
  usePrimary: { en: 'connect to the primary', zh: '请连接到主库' },
  readOnly: { en: 'the server is read-only', zh: '该服务器处于只读模式' },
  usePrimaryOrAllowWrites: {
    en: 'connect to the primary, or turn default_transaction_read_only off',
    zh: '请连接到主库，或关闭 default_transaction_read_only',
  },
  tablesIncomplete: { en: 'the tables are missing or incomplete', zh: '表缺失或不完整' },
  finishRestore: { en: 'finish restoring the database', zh: '请先完成数据库的恢复' },
  foreignTables: {
    en: 'the database contains tables of another application: {names}',
    zh: '数据库中存在其他应用的表：{names}',
  },
  foreignTablesHint: {
    en: 'Create a dedicated database for the nodes, and pass it in --database-url.',
    zh: '请为节点创建专用数据库，并通过 --database-url 指定。',
  },
  schemaNotInPath: {
    en: 'the search_path of the database user does not include the schema {name}',
    zh: '数据库用户的 search_path 不包含模式 {name}',
  },
  schemaNotInPathHint: {
    en: 'Add the schema to search_path, and grant the user access to it.',
    zh: '请将该模式加入 search_path，并授予该用户访问权限。',
  },
  unsupportedFormat: {
    en: 'the database uses format {format}, but this version supports format {supported}',
    zh: '数据库的格式为 {format}，但此版本仅支持格式 {supported}',
  },
  unsupportedFormatHint: {
    en: 'Use the version of Raftdeck that created it, or a newer one.',
    zh: '请使用创建该数据库的 Raftdeck 版本或更新的版本。',
  },
  undecodableSettings: {
    en: 'the authentication settings in the database cannot be decoded: {reason}',
    zh: '无法解码数据库中的身份认证设置：{reason}',
  },
  undecodableSettingsHint: {
    en: 'Restore the database from a backup.',
    zh: '请从备份恢复数据库。',
  },
});
