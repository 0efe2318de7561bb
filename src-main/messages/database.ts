// Messages about nodes that store their data in PostgreSQL.
import { defineMessages } from '../base/message.ts';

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
    en: "use a host name that is in the server's certificate",
    zh: '请使用服务器证书中包含的主机名',
  },
  addRootCert: {
    en: 'add sslrootcert=FILE to the URL, where FILE is the CA certificate',
    zh: '请在 URL 中添加 sslrootcert=FILE，其中 FILE 为 CA 证书',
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
