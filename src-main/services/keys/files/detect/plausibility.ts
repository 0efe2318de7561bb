/** Rates how much a decoded text resembles writing, by its characters outside ASCII. */
import { type Language, PLACED_SYMBOL } from './latin-spelling.ts';

export interface Rating {
  /** Roughly the information content. The likelier of two decodings of the same bytes has fewer bits. */
  bits: number;
  /** The bytes that make no sense where they are. */
  misfits: number;
}

export type Rater = (text: string) => Rating;

const MISFIT_BITS = 12;
const LATIN_BITS = 3;
const NOT_ASCII = /[^\0-\x7f]/gu;

/** Rates the words that `words` matches. `bitsOf` returns null for a misfit. */
function rateWords(text: string, words: RegExp, bitsOf: (word: string) => number | null): Rating {
  let bits = 0;
  const rest = text
    .replace(PLACED_SYMBOL, () => {
      bits += LATIN_BITS;
      return ' ';
    })
    .replace(words, (word) => {
      const wordBits = countOf(word) === 0 ? null : bitsOf(word);
      bits += wordBits ?? 0;
      if (wordBits !== null) return '';
      // A single misplaced letter spoils a Latin word, so the others do not count against it.
      const count = countOf(word);
      if (count === 0 || count * 2 > word.length) return word;
      bits += (count - 1) * LATIN_BITS;
      return '\ufffd';
    });
  const misfits = countOf(rest);
  // No text has control characters.
  bits += (rest.match(/[\x80-\x9f]/g)?.length ?? 0) * MISFIT_BITS;
  return { bits: bits + misfits * MISFIT_BITS, misfits };
}

function countOf(text: string): number {
  return text.match(NOT_ASCII)?.length ?? 0;
}

function hasRegularCase(word: string): boolean {
  return !/\p{Ll}(?<!ß)\p{Lu}|\p{Lu}{2}(?!ß|s$)\p{Ll}/u.test(word);
}

/** Each word may be in another of the languages, as in a list of names. Words outside the main one cost `foreignBits`. */
export function latin(languages: readonly Language[], foreignBits = 4): Rater {
  return (text) => {
    const possible = languages.filter(({ needs }) => needs?.test(text) ?? true);
    const counts = new Map<Language, number>();
    let total = 0;
    const rating = rateWords(text.replace(/(?<=[a-z])(?=[A-Z])/g, ' '), /\p{L}+/gu, (word) => {
      const lower = word.replaceAll('İ', 'i').toLowerCase();
      const fitting = possible.filter((one) => one.word.test(lower) && !one.misplaced.test(lower));
      if (fitting.length === 0 || !hasRegularCase(word)) return null;
      total++;
      for (const one of fitting) counts.set(one, (counts.get(one) ?? 0) + 1);
      return countOf(word) * LATIN_BITS;
    });
    rating.bits += (total - Math.max(0, ...counts.values())) * foreignBits;
    return rating;
  };
}

/** `letters` are the most frequent first. `word` matches a well-formed word in lower case. */
function alphabet(letters: string, word: RegExp): Rater {
  const bitsOf = (letter: string) => {
    const rank = letters.indexOf(letter);
    return rank === -1 ? 9 : rank < 10 ? 3.5 : 5.5;
  };
  return (text) =>
    rateWords(text.replaceAll('№', '§'), /[\p{L}\p{M}]+/gu, (one) => {
      const lower = one.toLowerCase();
      if (!word.test(lower) || !hasRegularCase(one)) return null;
      const capitals = one.match(/\p{Lu}/gu)?.length ?? 0;
      return [...lower].reduce((sum, letter) => sum + bitsOf(letter), capitals);
    });
}

export const CYRILLIC: Rater = alphabet(
  'еаоинтрслквпдмуяыьзйбгчі',
  /^(?![ьыъ])[а-яёіїєґўјљњћђџ]+$/,
);
export const GREEK: Rater = alphabet('αοετνιρσμκηπλςυίγόδέάήχω', /^(?!.*ς.)[ΐά-ώ]+$/);
export const HEBREW: Rater = alphabet('יותמלהראנבשקספדגטםעןחכצז', /^(?!.*[ךםןףץ].)[א-ת]+$/);
export const ARABIC: Rater = alphabet('اليمروتةندفسبعحكقصجأطهخش', /^(?!.*ة\p{L})[ء-ْپچژکگ]+$/u);
export const THAI: Rater = alphabet('านรอ่เก้มัลงดีติสบวยแไคปทืุูห์ะ', /^(?![\p{M}ะาำ])[ก-๎]+$/u);

