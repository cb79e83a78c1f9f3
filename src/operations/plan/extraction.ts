// How to list and extract a backup with its own tool, should swarm-drill be unavailable. No command writes to the backup.
import { posix } from 'node:path';
import { namesFiles } from '../../sources/archives/archives.ts';
import { findRemote } from '../../sources/rclone.ts';
import { commandLine } from '../../support/program/shell.ts';
import { withoutCredentials } from '../../support/redaction/passwords.ts';
import { type Instruction, instruction } from './steps.ts';
import { absoluteInShell, type BackupStore, portablePath } from './stores.ts';
import { readToolVariables, type ToolVariables } from './tool-variables.ts';

export interface Extraction {
  readonly title: string;
  readonly steps: readonly Instruction[];
}

/** What one tool needs in the shell, and its commands. They read `$READ_FROM`, and write into `$EXTRACT_TO`. */
interface ToolSteps {
  /** Replaces the path or address of the source. */
  readonly backup?: string | undefined;
  readonly exports?: readonly string[];
  readonly steps: readonly Instruction[];
}

export async function extractionOf(store: BackupStore): Promise<Extraction> {
  const { source, kind, title, path, address, drillFile } = store;
  const variables = await readToolVariables(store);
  const tool = await (REPOSITORIES[kind] ?? ofFiles)(store, variables);
  const { backup = path ?? address, exports = [] } = tool;
  const notes = [
    'Prepare the shell.',
    ...(source.fetch === undefined
      ? []
      : [`First run the \`fetch\` command of ${drillFile}, in that file's directory.`]),
    ...(backup === undefined
      ? [`Set \`READ_FROM\` to the address in ${drillFile}, which has credentials.`]
      : []),
    ...(variables.note === undefined ? [] : [variables.note]),
  ];
  const lines = [
    'EXTRACT_TO=$(mktemp -d "$PWD/extracted.XXXXXX") && echo "$EXTRACT_TO"',
    ...(backup === undefined
      ? []
      : [`READ_FROM=${path === undefined ? commandLine([backup]) : absoluteInShell(backup)}`]),
    ...variables.lines,
    ...exports,
  ];
  return { title, steps: [instruction(notes.join(' '), ...lines), ...tool.steps] };
}

const REPOSITORIES: Readonly<Record<string, (store: BackupStore, variables: ToolVariables) => ToolSteps>> = {
  restic({ source }, { env }) {
    const restic = 'restic --no-lock -r "${READ_FROM:?}"';
    const filters = [
      ...(source.host === undefined ? [] : [`--host=${source.host}`]),
      ...(('tags' in source && source.tags) || []).map((tag) => `--tag=${tag}`),
    ];
    return {
      // It refuses both that and `-r`.
      exports: 'RESTIC_REPOSITORY_FILE' in env ? ['unset RESTIC_REPOSITORY_FILE'] : [],
      steps: [
        instruction('List the snapshots.', `${restic} ${commandLine(['snapshots', ...filters])}`),
        instruction(
          'Set `SNAPSHOT` to the ID of one. List its files, and extract them.',
          `${restic} ls "\${SNAPSHOT:?}"`,
          `${restic} restore "\${SNAPSHOT:?}" --target "$EXTRACT_TO"`,
        ),
      ],
    };
  },
  borg(_, { env }) {
    const archive = '"${READ_FROM:?}::${ARCHIVE:?}"';
    return {
      // It extracts into its working directory, where relative paths would lead nowhere.
      exports: Object.keys(env).flatMap((name) => {
        if (/^BORG_(?:PASSCOMMAND|RSH)$/.test(name)) return `export ${name}="env -C '$PWD' $${name}"`;
        return /^BORG_.*_(?:DIR|FILE)$/.test(name) ? `export ${name}="$(realpath -m "$${name}")"` : [];
      }),
      steps: [
        instruction('List the archives.', 'borg list --bypass-lock "${READ_FROM:?}"'),
        instruction(
          'Set `ARCHIVE` to the name of one. List its files, and extract them.',
          `borg list --bypass-lock ${archive}`,
          `(cd "$EXTRACT_TO" && borg extract --bypass-lock --numeric-ids ${archive})`,
        ),
      ],
    };
  },
};

/** Plain files and archives: one is copied first, so that the later steps are the same wherever it was. */
async function ofFiles(store: BackupStore, variables: ToolVariables): Promise<ToolSteps> {
  const { list, copy, ...access } = await accessTo(store, variables);
  const { source, base } = store;
  const keys = [source.key, source['passphrase-file']].flatMap((file) =>
    file ? portablePath(file, base) : [],
  );
  const steps = [
    instruction('List the files.', list),
    instruction(
      'Set `FILE` to the name of a file or directory. Copy it.',
      `COPY="$EXTRACT_TO/$(basename "\${FILE:?}")" && ${copy}`,
    ),
    instruction(
      `If it is a tar, list its files, and extract them. First decrypt an encrypted one with \`gpg --decrypt\` or \`age --decrypt\`${keys.length > 0 ? ` and ${keys.join(' and ')}` : ''}, and set \`COPY\` to the result. \`7zz x\` extracts a zip or 7z file.`,
      'tar -tf "$COPY"',
      'mkdir "$COPY.files" && tar -xpf "$COPY" --numeric-owner -C "$COPY.files"',
    ),
  ];
  return { ...access, steps };
}

type FileAccess = Omit<ToolSteps, 'steps'> & Readonly<Record<'list' | 'copy', string>>;

async function accessTo(
  { kind, path, address, usesSsh, base }: BackupStore,
  { env }: ToolVariables,
): Promise<FileAccess> {
  const written = path ?? address;
  const folder = written && kind === 'archives' && namesFiles(written) ? posix.dirname(written) : written;
  if (path !== undefined)
    return { backup: folder, list: 'ls -ltr "$READ_FROM/"', copy: 'cp -aH "$READ_FROM/$FILE" "$COPY"' };
  if (usesSsh)
    return {
      // In a URL, sftp takes a path after one slash for a relative one.
      backup: folder?.replace(/^(?:ssh|sftp):\/\/([^/]+)/, 'sftp://$1/'),
      list: `echo 'ls -ltr' | sftp "\${READ_FROM:?}"`,
      copy: `echo "get -pR '$FILE' '$COPY'" | sftp -b - "$READ_FROM"`,
    };
  const remote = folder === undefined ? undefined : await findRemote(folder, 'files', { env, cwd: base });
  const settings = Object.entries(remote?.tool.env ?? {}).flatMap(([name, value]) =>
    name.startsWith('RCLONE_S3_') && !(name in env) && value ? `${name}=${withoutCredentials(value)}` : [],
  );
  const root = remote ? '$READ_FROM' : '${READ_FROM#rclone:}';
  return {
    backup: remote?.path,
    exports: [
      ...(settings.length > 0 ? [commandLine(['export', ...settings])] : []),
      // rclone fails to find credentials when this is set.
      ...('AWS_CA_BUNDLE' in env ? ['export RCLONE_CA_CERT="$AWS_CA_BUNDLE"; unset AWS_CA_BUNDLE'] : []),
    ],
    list: `rclone lsl "${root}"`,
    copy: `rclone copyto "${root}${folder?.endsWith(':') ? '' : '/'}$FILE" "$COPY"`,
  };
}
