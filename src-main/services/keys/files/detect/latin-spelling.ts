/** Where the languages of the Latin script put their accented letters and symbols. A wrong encoding puts them elsewhere. */

export interface Language {
  /** Matches a lower-case word that has only letters of the language. */
  word: RegExp;
  /** Matches a letter in a position where the language does not use it. */
  misplaced: RegExp;
  /** If set, the text must also match this, because the letters alone are common in other encodings. */
  needs: RegExp | undefined;
}

const VOWELS = 'aeiouyàáâãäåæèéêëìíîïòóôõöøùúûüýÿœąęěůőűăıėįųūāēī';

/** In `misplaced`, V is a vowel and C is a consonant. */
function language(letters: string, misplaced: string[] = [], needs?: RegExp): Language {
  const source = misplaced.join('|').replaceAll('V', `[${VOWELS}]`).replaceAll('C', `[^${VOWELS}]`);
  return { word: new RegExp(`^[${letters}]+$`), misplaced: new RegExp(source || '$.'), needs };
}

/** Romance languages have no k and w, which are frequent in the Slavic ones. */
const ROMANCE = 'a-jl-vx-z';
const CEDILLA = 'ç(?![aouàáâãõóú]|$)';
const CIRCUMFLEX_E = 'ê(?![flmnqstv]|ch|pe|$)|[^cuvlrdtb]ê$|iê(?!n)';
const GRAVE_E = '[aey]è|(?<!p)oè.|^è(?!$|[prsx])|[^cfhmnostu]è$|juè|è(?!ix)V|è(j|n[aoyéíý])';
const CARON = '(^|[^rljnv])(?<!V)[šž](?!V|[ktlvmr]V|pV|t)|[šž]{2}';

/** Windows-1252 reads these correctly in the encodings of Central Europe and Turkey too. */
const SHARED = [
  language('a-zäöüßé', ['Cß|^ß.']),
  language('a-záéíóúäôöüëšž', [CARON, '(^|C)ë']),
  language('a-zçöüâî', ['(^|C)ç(C|$)', '.î|[âî](?![mn])']),
];

export const WESTERN: readonly Language[] = [
  ...SHARED,
  // French
  language(`${ROMANCE}àâçéèêëîïôœùûüÿ`, [
    ...[CEDILLA, CIRCUMFLEX_E, GRAVE_E, 'à.', 'î(?![lmnt])', '(^|C)[ëïÿ]', '[^a]ï$', 'œ(?![ui])'],
    ...['(?<!o)ù|ù.', 'û(?![clmnrt]|$)', 'â(?![bcglmnpt])|[âîû].*[âîû]', 'è(?!C+e|s$)'],
  ]),
  // Spanish, and Portuguese
  language('a-záéíñóúü', ['ñ(?!V)']),
  language(`${ROMANCE}áâãàçéêíóôõúü`, [
    ...[
      CEDILLA,
      CIRCUMFLEX_E,
      '.à',
      'õ(?!e)',
      'â(?![mn])',
      '(?<!nh|irm|alem|ç|^[lf]|^ir|cr)ã(?![oei])',
    ],
  ]),
  // Italian and Catalan
  language(`${ROMANCE}àèéìíòóùúïüç`, [
    ...[
      CEDILLA,
      GRAVE_E,
      '(?<![dls])ì|ì.',
      '[aeoy]ò|ò[aeo]',
      '(?<![ist]|^per|^men)ù|ù.',
      '(^|C)ï',
      '[^aeu]ï$',
    ],
  ]),
  // Dutch
  language('a-záéëïóöü', ['(^|C)[ëï]|[^a]ï$']),
  // Danish, Norwegian and Swedish
  language('a-zæøåäöéóü', ['^(?!æøå$).*(?!e)V[æøå]', '[æø][aiuáéí]', '[^sjlmrnk]øe']),
  // Estonian. Hungarian has ő in the place of õ, but no ä.
  language('abd-pr-väöõüšž', ['^(?![jklmnprstvh]?õ(..|[iu]))']),
  language('abd-pr-väöõüšž', [CARON], /ä/i),
  // Icelandic and Czech. Turkish letters look like ð, þ and ý.
  language(
    'abd-pr-vxyáæðéíóöúýþ',
    ['(^|[^rgf])(?<!V)ð', 'þ(?!V|[jrv])', 'Væ|æV'],
    /[áéíóú]|[rgæ]ð|ið$|^að$/im,
  ),
  language('a-záéíóúýšžäô', [CARON], /[áéíóúšž]|cký|ový/i),
];

