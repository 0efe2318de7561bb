/** Parses YAML to events, and accepts a closing bracket below the name that it belongs to, as Go's and Python's parsers do. */
import { EVENT_ID, type Event, parseEvents, YAMLException } from 'js-yaml';
import { MAX_DEPTH } from './tree.ts';

const BEFORE_CLOSING_BRACKET = /^(?= *[\]}])/gm;

/** The offsets of the events refer to `text`, which has the lines of the given text. Throws YAMLException. */
export function parseYaml(
  given: string,
  maxDepth: number = MAX_DEPTH,
): { text: string; events: Event[] } {
  try {
    return parse(given, maxDepth);
  } catch (error) {
    if (!(error instanceof YAMLException) || error.reason !== 'deficient indentation') throw error;
    return parse(indentClosingBrackets(given, maxDepth), maxDepth);
  }
}

function parse(text: string, maxDepth: number): { text: string; events: Event[] } {
  return { text, events: parseEvents(text, { maxDepth }) };
}

/** A trial with all such lines indented shows which of them are inside a scalar, whose content must not change. */
function indentClosingBrackets(text: string, maxDepth: number): string {
  const { events } = parse(text.replace(BEFORE_CLOSING_BRACKET, ' '), maxDepth);
  const scalars = events.filter((event) => event.type === EVENT_ID.SCALAR);
  let [added, next] = [0, 0];
  return text.replace(BEFORE_CLOSING_BRACKET, (_, offset: number) => {
    const inTrial = offset + added++;
    while ((scalars[next]?.valueEnd ?? Infinity) <= inTrial) next++;
    return (scalars[next]?.valueStart ?? Infinity) <= inTrial ? '' : ' ';
  });
}
