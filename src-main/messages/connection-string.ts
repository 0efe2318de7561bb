// Messages about PostgreSQL connection strings. They never quote a value, which may be part of a password.
import { defineMessages } from '#base/message.ts';

export const connectionStringMessage = defineMessages('connectionString', {
  form: {
    en: 'the connection string must have the form postgres://user:password@host:5432/database or host=… dbname=…',
    zh: '连接字符串的格式必须为 postgres://user:password@host:5432/database 或 host=… dbname=…',
  },
  encodeHint: {
    en: 'In a URL, write / as %2F, @ as %40, & as %26, = as %3D and % as %25 inside a password or another value.',
    zh: '在 URL 中，密码或其他值里的 / 请写作 %2F，@ 写作 %40，& 写作 %26，= 写作 %3D，% 写作 %25。',
  },
  quoteHint: {
    en: "Put a value that has spaces in single quotes, and write ' as \\' and \\ as \\\\.",
    zh: "含空格的值请用单引号括起，并将 ' 写作 \\'，\\ 写作 \\\\。",
  },
  percent: {
    en: 'the database URL has invalid percent-encoding',
    zh: '数据库 URL 中的百分号编码无效',
  },
  unknown: { en: 'unknown connection parameter {name}', zh: '未知的连接参数 {name}' },
  unknownHint: {
    en: 'Correct its spelling or remove it. Server settings go into options, as in options=-csearch_path=keys.',
    zh: '请更正拼写或将其删除。服务器设置请写在 options 中，例如 options=-csearch_path=keys。',
  },
  unsupported: {
    en: 'the connection parameter {name} is not supported',
    zh: '不支持连接参数 {name}',
  },
  removeHint: { en: 'Remove the parameter.', zh: '请删除该参数。' },
  choice: {
    en: 'the connection parameter {name} must be one of {choices}',
    zh: '连接参数 {name} 必须是以下值之一：{choices}',
  },
  integer: {
    en: 'the connection parameter {name} must be an integer',
    zh: '连接参数 {name} 必须是整数',
  },
  port: {
    en: 'the database port must be a number from 1 to 65535',
    zh: '数据库端口必须是 1 到 65535 之间的数字',
  },
  address: {
    en: 'the connection parameter hostaddr must be an IP address',
    zh: '连接参数 hostaddr 必须是 IP 地址',
  },
  counts: {
    en: 'the connection parameter {name} has {count} values for {hosts} hosts',
    zh: '连接参数 {name} 有 {count} 个值，但主机有 {hosts} 个',
  },
  weakMode: {
    en: '{name} cannot be used with sslmode={mode}',
    zh: '{name} 不能与 sslmode={mode} 同时使用',
  },
  weakModeHint: { en: 'Use sslmode=verify-full.', zh: '请使用 sslmode=verify-full。' },
  versions: {
    en: 'ssl_min_protocol_version is above ssl_max_protocol_version',
    zh: 'ssl_min_protocol_version 高于 ssl_max_protocol_version',
  },
  noService: {
    en: 'the database service {name} is not defined in {files}',
    zh: '{files} 中未定义数据库服务 {name}',
  },
  noServiceHint: {
    en: 'Correct the name, or set PGSERVICEFILE to the file that defines it.',
    zh: '请更正名称，或将 PGSERVICEFILE 设为定义该服务的文件。',
  },
  serviceLine: {
    en: 'line {line} of the service file {file} must have the form parameter=value',
    zh: '服务文件 {file} 的第 {line} 行必须采用 parameter=value 格式',
  },
});
