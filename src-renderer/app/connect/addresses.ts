/** Splits a list of addresses at commas, semicolons and whitespace. */
export function splitAddresses(text: string): string[] {
  return text.split(/[\s,;，、]+/u).filter((part) => part !== '');
}
