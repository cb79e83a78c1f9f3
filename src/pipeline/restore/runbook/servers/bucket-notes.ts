// What the server of the buckets has noted about the calls of its clients. buckets-notes.py writes the file.
import { z } from 'zod';
import { withoutAnySecret } from '../../../../support/redaction/names.ts';

export const NOTES_FILE = '/vault/s3/notes';

const BucketNote = z.object({
  /** `unserved`: a call that the lab can't serve. `archived`: an archive class. `encrypted`: encryption that needs a key of the user's. */
  kind: z.enum(['unserved', 'archived', 'encrypted']),
  /** `PUT /<bucket>?lifecycle`, `GLACIER` or `SSE-KMS`. */
  text: z.string(),
});
export type BucketNote = z.infer<typeof BucketNote>;

/** Returns each note once, in the order of the calls. */
export const parseNotes = (lines: string): BucketNote[] =>
  [...new Set(lines.split('\n').filter((line) => line !== ''))]
    .map((line) => BucketNote.parse(JSON.parse(line)))
    .map(({ kind, text }) => ({ kind, text: withoutAnySecret(text) }));
