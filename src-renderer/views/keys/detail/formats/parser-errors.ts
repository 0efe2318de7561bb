/** Translates the syntax errors shown under the editor. */

/** Our own errors. `{found}` is a piece of the edited text. */
export const PARSER_ERRORS = {
  xmlMismatch: { en: '{found} has no matching opening tag', zh: '{found} 没有对应的开始标签' },
  xmlUnclosed: { en: 'a tag is not closed', zh: '有标签未闭合' },
  xmlMalformed: { en: 'the markup is not well-formed', zh: '标记格式有误' },
  yamlEntry: {
    en: 'the indentation is wrong, or the value needs quotes',
    zh: '缩进有误，或值应加引号',
  },
  yamlUnclosed: {
    en: 'a quote or bracket above is not closed, or this line needs more indentation',
    zh: '上方有引号或括号未闭合，或此行缩进不足',
  },
} as const;

/** V8's JSON parser reports no error codes, so its errors and those of the YAML parser are matched by their text. */
const CHINESE: Readonly<Record<string, string>> = {
  'Unexpected end of JSON input': '内容不完整',
  "Unexpected token '{found}'": '此处不应有 {found}',
  'Unexpected character {found}': '此处不应有字符 {found}',
  'Unexpected string': '此处不应有字符串',
  'Unexpected number': '此处不应有数字',
  'Unexpected non-whitespace character after JSON at position {n}': 'JSON 结束之后还有内容',
  "Expected property name or '}'": '此处应为属性名或 }',
  'Expected double-quoted property name': '此处应为双引号中的属性名',
  "Expected ':' after property name": '属性名之后应为冒号',
  "Expected ',' or '}' after property value": '属性值之后应为逗号或 }',
  "Expected ',' or ']' after array element": '数组元素之后应为逗号或 ]',
  'Unterminated string': '字符串缺少结尾的引号',
  'Bad control character in string literal': '字符串中有控制字符，应写成转义形式',
  'Bad escaped character': '转义字符有误',
  'Bad Unicode escape': 'Unicode 转义有误',
  'No number after minus sign': '负号之后应为数字',
  'Unterminated fractional number': '小数点之后应为数字',
  'Exponent part is missing a number': '指数部分缺少数字',
  '{found} is not valid JSON': '{found} 不是有效的 JSON',
  'a name is repeated': '键重复',
  'an alias has no anchor': '别名没有对应的锚点',
  'tab characters must not be used in indentation': '缩进不能用制表符',
  'can not read a block mapping entry; a multiline key may not be an implicit key':
    '键之后应有冒号和值',
  "expected ':' after a mapping key": '键之后应有冒号和值',
  'end of the stream or a document separator is expected': '此行与上文的结构不符',
  'missed comma between flow collection entries': '各项之间缺少逗号',
  'expected the node content, but found {found}': '此处不应有 {found}',
  'unexpected end of the stream within a double quoted scalar': '缺少结尾的双引号',
  'unexpected end of the stream within a single quoted scalar': '缺少结尾的单引号',
  'unexpected end of the stream within a flow collection': '缺少结尾的括号',
  'unknown escape sequence': '转义字符有误',
  'the stream contains non-printable characters': '含有不可打印的字符',
  ...Object.fromEntries(Object.values(PARSER_ERRORS).map(({ en, zh }) => [en, zh])),
};

/** Returns the Chinese text of a parser error, or the original text if it is unknown. */
export function parserErrorInChinese(message: string): string {
  for (const [en, zh] of Object.entries(CHINESE)) {
    const [head = '', tail] = en.split(/\{\w+\}/);
    if (message === en) return zh;
    if (tail === undefined || !message.startsWith(head) || !message.endsWith(tail)) continue;
    return zh.replace('{found}', () => message.slice(head.length, message.length - tail.length));
  }
  return message;
}
