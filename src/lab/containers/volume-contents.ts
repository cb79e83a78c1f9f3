// What a volume holds: recorded while it is backed up, and compared with the restored volume before a restore returns.
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Aspect } from '../../model/aspect.ts';
import type { ArtifactReader, ArtifactWriter } from '../../model/method.ts';
import { count } from '../../support/count.ts';
import { finding } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import { INPUT, listVolume } from './volume-list.ts';
import type { Volume } from './volume.ts';

/** File of the artifact: the list of the entries. */
const LIST = 'contents.list';
/** How many changes a warning names. */
const SHOWN = 5;

/** Prints what both lists have, without the identity of the entries; on standard error how many others there are, and the first of them. */
const UNCHANGED = `gunzip <${INPUT} >/tmp/was
  comm -z -3 /tmp/was /tmp/now | sed -z 's|^\\t*||; s|//.*||' | uniq -z >/tmp/changed
  { tr -dc '\\0' </tmp/changed | wc -c; head -z -n ${SHOWN} /tmp/changed; } >&2
  comm -z -12 /tmp/was /tmp/now | sed -z 's|/[^/]*$||'`;

/**
 * Runs `copy`, and stores the list of what the volume held before and after it. Only what is the same both times is sure to be in the
 * copy: services may go on writing.
 * @returns how many entries were changed, removed or added meanwhile: they can't be compared
 */
export async function recordContents(
  volume: Volume,
  { put }: Pick<ArtifactWriter, 'put'>,
  loses: readonly Aspect[],
  copy: () => Promise<unknown>,
): Promise<{ readonly changing: number; readonly warnings: readonly string[] }> {
  // In memory during the whole copy: 15 bytes an entry instead of 100.
  const before = await step('list what is in the volume', () =>
    listVolume(volume, 'gzip -1 </tmp/now', { loses, hasIdentity: true, read: buffer }),
  );
  await copy();
  const input = Readable.from([before.output]);
  const { stderr } = await step('list what did not change', () =>
    listVolume(volume, UNCHANGED, { loses, hasIdentity: true, input, read: (list) => put(LIST, list) }),
  );
  const [number, paths = ''] = stderr.split(/\n([^]*)/);
  const changing = Number(number);
  if (changing === 0) return { changing, warnings: [] };
  const names = [...paths.split('\0').slice(0, -1).map(readable), ...(changing > SHOWN ? ['…'] : [])];
  const warning = `changed, added or deleted during the backup, so not compared after a restore: ${count(changing, 'entry', 'entries')} (${names.join(', ')})`;
  return { changing, warnings: [warning] };
}

/**
 * Prints nothing if both lists are the same. Else a line for each, the one of the artifact first, with the number of its entries but the root,
 * and their bytes; then what only one of them has: what only the volume has after a tab.
 */
const DIFFERENCES = `cmp -s ${INPUT} /tmp/now && exit
  for list in ${INPUT} /tmp/now; do
    sed -z 's|.*//. \\([0-9]*\\) .*|\\1|' $list | tr '\\0' '\\n' | awk '{ bytes += $1 } END { printf "%d entries with %.0f bytes\\n", NR - 1, bytes }'
  done
  comm -z -3 ${INPUT} /tmp/now`;

/** How many differences of each kind are named. */
const NAMED = 20;

/**
 * Compares the volume with the list once it is `filled`. What does that starts before: a container takes a third of a second.
 * @throws DrillError `restore-incomplete`, `owners-lost`; what `filled` rejects with
 */
export async function compareContents(
  volume: Volume,
  { metadata, open }: Pick<ArtifactReader<{ readonly changing: number }>, 'metadata' | 'open'>,
  { loses, filled }: { readonly loses: readonly Aspect[]; readonly filled: Promise<unknown> },
): Promise<void> {
  const input = Readable.from(
    (async function* () {
      yield* open(LIST);
      await filled;
    })(),
    { objectMode: false },
  );
  const listed = listVolume(volume, DIFFERENCES, { loses, hasIdentity: false, input, read: buffer });
  listed.catch(() => undefined);
  await filled;
  const { output } = await step('compare the volume with what was backed up', () => listed);
  const [, expected, restored, lines = ''] = /^(.*)\n(.*)\n([^]*)/.exec(output.toString('latin1')) ?? [];
  const entries = Map.groupBy(
    lines.split('\0').slice(0, -1),
    (line) => line.trimStart().split('//')[0] ?? '',
  );
  const found = { missing: 0, changed: 0, extra: 0, rights: 0 };
  const named: string[] = [];
  let example: string | undefined;
  for (const [path, sides] of entries) {
    const factsOf = (isNow: boolean): string[] =>
      (sides.find((line) => line.startsWith('\t') === isNow)?.split('//')[1] ?? '').split(/ (?=\S*$)/);
    const [[was, rightsBefore], [is, rights]] = [factsOf(false), factsOf(true)];
    const kind = !is ? 'missing' : !was ? 'extra' : was === is ? 'rights' : 'changed';
    if (++found[kind] > NAMED) continue;
    const name = readable(Buffer.from(path, 'latin1').toString());
    named.push(`${kind === 'rights' ? `was ${rightsBefore}, is ${rights}` : kind}: ${name}`);
    if (kind === 'rights') example ??= `${name} changed from ${rightsBefore} to ${rights}`;
  }
  const { missing, changed, extra, rights } = found;
  // What was added during the backup may be in it.
  if (missing + changed > 0 || (extra > 0 && metadata.changing === 0))
    throw finding(
      `volume ${volume.name}: restored ${restored} (expected ${expected}): ${missing} missing, ${changed} with a different file type or size, ${extra} unexpected`,
      {
        code: 'restore-incomplete',
        node: volume.node.name,
        hint: "The restored files do not match the files that were backed up. In the drill's code, make sure that no service writes to the volume during the restore, or try another backup method.",
        output: named.join('\n'),
      },
    );
  if (example !== undefined)
    throw finding(
      `volume ${volume.name}: the restore did not keep the owner or mode of ${count(rights, 'entry', 'entries')}; for example, ${example} (uid:gid,mode)`,
      {
        code: 'owners-lost',
        node: volume.node.name,
        hint: 'Restore into a volume whose file system keeps file owners. Network shares, such as CIFS or NFS with root_squash, may not keep them.',
        output: named.filter((line) => line.startsWith('was ')).join('\n'),
      },
    );
}

const readable = (path: string): string => JSON.stringify(path.replace('./', ''));