export const CENTRAL: readonly Language[] = [
  ...SHARED,
  // Polish, Czech, Slovak, Hungarian, Romanian, Croatian with Slovene, and Albanian
  language('a-pr-uwyząćęłńóśźż', ['^[ąęń]', '[ćńśź]V']),
  language('a-záčďéěíňóřšťúůýž', ['(^|V)[ěů]', 'CřC', '(^|C)[ňď](C|$)', '(?![rlkn])CčC']),
  language('a-záäčďéíĺľňóôŕšťúýž', ['V[ĺŕ]|[ĺŕ](V|$)|^[ĺŕ]', '(^|C)[ňďľ](C|$)', '(?![rlkn])CčC']),
  language('a-záéíóöőúüű', ['[őű][aou]']),
  language('a-jl-pr-vxzăâîşţ', ['ă[aoe]', 'ţ(?!V)']),
  language('a-pr-vzčćđšž', ['(^|[^rl])(?<!V)[čćđ](?!V|[lrv])']),
  language('a-vx-zçë'),
];

export const TURKISH: readonly Language[] = [language('a-pr-vyzçğıöşüâîû', ['(^|C)ğ']), ...SHARED];

export const BALTIC: readonly Language[] = [
  // Lithuanian, Latvian and Estonian
  language('a-pr-vyząčęėįšųūž', ['č(?!V)', 'ą[aeiou]']),
  language('a-pr-vzāčēģīķļņšūž', ['č(?!V)', '[āēīū][aeiou]']),
  language('a-zäöõüšžé', [CARON]),
];

const LETTER = '[A-Za-zÀ-ÖØ-öø-ɏ\\u0370-\\u0e7f]';

/** Matches symbols in their usual places, with L for a letter. In other encodings, these bytes are letters of words. */
export const PLACED_SYMBOL: RegExp = new RegExp(
  [
    '€(?![a-z]{2})|\u00a0',
    '(?<!L)[“„‘«‹»”’]|[”“‘’»›«™®©°…•·](?!L)',
    '(?<!L)[£¥¢§¶±×÷½¼¾†‰¬´](?!L)|(?<!L)[©•·…](?=[A-Z])|(?<=L{2})…(?=L{2})|(?<=l)·(?=l)|\u00ad(?=[a-z]{2})',
    '(?<!L)[–—]|[–—](?!L)|(?<=L{3})[–—](?=L{3}|[A-Z])|(?<=L{2})—(?=L{2})',
    // Contractions and elisions
    '[’´](?=(?:s|t|d|m|n|re|ve|ll|S|T)(?!L))|(?<=(?<!L)[cdjlmnstCDJLMNOST]|[qQ]u|ll|[uU]n|rd)[’´]',
    // Units and ordinals
    '(?<!L)[µ°](?=[A-Za-z]{1,3}(?!L))|(?<=\\d|(?<!L)(?:[kcdm]?m|ft|in|[a-zA-Z]))[²³](?![a-z])|(?<=\\d|(?<!L)[NnM])[ºª](?![a-z])',
    '(?<!L)¡(?=L{2})|(?<!L)¿(?=[A-ZÀ-Ú]|qu|c[óu]|d[óe]|est|por)',
  ]
    .join('|')
    .replaceAll(/(?<!J)L(?!M)/g, LETTER),
  'g',
);
