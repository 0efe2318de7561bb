import type { NoteTopic } from '#contract/notes/notes.ts';
import type { FeatureHandlers } from '../session/feature-handlers.ts';
import type { NotesExperiments } from './experiments/service.ts';
import type { OwnNotes } from './own-notes.ts';

export interface NoteServices {
  notes: () => Promise<NoteTopic[]>;
  ownNotes: OwnNotes;
  experiments: NotesExperiments;
}

export function noteHandlers({
  notes,
  ownNotes,
  experiments,
}: NoteServices): FeatureHandlers<`notes.${string}`> {
  return {
    calls: {
      'notes.list': () => notes(),
      'notes.setOwn': (input) => ownNotes.set(input),
    },
    streams: {
      'notes.followOwn': {
        mode: 'latest',
        open: (_, sink) => ownNotes.follow((all) => sink.push(all)),
      },
      'notes.try': { mode: 'queue', open: (input, sink) => experiments.open(input, sink) },
    },
  };
}