const FREQUENT_BITS = 9;
const ORDINARY_BITS = 13;
const PUNCTUATION = '\u3000、。，．：；？！（）「」『』《》【】“”‘’…—～·・';

/**
 * Rates an encoding with two bytes per character. Each standard puts its everyday characters into one range of first
 * bytes, `firstBytes`. Their second bytes start at `secondByte`.
 */
function ideographic(
  encoding: string,
  firstBytes: readonly [number, number],
  secondByte: number,
  frequent: RegExp,
): Rater {
  let ordinary: Set<string> | undefined;
  return (text) => {
    ordinary ??= charactersOf(encoding, firstBytes, secondByte);
    let [bits, misfits] = [0, 0];
    for (const { 0: char, index } of text.matchAll(NOT_ASCII)) {
      // An accented letter and the letter after it can form a character in the middle of a word.
      const isInWord = /[a-z]/i.test(text[index - 1] ?? '') && /[a-z]/.test(text[index + 1] ?? '');
      if (isInWord) misfits += 1;
      else if (frequent.test(char) || PUNCTUATION.includes(char)) bits += FREQUENT_BITS;
      else if (ordinary.has(char)) bits += ORDINARY_BITS;
      else misfits += /[\uff61-\uff9f\ufffd]/.test(char) ? 1 : 2;
    }
    return { bits: bits + misfits * MISFIT_BITS, misfits };
  };
}

function charactersOf(
  encoding: string,
  [from, to]: readonly [number, number],
  secondByte: number,
): Set<string> {
  const bytes: number[] = [];
  for (let first = from; first <= to; first++)
    for (let second = secondByte; second < 0xff; second++) bytes.push(first, second, 0x20);
  const text = new TextDecoder(encoding).decode(Uint8Array.from(bytes));
  return new Set(text.match(/[\p{sc=Han}\p{sc=Hangul}]/gu));
}

/** The most frequent characters of software messages, followed by some of everyday text and of names. */
const SIMPLIFIED =
  /[的用件不数文在无有个中法一定标字时为使语表是能名行式出要置符和选作对示列器项分指包设可入输目新或支未图提程据效本显区到类大于动格省录加索存值上间键以取型序进制已需多更模空组部内正持将参务接子认除必错库交号前信重操度合配位应户记没地查只下否息系过许改并建换理命同统称误发小国关里码特当启被所单写后失量安工最复了打解结代口现成此外证比版开方来服从默计果性级点您日自期元请体主回路产品价商店欢迎你好世界测试我们人这他年月天生会公司电话址城市北京海广州深圳南东西山张王李刘陈]/;
const TRADITIONAL =
  /[的用檔不定無式案在件示有字法使選時標設數語要個目名入中是一列取元為顯項出位指作提鍵本行輸動新資和分能存稱未可合區或以支文訊表程交大效號除版格否包度置錯間需正工於重體理已到將單內誤料錄更值組模空器型圖來過開對沒結多應前碼國加變下後記庫者上子啟解所建機小統代方系證最您類同如失得當配路關此服部性點發生主請網產品價商店歡迎你好世界測試我們人這他年月日天會公司電話址城市台臺灣北高雄南東西山張王李林陳]/;
const JAPANESE =
  /[ぁ-んァ-ヶー定数用使語名表要列指示行不文合必力設字中一効時無値出変関動更正可入前式子間作画成新有実最対能除認型取終置大外読配内失国証書削制部理続号生検化同報期選明下的場上方問情後目現開番全在存処長小本日人年月会社東京都市品店価世界田山]/;
const KOREAN =
  /[다이니지을에수스습시는를로하가정없합자기용서트의리일사어할음인파오아한않드션위표은그문함제키있터상프대보치부모작만크데소중름값해업도입요된여설바비전으화구되성나메실력버경디레라원형적면명행들세미목고동록호단조장변과현우계공마개간유무연내포코출국환안료최선주안녕울산영김박품격점]/;

export const GB: Rater = ideographic('gb18030', [0xb0, 0xd7], 0xa1, SIMPLIFIED);
export const BIG5: Rater = ideographic('big5', [0xa4, 0xc5], 0x40, TRADITIONAL);
export const JIS: Rater = ideographic('euc-jp', [0xb0, 0xcf], 0xa1, JAPANESE);
export const HANGUL: Rater = ideographic('euc-kr', [0xb0, 0xc8], 0xa1, KOREAN);
