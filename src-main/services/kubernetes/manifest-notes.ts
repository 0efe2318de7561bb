import { displayText } from '#common/escapes.ts';
import type { ManifestNote } from '#contract/kubernetes/manifests.ts';
import { kubernetesMessage } from '#messages/kubernetes.ts';

const MAX_EXAMPLES = 5;
/** The limit per note in the report, and per chunk of the file. */
const MAX_LISTED = 10_000;

/** Records what an export skipped or changed. */
export class ManifestNotes {
  readonly #notes = new Map<ManifestNote['id'], ManifestNote>();

  /** Without a label, the note applies to the entire export. */
  add(id: ManifestNote['id'], label?: string, detail = ''): void {
    const note = this.#notes.getOrInsertComputed(id, () => ({
      id,
      count: 0,
      examples: [],
      objects: [],
    }));
    if (label === undefined) return;
    if (note.count++ < MAX_EXAMPLES) note.examples.push(displayText(label));
    if (isOmission(note) || note.count <= MAX_LISTED) note.objects.push(withDetail(label, detail));
  }

  report(): ManifestNote[] {
    return [...this.#notes.values()]
      .sort((a, b) => Number(isSkip(b)) - Number(isSkip(a)))
      .map((note) => ({ ...note, objects: note.objects.slice(0, MAX_LISTED) }));
  }

  /** Yields YAML comments that list every omitted object. A blank line would extend a block scalar before them. */
  *comments(): Generator<string> {
    for (const { id, objects } of this.#notes.values().filter(isOmission)) {
      yield `#\n# ${kubernetesMessage(id)}${objects.length === 0 ? '.' : ':'}\n`;
      for (let at = 0; at < objects.length; at += MAX_LISTED) {
        yield objects
          .slice(at, at + MAX_LISTED)
          .map((label) => `#   ${label}\n`)
          .join('');
      }
    }
  }
}

/** Returns escaped text, so that a line break in a name cannot end a YAML comment. */
export function withDetail(text: string, detail: string): string {
  return displayText(detail === '' ? text : `${text} (${detail})`);
}

function isSkip({ id }: ManifestNote): boolean {
  return id.startsWith('skipped');
}

function isOmission(note: ManifestNote): boolean {
  return isSkip(note) || ['needsNamespace', 'needsDefinition', 'recreated'].includes(note.id);
}
