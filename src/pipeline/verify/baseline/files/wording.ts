// The words for files that differ from the baseline.
import type { Aspect } from '../../../../model/aspect.ts';
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';
import { declareLost, type Names, listNames } from '../compare/wording.ts';

/** `mount` is its name in a sentence: `volume uploads`. */
type Files = Names & { mount: string };
type OfAspect = Files & { aspect: Aspect };
type OnOneSide = { entry: string; within: number };
type How = keyof typeof HOW;

/** Singular and plural. */
const HOW = {
  missing: ['is missing', 'are missing'],
  extra: ['is new', 'are new'],
  content: ['has different contents', 'have different contents'],
  metadata: ['differs only in metadata', 'differ only in metadata'],
} as const;

const OPTIONS: Partial<Record<Aspect, string>> = {
  'extended attributes': 'tar needs `--xattrs`, rsync `-X`, and cp `-a`',
  'file capabilities': "tar needs `--xattrs` (and `--xattrs-include='*'` to unpack), rsync `-X`, and cp `-a`",
  ACLs: 'tar needs `--acls`, rsync `-A`, and cp `-a`',
};

const CHECK_PATHS = 'Check the paths and exclude patterns of the backup';

const countEntries = (entries: number): string => count(entries, 'file or directory', 'files or directories');

const withEntries = (within: number): string =>
  within > 0 ? `, with ${count(within, 'entry', 'entries')} in it` : '';

/** A name with control characters already has its quotes. */
const quote = (name: string): string => (name.startsWith('"') ? name : `"${name}"`);

export const found = defineFindings({
  'mount-not-restored': ({ mount, advice, ...files }: Files & { advice: string }) => ({
    text: `${mount} was not restored${files.total > 0 ? ` (files: ${listNames(files)})` : ''}`,
    advice,
  }),
  'directory-missing': ({
    mount,
    directory,
    ifUnneeded,
    ...files
  }: Files & { directory: string; ifUnneeded: string }) => ({
    text: `directory ${directory} of ${mount} was not restored (${count(files.total, 'file')}: ${listNames(files)})`,
    advice: `${CHECK_PATHS}. ${ifUnneeded}`,
  }),
  'files-missing': ({ mount, ...files }: Files) => ({
    text: `${mount} lacks ${count(files.total, 'file')}: ${listNames(files)}`,
    advice: CHECK_PATHS,
  }),
  'files-changed': ({ mount, ...files }: Files) => ({
    text: `${mount} has different content in ${listNames(files)}`,
    advice: 'Check that the backup copies the current files unchanged',
  }),
  'symlinks-changed': ({ mount, ...files }: Files) => ({
    text: `${mount} lacks ${count(files.total, 'symlink')}, or has something else in ${files.total > 1 ? 'their' : 'its'} place: ${listNames(files)}`,
    advice: `Back up symlinks as symlinks, as tar without \`-h\` and \`rsync -a\` do. ${declareLost('symbolic links')}`,
  }),
  'attributes-lost': ({ mount, aspect, ...files }: OfAspect) => ({
    text: `${mount} lost the ${aspect} of ${listNames(files)}`,
    advice: `Make the backup preserve them: ${OPTIONS[aspect]}. ${declareLost(aspect)}`,
  }),
  'access-lost': ({ mount, aspect, change, ...files }: OfAspect & { change: string }) => ({
    text: `${mount} lost the owner or permissions of ${listNames(files)} (${change})`,
    advice: `${
      aspect === 'root directory'
        ? 'Back up the directory itself, not only what is in it: `tar -C <directory> .` in place of `*`'
        : 'Make the backup preserve both, as tar and `rsync -a --numeric-ids` do'
    }. ${declareLost(aspect)}`,
  }),
  'files-added': ({ mount, ifUnneeded, ...files }: Files & { ifUnneeded: string }) => ({
    text: `${mount} has ${count(files.total, 'file')} that the baseline does not have: ${listNames(files)}`,
    advice: `Check that the restore empties the mount first. ${ifUnneeded}`,
  }),
  'metadata-changed': ({ mount, aspect, ...files }: OfAspect) => ({
    text: `${mount} differs in "${aspect}" for ${files.names.length > 0 ? listNames(files) : countEntries(files.total)}`,
    advice: declareLost(aspect),
  }),
  'empty-directories-missing': ({ mount, ...files }: Files) =>
    `${mount} lacks ${count(files.total, 'empty directory', 'empty directories')}${files.names.length > 0 ? `: ${listNames(files)}` : ''}`,

  'entry-missing': ({ entry, within }: OnOneSide) => `${entry} is missing${withEntries(within)}`,
  'entry-added': ({ entry, within }: OnOneSide) =>
    `unexpected file or directory: ${quote(entry)}${withEntries(within)}`,
  'entry-changed': ({ entry, changes }: { entry: string; changes: readonly string[] }) =>
    `${entry}: ${changes.join('; ')}`,
  'hidden-entries-differ': ({
    how,
    folder,
    entries,
  }: {
    how: How;
    folder: string | undefined;
    entries: number;
  }) =>
    `${countEntries(entries)} ${folder === undefined ? 'at the top level' : `in folder ${folder}`} ${HOW[how][entries === 1 ? 0 : 1]} (file names are hidden, because a stored backup may contain personal data)`,
  'hidden-root-differs': ({ how }: { how: How }) =>
    `the top-level directory ${HOW[how][0]}${how === 'metadata' ? ', such as its owner, permissions or modification time' : ''}`,
});
