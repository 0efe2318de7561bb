/** The key events that Chromium sends on several keyboard layouts. They are written from the layouts' charts, not recorded. */

export interface SimulatedKey {
  key: string;
  code: string;
  keyCode: number;
  ctrlKey: boolean;
  metaKey: boolean;
  altKey: boolean;
  shiftKey: boolean;
}

type PhysicalKey = Pick<SimulatedKey, 'key' | 'code' | 'keyCode'> & {
  needs?: 'shift' | 'altGr';
};

export interface Layout {
  /** What the keys of `US_LETTERS` type. */
  letters: string;
  /** What the keys 1 to 9 type without Shift. */
  digits: string;
  /** How to enter punctuation: by default, and on macOS where that differs. */
  punctuation: Readonly<Record<string, PhysicalKey>>;
  onMac?: Readonly<Record<string, PhysicalKey>>;
}

/** The three rows of letters, and `;` `,` `.` `/`, which are letters on other layouts. */
const US_LETTERS = 'qwertyuiopasdfghjkl;zxcvbnm,./';
const CODES: Readonly<Record<string, string>> = {
  ';': 'Semicolon',
  ',': 'Comma',
  '.': 'Period',
  '/': 'Slash',
};
/** What Option and Shift type with these letters. It varies by layout, but is never ASCII. */
const WITH_OPTION: Readonly<Record<string, string>> = { f: 'Ï', m: 'Â' };

const at = (
  key: string,
  code: string,
  keyCode: number,
  needs?: PhysicalKey['needs'],
): PhysicalKey => ({
  key,
  code,
  keyCode,
  ...(needs && { needs }),
});

export const LAYOUTS = {
  US: {
    letters: US_LETTERS,
    digits: '123456789',
    punctuation: {
      '/': at('/', 'Slash', 191),
      '?': at('?', 'Slash', 191, 'shift'),
      ',': at(',', 'Comma', 188),
      '[': at('[', 'BracketLeft', 219),
      ']': at(']', 'BracketRight', 221),
    },
  },
  Dvorak: {
    letters: "',.pyfgcrlaoeuidhtns;qjkxbmwvz",
    digits: '123456789',
    punctuation: {
      '/': at('/', 'BracketLeft', 191),
      '?': at('?', 'BracketLeft', 191, 'shift'),
      ',': at(',', 'KeyW', 188),
      '[': at('[', 'Minus', 219),
      ']': at(']', 'Equal', 221),
    },
  },
  German: {
    letters: 'qwertzuiopasdfghjklöyxcvbnm,.-',
    digits: '123456789',
    punctuation: {
      '/': at('/', 'Digit7', 55, 'shift'),
      '?': at('?', 'Minus', 219, 'shift'),
      ',': at(',', 'Comma', 188),
      '[': at('[', 'Digit8', 56, 'altGr'),
      ']': at(']', 'Digit9', 57, 'altGr'),
    },
    onMac: { '[': at('[', 'Digit5', 53, 'altGr'), ']': at(']', 'Digit6', 54, 'altGr') },
  },
  French: {
    letters: 'azertyuiopqsdfghjklmwxcvbn,;:!',
    digits: '&é"\'(-è_ç',
    punctuation: {
      '/': at('/', 'Period', 191, 'shift'),
      '?': at('?', 'KeyM', 188, 'shift'),
      ',': at(',', 'KeyM', 188),
      '[': at('[', 'Digit5', 53, 'altGr'),
      ']': at(']', 'Minus', 219, 'altGr'),
    },
  },
  Russian: {
    letters: 'йцукенгшщзфывапролджячсмитьбю.',
    digits: '123456789',
    punctuation: {
      '/': at('.', 'Slash', 191),
      '?': at('?', 'Digit7', 55, 'shift'),
      ',': at('б', 'Comma', 188),
      '[': at('х', 'BracketLeft', 219),
      ']': at('ъ', 'BracketRight', 221),
    },
  },
} as const satisfies Record<string, Layout>;

/** Returns the event with which a user of the layout enters a shortcut such as "mod+shift+s". */
export function keyEventFor(layout: Layout, keys: string, isMac: boolean): SimulatedKey {
  const parts = keys.split('+');
  const name = parts.pop() ?? '';
  const { needs, ...physical } =
    (isMac ? layout.onMac?.[name] : undefined) ?? physicalKeyOf(layout, name);
  const [mod, alt, shift] = [parts.includes('mod'), parts.includes('alt'), parts.includes('shift')];
  const cased = shift && name.length === 1 ? physical.key.toUpperCase() : physical.key;
  return {
    ...physical,
    key: (isMac && alt ? WITH_OPTION[name] : undefined) ?? cased,
    ctrlKey: !isMac && (mod || needs === 'altGr'),
    metaKey: isMac && mod,
    altKey: alt || needs === 'altGr',
    shiftKey: shift || needs === 'shift',
  };
}

function physicalKeyOf({ letters, digits, punctuation }: Layout, name: string): PhysicalKey {
  const keyCode = name.toUpperCase().charCodeAt(0);
  if (/^\d$/.test(name)) return at(digits.charAt(Number(name) - 1), `Digit${name}`, keyCode);
  if (/^[a-z]$/.test(name)) {
    const index = (letters.includes(name) ? letters : US_LETTERS).indexOf(name);
    const us = US_LETTERS.charAt(index);
    return at(letters.charAt(index), CODES[us] ?? `Key${us.toUpperCase()}`, keyCode);
  }
  const code = name.charAt(0).toUpperCase() + name.slice(1);
  return punctuation[name] ?? at(name === 'space' ? ' ' : code, code, 0);
}
