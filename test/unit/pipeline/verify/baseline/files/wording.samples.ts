import type { found } from '../../../../../../src/pipeline/verify/baseline/files/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

const files = { mount: 'volume uploads', names: ['2026/rose.jpg', '2026/tulip.jpg'], total: 2 };
const ifUnneeded = 'If it needs no backup, add `uploads/2026: { empty: <reason> }` to `restore`';

export const samples: Samples<typeof found> = {
  'mount-not-restored': [{ ...files, advice: 'Add it to the backup job and to `restore`' }],
  'directory-missing': [{ ...files, total: 40, directory: '2026', ifUnneeded }],
  'files-missing': [files],
  'files-changed': [files],
  'symlinks-changed': [files],
  'attributes-lost': [
    { ...files, aspect: 'extended attributes' },
    { ...files, aspect: 'file capabilities' },
    { ...files, aspect: 'ACLs' },
  ],
  'access-lost': [
    { ...files, aspect: 'mode', change: 'mode changed from 0755 to 0644' },
    {
      ...files,
      names: ['the top-level directory'],
      total: 1,
      aspect: 'root directory',
      change: 'owner changed from 33:33 to 0:0',
    },
  ],
  'files-added': [
    {
      ...files,
      ifUnneeded: "If the application creates it, leave it out with `contents({ uploads: ['2026'] })`",
    },
  ],
  'metadata-changed': [{ ...files, aspect: 'hard links' }],
  'empty-directories-missing': [{ ...files, names: ['tmp'], total: 1 }],
  'entry-missing': [{ entry: '2026', within: 40 }],
  'entry-added': [{ entry: 'app.pid', within: 0 }],
  'entry-changed': [
    { entry: 'rose.jpg', changes: ['owner changed from 33:33 to 0:0', 'mode changed from 0644 to 0600'] },
  ],
  'hidden-entries-differ': [
    { how: 'missing', folder: '2026', entries: 2 },
    { how: 'content', folder: undefined, entries: 1 },
  ],
  'hidden-root-differs': [{ how: 'metadata' }],
};
