// Messages about the content of imported files.
import { defineMessages } from '#base/message.ts';

export const importsMessage = defineMessages('imports', {
  // Limits
  pieceTooLarge: {
    en: 'a line or value is larger than the limit of {mib} MiB',
    zh: '某一行或某个值超过了 {mib} MiB 的上限',
  },
  quoteTooLong: {
    en: 'a quote is not closed within the limit of {max} lines',
    zh: '引号在 {max} 行的上限内没有闭合',
  },
  yamlTooLarge: {
    en: 'a top-level entry in YAML is limited to {mib} MiB; convert the file to JSON',
    zh: 'YAML 的单个顶层条目不能超过 {mib} MiB，请将文件转换为 JSON',
  },
  manifestTooLarge: {
    en: 'a Kubernetes object or List is limited to {mib} MiB; export fewer objects, or one YAML document per object',
    zh: 'Kubernetes 对象或 List 不能超过 {mib} MiB，请减少导出的对象，或将每个对象导出为单独的 YAML 文档',
  },
  tooDeep: {
    en: 'the nesting is deeper than the limit of {max} levels',
    zh: '嵌套超过了 {max} 层的上限',
  },
  tooManyAliases: {
    en: 'the aliases expand to more than {max} values or {mib} MiB',
    zh: '别名展开后超过了 {max} 个值或 {mib} MiB',
  },
  packedTooWell: {
    en: 'the file unpacks to more than {mib} MiB and {ratio} times its size; unpack it first',
    zh: '文件解压后超过 {mib} MiB 且为原大小的 {ratio} 倍以上，请先解压',
  },
  tooManyRepeats: {
    en: 'more than {max} entries repeat an earlier key; remove the duplicates',
    zh: '超过 {max} 个条目重复了前面的键；请删除重复项',
  },
  tooManyPackedLines: {
    en: 'the file unpacks to more than {ratio} lines for each of its bytes; unpack it and remove the empty lines',
    zh: '文件的每个字节解压后超过 {ratio} 行，请先解压并删除空行',
  },
  outOfMemory: {
    en: 'the file has too many keys to check at once; split it',
    zh: '文件中的键太多，无法一次检查，请拆分文件',
  },
  otherReading: {
    en: 'The file also fits another format, which gives different keys or values: {others}.',
    zh: '该文件也符合另一种格式，按其读取会得到不同的键或值：{others}。',
  },
  mayBeBase64: {
    en: 'The values look like base64, but are imported as they are. If this file is for Consul, choose the format consul to decode them.',
    zh: '这些值看起来是 base64，但会按原样导入。如果这是 Consul 的文件，请选择 consul 格式以解码。',
  },
  v2Folder: {
    en: 'this is a folder of etcd v2 ("dir": true), and v3 has no folders; remove the entry, or skip the errors',
    zh: '这是 etcd v2 的目录（"dir": true），而 v3 没有目录；请删除该条目，或跳过错误',
  },
  mayBeKeysOnly: {
    en: 'The file may list keys without their values, as etcdctl get --keys-only does, so it can only create keys.',
    zh: '该文件可能只有键而没有值（如 etcdctl get --keys-only 的输出），因此只能用于创建键。',
  },
  mayBeError: {
    en: 'The file may be an error response, so it can only create keys unless you choose its format.',
    zh: '该文件可能是错误响应，因此除非指定其格式，否则只能用于创建键。',
  },

  // Errors
  incompleteFile: {
    en: 'the file may be incomplete, so it does not show which keys {prefix} should have',
    zh: '文件可能不完整，因此无法确定 {prefix} 下应有哪些键',
  },
  emptyFile: {
    en: 'the file is empty, so it does not show which keys {prefix} should have',
    zh: '文件为空，因此无法确定 {prefix} 下应有哪些键',
  },
  noKeyBelow: { en: 'the file has no key below {prefix}', zh: '文件中没有 {prefix} 下的键' },
  createOnly: {
    en: 'this file can only create keys, but it would overwrite existing values; nothing was written',
    zh: '该文件只能用于创建键，但导入会覆盖现有的值；未写入任何内容',
  },
  createOnlyHint: {
    en: 'Keep the existing values, or import a file that states each value, such as a Raftdeck export.',
    zh: '请保留现有的值，或导入明确给出每个值的文件，例如 Raftdeck 导出的文件。',
  },
  noKeys: { en: 'the file contains no keys', zh: '文件中没有键' },
  invalidEncoding: {
    en: 'the text is not valid {encoding}',
    zh: '文本不是有效的 {encoding}',
  },
  zeroByte: {
    en: 'the text contains a zero byte, as UTF-16 without a byte order mark does',
    zh: '文本含有零字节，没有字节顺序标记的 UTF-16 文本即是如此',
  },
  damagedText: {
    en: 'the text is not valid {encoding}, although its byte order mark says so; correct this line',
    zh: '文本不是有效的 {encoding}，与其字节顺序标记不符，请更正该行',
  },
  notText: {
    en: 'the file is binary or UTF-32; save it as UTF-8',
    zh: '该文件是二进制文件或 UTF-32 文本，请另存为 UTF-8',
  },
  unknownFormat: {
    en: 'the file is not in a known format; choose one (--format) to see its errors',
    zh: '无法识别文件的格式，请选择一种格式（--format）以查看具体错误',
  },
  fieldsOutput: {
    en: 'the output of etcdctl -w fields is not supported; export the keys with -w json',
    zh: '不支持 etcdctl -w fields 的输出，请用 -w json 导出',
  },
  watchOutput: {
    en: 'the file is the output of a watch, which lists changes; export the keys with etcdctl get --prefix -w json',
    zh: '该文件是监听的输出，列出的是变更；请用 etcdctl get --prefix -w json 导出键',
  },
  colonExpected: {
    en: 'expected key:value; if a value has several lines, export the keys with consul kv export',
    zh: '此处应为 key:value；如果某个值有多行，请用 consul kv export 导出',
  },
  notHexadecimal: {
    en: 'the entry "{start}…" is not a key and a value in hexadecimal; export the keys again, to a new file',
    zh: '条目 "{start}…" 不是十六进制的键和值；请重新将键导出到一个新文件',
  },
  notDbxBundle: {
    en: "the file is not a complete dbx bundle of version 1; export the keys again, or use dbx's CSV export",
    zh: '该文件不是完整的第 1 版 dbx 导出包；请重新导出键，或使用 dbx 的 CSV 导出',
  },
  dbxField: {
    en: 'the {name} needs its data and the encoding utf8 or base64; correct the entry, or skip the errors',
    zh: '{name} 需要包含数据，且编码应为 utf8 或 base64；请修正该条目，或跳过错误',
  },
  nameExpected: {
    en: 'expected a name in double quotes, but found {found}',
    zh: '此处应为带双引号的名称，实际为 {found}',
  },
  unclosedComment: { en: 'a comment is not closed', zh: '注释没有闭合' },
  loneSurrogate: {
    en: 'an escape is not a valid Unicode character',
    zh: '某个转义序列不是有效的 Unicode 字符',
  },
  iniFile: {
    en: 'INI and TOML files with [sections] are not supported; convert the file to YAML or JSON',
    zh: '不支持带 [节] 的 INI 和 TOML 文件，请将其转换为 YAML 或 JSON',
  },
  markupFile: {
    en: 'XML files and Markdown tables are not supported; convert the file to CSV, YAML or JSON',
    zh: '不支持 XML 文件和 Markdown 表格，请将其转换为 CSV、YAML 或 JSON',
  },
  errorResponse: {
    en: 'the file is an error response, not a list of keys; repeat the request that produced it',
    zh: '该文件是错误响应而不是键列表，请重新执行生成它的请求',
  },
  afterQuote: {
    en: 'text follows the closing quote; escape the quotes inside the value',
    zh: '结束引号之后还有文本，请转义值中的引号',
  },
  commentRow: {
    en: 'the row starts with #, but CSV has no comments; if it is a key, put it in double quotes',
    zh: '该行以 # 开头，但 CSV 没有注释；如果它是键，请用双引号括起来',
  },
  rowTooWide: {
    en: 'the row has {n} cells, but the header has {max}; quote values that contain the delimiter',
    zh: '该行有 {n} 个单元格，而表头只有 {max} 个，请为包含分隔符的值加上引号',
  },
  repeatedField: { en: 'the field "{name}" is given twice', zh: '字段 "{name}" 出现了两次' },
  unknownAlias: {
    en: 'the alias *{name} is undefined or refers to itself',
    zh: '别名 *{name} 未定义或引用了自身',
  },
  complexKey: {
    en: 'a name must be text, not a list or mapping',
    zh: '名称必须是文本，不能是列表或映射',
  },
  notMapping: { en: '"{name}" is not a mapping', zh: '"{name}" 不是映射' },

  // What was left out
  column: { en: 'column "{name}"', zh: '列 "{name}"' },
  field: { en: 'field "{name}"', zh: '字段 "{name}"' },
  tag: { en: 'tag {name}', zh: '标签 {name}' },
  title: { en: 'line {line}, above the header', zh: '表头之前的第 {line} 行' },
  repeatedHeader: { en: 'line {line}, which repeats the header', zh: '与表头重复的第 {line} 行' },
  empty: { en: 'the empty object or list "{name}"', zh: '空对象或空列表 "{name}"' },
  rest: { en: 'everything after the error in line {line}', zh: '第 {line} 行错误之后的全部内容' },
  lines: {
    en: 'lines {first} to {last}, which have an error',
    zh: '有错误的第 {first} 至 {last} 行',
  },
  others: { en: '{n} more', zh: '另外 {n} 项' },

  // Warnings
  incomplete: {
    en: 'The file is incomplete: its request had a limit, and more keys exist.',
    zh: '文件不完整：生成它的请求设置了数量上限，还有更多的键。',
  },
  mayBeTitle: {
    en: 'Line {line} looks like a title, but is read as the key "{key}". If it is a title, remove the line from the file.',
    zh: '第 {line} 行看起来是标题，但被读取为键 "{key}"。如果它是标题，请从文件中删除该行。',
  },
  otherResponse: {
    en: 'The file is a response of etcd that lists no keys, so its fields are read as keys. To export keys, use etcdctl get --prefix -w json.',
    zh: '该文件是 etcd 的响应，但其中没有键列表，因此其字段被读取为键。如需导出键，请使用 etcdctl get --prefix -w json。',
  },
  unnamedColumns: {
    en: 'The keys are read from the column "{key}", and the values from "{value}". To read other columns, name them key and value.',
    zh: '键从 "{key}" 列读取，值从 "{value}" 列读取。要读取其他列，请将它们命名为 key 和 value。',
  },
  paddedKey: {
    en: 'Keys start or end with spaces, which are kept. The first is in line {line}.',
    zh: '有些键的开头或结尾带有空格，这些空格会被保留。第一个在第 {line} 行。',
  },
  oversized: {
    en: "Values larger than etcd's default limit of 1.5 MiB: {n}, the first in line {line}. The cluster rejects them unless --max-request-bytes is raised.",
    zh: '有 {n} 个值超过 etcd 默认的 1.5 MiB 上限，第一个在第 {line} 行。除非调高 --max-request-bytes，否则集群会拒绝它们。',
  },

  // Export
  variableHasReturn: {
    en: 'cannot export {key} as a variable: .env readers do not preserve its carriage return',
    zh: '无法将 {key} 导出为变量：.env 读取程序不会保留其中的回车符',
  },
});
